/**
 * A campaign that nobody disturbs is won, and the winner is a leader to which `office.ts` applies.
 *
 * The claim begins anew at each step in which `server` `isToldToCampaign`, if that server then
 * `mayWin`. The wait is over when it leads. The excuses are that a server of `up` crashes, that a
 * step of one `disturbs` the campaign, that the next campaign begins first, and that a message or
 * the write of the candidate's own vote is late.
 */
import type { Event, Message, ServerId, State } from "../../../kernel/index.ts";
import { writeOf } from "../cluster.ts";
import { type Clauses, each, leads } from "../log-words.ts";
import { isQuorum, isVoter, latest } from "../quorum-words.ts";
import { isNoBetter } from "./contenders.ts";
import { hearsALeader, isPreVote } from "./messages.ts";
import { mayServe } from "./office.ts";
import {
  type Due,
  isMissed,
  isToldToCampaign,
  type Rounds,
  renewed,
  type Step,
  starts,
  stateOf,
  type Written,
} from "./rounds.ts";

/** One round trip for the pre-votes, and one for the votes. */
export const ROUNDS_TO_WIN = 4;

export interface Campaign {
  readonly isOn: boolean;
  /** The round in which the campaign began. */
  readonly since: number;
  /** The report that the candidate's vote for itself is on its disk. */
  readonly ownVote: Due;
  /** Each win of such a campaign since the mark was a step that `takesOffice`. */
  readonly tookOffice: boolean;
}

export const NO_CAMPAIGN: Campaign = { isOn: false, since: 0, ownVote: 0, tookOffice: true };

export function ofCampaign(rounds: Rounds, campaign: Campaign, late: Message): Clauses {
  const isExcused = rounds.wasLate(late);
  return {
    candidateWins: !campaign.isOn || rounds.round <= campaign.since + ROUNDS_TO_WIN || isExcused,
    winnerTakesOffice: campaign.tookOffice || isExcused,
  };
}

/**
 * `up` is a quorum of voters, and `server` is one of them. The others are free to vote for it: they
 * have no leader, no later term and no better log.
 */
export function mayWin({ cluster, server, up }: Rounds): boolean {
  const own = stateOf(cluster, server);
  if (!cluster.isUp(server) || leads(own) || own.configurations.length === 0) return false;
  const { configuration } = latest(own);
  const isFree = (id: ServerId): boolean => {
    const state = stateOf(cluster, id);
    const isLoose = !leads(state) && !state.leaderContact && state.currentTerm <= own.currentTerm;
    return cluster.isUp(id) && isLoose && isNoBetter(state, own);
  };
  return (
    up.voters.includes(server) &&
    each(up.voters, (id) => isVoter(configuration, id) && (id === server || isFree(id))) &&
    isQuorum(configuration, (id) => up.voters.includes(id))
  );
}

/**
 * A rival begins an election or wins one. Or a message arrives: of a leader, of a later term, or a
 * rival's request for a vote. A rival that only asks for pre-votes disturbs nothing.
 */
export function disturbs({ cluster, server }: Rounds, step: Step): boolean {
  const { id, event, state, next } = step;
  const elects = next.role.kind === "candidate" && next.currentTerm > state.currentTerm;
  if (id !== server && (elects || leads(next))) return true;
  if (event.kind !== "message") return false;
  const { message } = event;
  if (message.kind === "pre-vote-request" || message.term < state.currentTerm) return false;
  if (isPreVote(message)) return false;
  return (
    hearsALeader(state, event) ||
    message.term > stateOf(cluster, server).currentTerm ||
    (message.kind === "request-vote-request" && message.from !== server)
  );
}

/**
 * The winner `mayServe`, and has a whole election timeout before it. So a mark right after this
 * step begins the claim of `office.ts`, if the others run with PreVote or CheckQuorum. Left out is
 * a winner that a change of members removes.
 */
function takesOffice(rounds: Rounds, { next, effects }: Step): boolean {
  const isRemoved =
    next.configurations.length > 0 && !latest(next).configuration.voters.includes(rounds.server);
  return isRemoved || (mayServe(rounds, next) && starts(effects, "election"));
}

export function campaignAfterRound(rounds: Rounds, campaign: Campaign): Campaign {
  return { ...campaign, isOn: campaign.isOn && !isMissed(rounds, campaign.ownVote) };
}

export function campaignAfterStep(rounds: Rounds, campaign: Campaign, step: Step): Campaign {
  const { server, up, round } = rounds;
  const { id, event, state, next } = step;
  const goesOn = campaign.isOn && !(up.voters.includes(id) && disturbs(rounds, step));
  if (id !== server) return { ...campaign, isOn: goesOn };
  // A wrong write is not due: no host could report it as one of this term, and so be on time.
  const write = writeOf(step);
  const votes = next.currentTerm > state.currentTerm && write !== null && hasTermOf(write, next);
  if (isToldToCampaign(step))
    return { ...campaign, isOn: mayWin(rounds), since: round, ownVote: votes ? round + 1 : 0 };
  return {
    ...campaign,
    isOn: goesOn && !leads(next),
    ownVote: renewed(campaign.ownVote, round, reportsTerm(event, next), votes),
    tookOffice: campaign.tookOffice && (!goesOn || !leads(next) || takesOffice(rounds, step)),
  };
}

/** The write, or its report, has the term of `state`, and no negative number. */
export const hasTermOf = (it: Written, state: State): boolean =>
  it.currentTerm === state.currentTerm && Math.min(it.lastIndex, it.lastTerm) >= 0;

export const reportsTerm = (event: Event, state: State): boolean =>
  event.kind === "persisted" && hasTermOf(event, state);
