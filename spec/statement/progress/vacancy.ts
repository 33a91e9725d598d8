/**
 * Without a leader, a server gives up its old one, and campaigns.
 *
 * The claim begins at the mark, if `server` is up and does not lead. It ends when that server
 * crashes, leads or hears a leader, or when one of its election timers is late. `stirs` has one
 * further excuse for not campaigning.
 */
import { type Clauses, leads } from "../log-words.ts";
import { campaigns } from "./contenders.ts";
import { hearsALeader } from "./messages.ts";
import {
  isIntact,
  isMissed,
  isToldToCampaign,
  LONGEST_TIMEOUT,
  type Rounds,
  type Step,
  stateOf,
} from "./rounds.ts";

export interface Vacancy {
  readonly isOn: boolean;
  /** At the mark it was a server that `campaigns`, and no step since then `stirs`. */
  readonly isIdle: boolean;
}

export const NO_VACANCY: Vacancy = { isOn: false, isIdle: false };

export function ofVacancy({ cluster, server, round }: Rounds, { isOn, isIdle }: Vacancy): Clauses {
  const isPastDeadline = isOn && round > LONGEST_TIMEOUT;
  return {
    contactEnds: !isPastDeadline || !stateOf(cluster, server).leaderContact,
    serverCampaigns: !isPastDeadline || !isIdle,
  };
}

export function vacancyAtMark({ cluster, server }: Rounds): Vacancy {
  const state = stateOf(cluster, server);
  const isIdle = isIntact(state) && campaigns(server, state);
  return { isOn: cluster.isUp(server) && !leads(state), isIdle };
}

export function vacancyAfterRound(rounds: Rounds, vacancy: Vacancy): Vacancy {
  const isLate = (timer: string): boolean => isMissed(rounds, rounds.timeout(timer));
  return { ...vacancy, isOn: vacancy.isOn && !isLate("election") && !isLate("minimum-election") };
}

export function vacancyAfterStep({ server }: Rounds, vacancy: Vacancy, step: Step): Vacancy {
  if (step.id !== server) return vacancy;
  return {
    isOn: vacancy.isOn && !leads(step.next) && !hearsALeader(step.state, step.event),
    isIdle: vacancy.isIdle && !stirs(step),
  };
}

/**
 * The server begins a campaign when it is told to. Or it is excused, because it gets a request
 * from the candidate that it votes for, and may then wait for another timeout.
 */
export function stirs({ event, state, next }: Pick<Step, "event" | "state" | "next">): boolean {
  if (isToldToCampaign({ event, state }))
    return next.role.kind === "pre-candidate" || next.role.kind === "candidate";
  if (event.kind !== "message") return false;
  const { kind, from, term } = event.message;
  return kind === "request-vote-request" && next.votedFor === from && next.currentTerm === term;
}
