/** The definitions that `requests.ts` uses, and the invariants from which it follows. */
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
import { base, type Clauses, excludes, has, last, leads } from "../contract/terms.ts";
import type { Committed, Core, History } from "../proof/model/core.ts";
import { all, at, some } from "../statement/logic.ts";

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

/**
 * The one server and index that the proof follows, to ask whether the configuration at that index
 * lists that server. Both are arbitrary. Index 0 stands for the founding configuration.
 */
export interface Seat {
  readonly id: ServerId;
  readonly index: LogIndex;
  readonly isFoundingVoter: boolean;
}

/**
 * Whether `index` is committed, and `seat` does not make its server a member there. That is so if
 * the entry at `seat.index` is no configuration that lists the server, comes after `index`, or is
 * replaced by then. If this holds for all seats of a server, it is no member at `index`.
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

/** Assumed of a server's first configuration: it has no voters, or lacks no founding voter. */
export function hasTheFounders(seat: Seat, { voters }: Configuration): boolean {
  return voters.length === 0 || !seat.isFoundingVoter || voters.includes(seat.id);
}

/** A snapshot leaves out no member. A server that joins knows none at first. */
function lacksNoMember(g: Committed, seat: Seat, index: LogIndex, members: Configuration): boolean {
  const isBlank = index === 0 && members.voters.length === 0;
  return isBlank || !excludes(members, seat.id) || isVacant(g, seat, index);
}

/**
 * Holds of each state that a server was ever in: its `leaderId` has led its term, and its snapshot
 * leaves out no member.
 */
export function isInformed(g: History, seat: Seat, s: State): Clauses {
  return {
    leaderHasLed: s.leaderId === null || g.hasLed(s.leaderId, s.currentTerm),
    baseHasItsMembers: lacksNoMember(g, seat, base(s), at(s.configurations, 0).configuration),
  };
}

/**
 * A lemma: if `isInformed` holds of `s`, its configuration at a committed index lacks no member,
 * unless it is the empty configuration with which a joining server begins.
 */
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

/**
 * Whether `m` tells the truth about who has led and who is a member. This holds from the step that
 * returns `m` on.
 */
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
