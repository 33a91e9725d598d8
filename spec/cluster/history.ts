/** The words of `requests.ts`, and what the induction keeps for it. */
import type {
  Configuration,
  Effect,
  Event,
  LogIndex,
  Message,
  ServerId,
  State,
  Term,
} from "../../kernel/index.ts";
import { all, at, some } from "../contract/logic.ts";
import { base, type Clauses, excludes, has, last, leads } from "../contract/terms.ts";
import type { Committed, Core, History } from "./core.ts";

export function isCommittedAt(g: Committed, index: LogIndex, term: Term): boolean {
  return index >= 1 && index <= g.lastCommitted && g.committed(index).term === term;
}

/**
 * The one index and term that the proof follows. They are arbitrary, so the result holds for all.
 * At first, no entry has been appended there.
 */
export interface Place {
  readonly index: LogIndex;
  readonly term: Term;
  /** Whether a step of the leader of `term` has appended an entry there. */
  readonly isAppended: boolean;
}

export function placeAfter({ index, term, isAppended }: Place, s: State, n: State): Place {
  const appends = leads(n) && n.currentTerm === term && index > last(s) && has(n, index, term);
  return { index, term, isAppended: isAppended || appends };
}

/** A leader's log has only those entries of its term that its steps have appended. */
export function isPlaceRight(g: Core, { index, term, isAppended }: Place): boolean {
  const isInside = term >= 0 && index >= 1 && index <= g.last(term);
  return isAppended || !isInside || g.entry(term, index).term !== term;
}

/** One server and one index are watched, which may be any. Index 0 stands for the founding. */
export interface Seat {
  readonly id: ServerId;
  readonly index: LogIndex;
  readonly isFoundingVoter: boolean;
}

/**
 * Whether `index` is committed, and the configuration at `seat.index`, if it has the server, is not
 * in force there. So for all seats of a server: the members in force at `index` lack it.
 */
export function isVacant(g: Committed, seat: Seat, index: LogIndex): boolean {
  if (index > 0 && index > g.lastCommitted) return false;
  if (seat.index < 0 || seat.index > index || !isSeated(g, seat)) return true;
  return some(seat.index + 1, index + 1, (i) => g.committed(i).value.kind === "configuration");
}

function isSeated(g: Committed, { id, index, isFoundingVoter }: Seat): boolean {
  if (index === 0) return isFoundingVoter;
  const { value } = g.committed(index);
  return value.kind === "configuration" && !excludes(value.configuration, id);
}

/** Of the members with which a server first starts. */
export function hasTheFounders(seat: Seat, { voters }: Configuration): boolean {
  return voters.length === 0 || !seat.isFoundingVoter || voters.includes(seat.id);
}

/** A snapshot leaves out no member. A server that joins knows none at first. */
function lacksNoMember(g: Committed, seat: Seat, index: LogIndex, members: Configuration): boolean {
  const isBlank = index === 0 && members.voters.length === 0;
  return isBlank || !excludes(members, seat.id) || isVacant(g, seat, index);
}

/** For each state that a server was ever in. */
export function isInformed(g: History, seat: Seat, s: State): Clauses {
  return {
    leaderHasLed: s.leaderId === null || g.hasLed(s.leaderId, s.currentTerm),
    baseHasItsMembers: lacksNoMember(g, seat, base(s), at(s.configurations, 0).configuration),
  };
}

/** A lemma: the configuration that such a state has at a committed index leaves out no member. */
export function listsEveryMember(g: Committed, seat: Seat, s: State, index: LogIndex): boolean {
  const { configurations, commitIndex } = s;
  const hasBegun = (k: number): boolean => at(configurations, k).index <= index;
  const isRight = (k: number): boolean => {
    const listed = at(configurations, k);
    if (!hasBegun(k) || some(k + 1, configurations.length, hasBegun)) return true;
    if (listed.index === 0 && listed.configuration.voters.length === 0) return true;
    return !excludes(listed.configuration, seat.id) || isVacant(g, seat, index);
  };
  return index > commitIndex || all(0, configurations.length, isRight);
}

/** What is true of a message after its step, and ever after. */
function informsRightly(g: History, seat: Seat, m: Message): boolean {
  switch (m.kind) {
    case "append-entries-request":
    case "heartbeat-request":
      return g.hasLed(m.from, m.term);
    case "install-snapshot-request":
      return (
        g.hasLed(m.from, m.term) &&
        lacksNoMember(g, seat, m.snapshot.lastIndex, m.snapshot.configuration)
      );
    case "pre-vote-response":
    case "request-vote-response":
      return (
        m.removedAt === undefined ||
        m.to !== seat.id ||
        (m.removedAt > 0 && isVacant(g, seat, m.removedAt))
      );
    default:
      return true;
  }
}

export function hearsRightly(g: History, seat: Seat, event: Event): boolean {
  return event.kind !== "message" || informsRightly(g, seat, event.message);
}

export function sendsRightly(g: History, seat: Seat, effect: Effect): boolean {
  const isMessage = effect.kind === "send" || effect.kind === "send-snapshot";
  return !isMessage || informsRightly(g, seat, effect.message);
}
