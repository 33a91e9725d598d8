/** The kinds of steps that a report names: warnings and witnesses. */
import { isEqual } from "../../search/canonical.ts";
import type { AdapterBounds, Setup } from "./bounds.ts";
import { firstLostIndex, lastIndexOf, ledTerm, snapshotIndexOf, termAt } from "./views.ts";
import type { View } from "./wire.ts";

/** A step of one server. */
export interface ViewStep {
  readonly before: View;
  readonly after: View;
  /** The kind of the event, or `dropped` for a message on a broken link. */
  readonly cause: string;
  readonly hasRestarted: boolean;
  /** For a message: the term of its sender when it left. */
  readonly senderTerm: number | null;
  readonly answersRead: boolean;
  readonly sends: boolean;
}

type Predicate = (step: ViewStep) => boolean;

const commitsAsLeader: Predicate = ({ before, after }) =>
  after.role === "leader" && after.commit > before.commit;
const isElected: Predicate = ({ before, after }) =>
  after.role === "leader" && ledTerm(before) !== after.term;
const appliesCommand: Predicate = ({ before, after }) =>
  after.applied.length > before.applied.length;
const hasCommand = ({ log }: View): boolean => log.some(({ command }) => command !== null);
const compacts: Predicate = ({ before, after }) => snapshotIndexOf(after) > snapshotIndexOf(before);

export const COMMITS_OLD_TERM = "a leader commits an entry of an older term by counting";

/** Steps that the Raft paper forbids. They precede a violation, but a safe library may differ. */
export const WARNINGS: Readonly<Record<string, Predicate>> = {
  "a term decreases": ({ before, after }) => after.term < before.term,
  "a vote changes within a term": ({ before, after }) =>
    after.term === before.term && before.vote !== null && after.vote !== before.vote,
  "a commit index decreases without a restart": ({ before, after, hasRestarted }) =>
    after.commit < before.commit && !hasRestarted,
  "a commit index is beyond the log": ({ after }) => after.commit > lastIndexOf(after),
  [COMMITS_OLD_TERM]: (step) =>
    commitsAsLeader(step) && (termAt(step.after, step.after.commit) ?? Infinity) < step.after.term,
  "a message of an older term elects a leader or commits an entry": (step) =>
    (step.senderTerm ?? Infinity) < step.before.term && (isElected(step) || commitsAsLeader(step)),
};

interface Witness {
  readonly isIn: Predicate;
  /** Whether the bounds are meant to allow it. */
  readonly applies: (bounds: AdapterBounds) => boolean;
  /** Whether a check that misses it is incomplete. The others depend on the library's design. */
  readonly isRequired: (setup: Setup, bounds: AdapterBounds) => boolean;
}

const required = (applies: Witness["applies"], isIn: Predicate): Witness => {
  return { applies, isIn, isRequired: () => true };
};
const optional = (applies: Witness["applies"], isIn: Predicate): Witness => {
  return { applies, isIn, isRequired: () => false };
};

export const VOTES_FOR_SUCCESSOR = "a follower with an entry of its leader votes for a successor";

export const WITNESSES: Readonly<Record<string, Witness>> = {
  "a leader is elected": required(() => true, isElected),
  "a leader steps down": required(
    ({ terms, servers }) => terms > 1 && servers > 1,
    ({ before, after }) => before.role === "leader" && after.term > before.term,
  ),
  // Election Safety rests on a second candidate, and on what a candidate does with its old votes.
  "a candidate yields to the winner of its term": {
    applies: ({ proposals, servers }) => proposals > 0 && servers > 2,
    // A few random runs may miss it by chance.
    isRequired: (_, { terms }) => Number.isFinite(terms),
    isIn: ({ before, after, cause, hasRestarted }) =>
      cause === "message" &&
      !hasRestarted &&
      before.role === "candidate" &&
      after.role === "follower" &&
      after.term === before.term,
  },
  "a candidate campaigns again": required(
    ({ terms, servers }) => terms > 1 && servers > 1,
    ({ before, after, cause }) =>
      cause === "timeout" && before.role === "candidate" && !isEqual(before, after),
  ),
  // Leader Completeness rests on this vote, which leader stickiness on a stopped clock prevents.
  [VOTES_FOR_SUCCESSOR]: required(
    ({ proposals, servers, terms }) => proposals > 0 && servers > 2 && terms > 1,
    ({ before, after, cause }) =>
      cause === "message" &&
      before.role !== "leader" &&
      before.log.at(-1)?.term === before.term &&
      after.role === "follower" &&
      after.term > before.term &&
      after.vote !== null,
  ),
  // Without these two, the properties that compare logs hold vacuously.
  "a command is replicated": required(
    ({ proposals, servers }) => proposals > 0 && servers > 1,
    ({ before, after, cause }) => cause === "message" && !hasCommand(before) && hasCommand(after),
  ),
  "a new leader inherits a command": required(
    // The log needs room for the command, and for a no-op of each leader.
    ({ proposals, servers, terms, log }) => proposals > 0 && servers > 1 && terms > 1 && log > 2,
    (step) => isElected(step) && hasCommand(step.before),
  ),
  "a command is applied": required(({ proposals }) => proposals > 0, appliesCommand),
  "a follower applies a command": {
    applies: ({ proposals, servers }) => proposals > 0 && servers > 1,
    isIn: (step) => step.after.role === "follower" && appliesCommand(step),
    // Without heartbeats, only a later entry may tell a follower of the commit.
    isRequired: (_, { heartbeats }) => heartbeats,
  },
  "an entry is overwritten": {
    applies: ({ terms, servers }) => terms > 1 && servers > 1,
    isIn: ({ before, after, hasRestarted }) =>
      !hasRestarted && firstLostIndex(before, after) !== undefined,
    // Without a no-op, two logs conflict only if each has a command.
    isRequired: (_, { proposals, servers }) => proposals > 1 && servers > 2,
  },
  "a server restarts": required(
    ({ crashes }) => crashes > 0,
    ({ hasRestarted }) => hasRestarted,
  ),
  // An adapter that ignores `crash` reaches the witness above, but not this one.
  "a restart changes a server's view": required(
    ({ crashes, servers }) => crashes > 0 && servers > 1,
    ({ before, after, cause }) => cause === "crash" && !isEqual(before, after),
  ),
  "a server crashes at a write": {
    applies: ({ crashes }) => crashes > 0,
    isIn: ({ hasRestarted, cause }) => hasRestarted && cause !== "crash",
    isRequired: ({ supports }) => supports.some((it) => it.startsWith("crash-")),
  },
  "a leader sends heartbeats": required(
    ({ heartbeats, servers }) => heartbeats && servers > 1,
    ({ cause, sends }) => cause === "heartbeat" && sends,
  ),
  "a broken link drops a message": required(
    ({ network, disconnections }) => network === "fifo" && disconnections > 0,
    ({ cause }) => cause === "dropped",
  ),
  "a server asks for pre-votes": required(
    ({ preVote, servers }) => preVote && servers > 1,
    ({ after }) => after.role === "pre-candidate",
  ),
  "a log is compacted": required(({ snapshots }) => snapshots > 0, compacts),
  "a follower installs a snapshot": optional(
    ({ snapshots }) => snapshots > 0,
    (step) => compacts(step) && snapshotIndexOf(step.after) > lastIndexOf(step.before),
  ),
  "a read is answered": required(
    ({ reads }) => reads > 0,
    ({ answersRead }) => answersRead,
  ),
  "a read sees a command": required(
    ({ reads, proposals }) => reads > 0 && proposals > 0,
    ({ answersRead, after }) => answersRead && after.applied.length > 0,
  ),
  "a membership change is committed": required(
    ({ changes }) => changes.length > 0,
    ({ before, after }) =>
      after.role === "leader" && `${before.voters?.toSorted()}` !== `${after.voters?.toSorted()}`,
  ),
};

export function warningsIn(step: ViewStep): readonly string[] {
  return Object.keys(WARNINGS).filter((name) => WARNINGS[name]?.(step));
}

export function witnessesIn(step: ViewStep): readonly string[] {
  return Object.keys(WITNESSES).filter((name) => WITNESSES[name]?.isIn(step));
}
