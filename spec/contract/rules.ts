/** What one step may do to the state `s`. `n` is the next state. TLA+: `RaftCore.tla`. */
import type {
  Configuration,
  Event,
  KernelConfig,
  LogIndex,
  Message,
  PersistEffect,
  State,
  Term,
} from "../../kernel/index.ts";
import { all, at, first, some } from "../statement/logic.ts";
import {
  areInLog,
  areNear,
  base,
  type Clauses,
  entry,
  has,
  isBaseOf,
  isChange,
  isQuorum,
  keeps,
  last,
  latest,
  leads,
  messageOf,
  type Past,
  sameBase,
  sameEntry,
  sameLog,
  sameMembers,
  termAt,
} from "./terms.ts";

/** One call of `step`. */
export interface Step {
  readonly config: KernelConfig;
  readonly s: State;
  readonly event: Event;
  readonly n: State;
  readonly past: Past;
}

export function rules(step: Step): Clauses {
  const { s, event, n, past } = step;
  const m = messageOf(event);
  const isSameTerm = n.currentTerm === s.currentTerm;
  const wasElected = (): boolean =>
    s.role.kind === "candidate" &&
    isQuorum(latest(s).configuration, (id) => past.voted(id, s.currentTerm));
  return {
    // §3.3
    termNeverFalls: n.currentTerm >= s.currentTerm,
    // §3.4
    oneVotePerTerm: !isSameTerm || s.votedFor === null || n.votedFor === s.votedFor,
    // §3.4: a campaign begins with a new term, and the candidate's log stays as it is.
    campaignHasNewTerm:
      n.role.kind !== "candidate" ||
      ((sameLog(s, n) || compacted(s, n, event)) && (!isSameTerm || s.role.kind === "candidate")),
    // §3.4, §4.3
    leaderWasElected: !leads(n) || (isSameTerm && (leads(s) || wasElected())),
    // §3.5, §5.1
    logChangesByTheRules:
      sameLog(s, n) ||
      appended(s, n) ||
      tookEntries(s, n, m) ||
      tookSnapshot(s, n, m) ||
      compacted(s, n, event),
    // §3.5, §6.1: the host relies on this rule to compute the index of each proposed command.
    commandsAreAppendedWhole: last(n) === last(s) || tookCommands(s, n, event),
    // §4.1, §4.3
    membersChangeByTheRules:
      !leads(n) ||
      last(n) === last(s) ||
      !isChange(entry(n, last(n))) ||
      changedMembers(s, n, past),
    // §3.5
    commitNeverFalls: n.commitIndex >= s.commitIndex,
    // §3.5, §3.6.2
    commitIsJustified:
      n.commitIndex === s.commitIndex || committedAsLeader(step) || committedAsFollower(step),
  };
}

/** The rule for the write of a step, which is its first effect if there is one. */
export function writeRules({ s, n }: Step, write: PersistEffect | null): Clauses {
  // §3.8, §6.4.1
  if (write === null) {
    const isSame = n.currentTerm === s.currentTerm && n.votedFor === s.votedFor;
    return { changesAreWrittenFirst: isSame && n.leasePromise === s.leasePromise && sameLog(s, n) };
  }
  return { changesAreWrittenFirst: isWriteOf(s, n, write) };
}

/** Whether `write` turns a disk that holds `s` into one that holds `n`. */
export function isWriteOf(s: State, n: State, write: PersistEffect): boolean {
  const { snapshot, replaceFrom, entries } = write;
  return (
    write.currentTerm === n.currentTerm &&
    write.votedFor === n.votedFor &&
    write.leasePromise === n.leasePromise &&
    write.lastIndex === last(n) &&
    write.lastTerm === termAt(n, last(n)) &&
    (snapshot === null ? sameBase(s, n) : isBaseOf(n, snapshot)) &&
    replaceFrom + entries.length === last(n) + 1 &&
    areInLog(n, replaceFrom, entries) &&
    (replaceFrom === base(n) + 1 || keeps(s, n, replaceFrom - 1))
  );
}

/** Whether `n` follows the leader that sent `m`. */
export function follows(n: State, m: Message): boolean {
  return n.currentTerm === m.term && n.role.kind === "follower";
}

/**
 * Whether the log of `s` matches a leader's entry (`index`, `term`). An entry before the base
 * always matches: it was committed, so every leader has it.
 */
function agrees(s: State, index: LogIndex, term: Term): boolean {
  return index < base(s) || has(s, index, term);
}

/** AppendEntries: the log changes from the first conflict on, and never where it is committed. */
export function tookEntries(s: State, n: State, m: Message | null): boolean {
  if (m?.kind !== "append-entries-request") return false;
  const { prevLogIndex, entries } = m;
  const known = first(
    0,
    entries.length,
    (k) => !agrees(s, prevLogIndex + 1 + k, at(entries, k).term),
  );
  if (!follows(n, m) || !agrees(s, prevLogIndex, m.prevLogTerm)) return false;
  if (known === entries.length) return sameLog(s, n);
  return (
    sameBase(s, n) &&
    prevLogIndex + known >= s.commitIndex &&
    last(n) === prevLogIndex + entries.length &&
    keeps(s, n, prevLogIndex + known) &&
    all(known, entries.length, (k) => sameEntry(at(entries, k), entry(n, prevLogIndex + 1 + k)))
  );
}

/** A leader's snapshot replaces a log that lacks its last entry. */
function tookSnapshot(s: State, n: State, m: Message | null): boolean {
  return (
    m?.kind === "install-snapshot-request" &&
    follows(n, m) &&
    m.snapshot.lastIndex > s.commitIndex &&
    !has(s, m.snapshot.lastIndex, m.snapshot.lastTerm) &&
    isBaseOf(n, m.snapshot) &&
    last(n) === base(n)
  );
}

/**
 * Whether the step compacts the log at the server's own snapshot. Only committed entries may go,
 * and the new base must have the configuration that is in force at its index.
 */
function compacted(s: State, n: State, event: Event): boolean {
  const { configurations } = s;
  const isInForce = (k: number): boolean =>
    at(configurations, k).index <= base(n) &&
    sameMembers(at(configurations, k).configuration, at(n.configurations, 0).configuration) &&
    all(k + 1, configurations.length, (j) => at(configurations, j).index > base(n));
  return (
    event.kind === "snapshot-taken" &&
    base(n) <= s.commitIndex &&
    has(s, base(n), n.log.baseTerm) &&
    last(n) === last(s) &&
    keeps(s, n, last(s)) &&
    some(0, configurations.length, isInForce)
  );
}

/**
 * Whether a leader only appends entries of its own term. A configuration must be the step's only
 * new entry. TLA+: ClientRequest and ProposeConfiguration.
 */
function appended(s: State, n: State): boolean {
  const isOwn = (i: LogIndex): boolean =>
    entry(n, i).term === n.currentTerm &&
    (!isChange(entry(n, i)) || (leads(s) && last(n) === last(s) + 1));
  return (
    leads(n) &&
    n.currentTerm === s.currentTerm &&
    sameBase(s, n) &&
    keeps(s, n, last(s)) &&
    all(last(s) + 1, last(n) + 1, isOwn)
  );
}

/** Whether a leader's new commands are exactly those that `event` proposes. */
function tookCommands(s: State, n: State, event: Event): boolean {
  if (event.kind !== "propose" && event.kind !== "propose-batch") {
    return (
      !leads(n) || all(last(s) + 1, last(n) + 1, (i) => entry(n, i).payload.kind !== "command")
    );
  }
  const commands = event.kind === "propose" ? [event.command] : event.commands;
  const isAt = (k: number): boolean => {
    const { payload } = entry(n, last(s) + 1 + k);
    return payload.kind === "command" && payload.command === at(commands, k);
  };
  return sameBase(s, n) && last(n) === last(s) + commands.length && all(0, commands.length, isAt);
}

/** AdvanceCommitIndex: a quorum has stored an entry of the leader's own term. */
function mayCommit(s: State, members: Configuration, index: LogIndex, past: Past): boolean {
  return (
    termAt(s, index) === s.currentTerm &&
    isQuorum(members, (id) => past.stored(id, s.currentTerm) >= index)
  );
}

/**
 * Whether a leader may append the new configuration. It must keep the previous voters, as its
 * voters or as its outgoing voters, so that the quorums overlap. By the end of the step, the
 * previous configuration and an entry of the leader's term must be committed.
 */
function changedMembers(s: State, n: State, past: Past): boolean {
  const { index, configuration } = latest(s);
  const own = first(
    Math.max(index, s.commitIndex),
    last(s) + 1,
    (i) => termAt(s, i) === s.currentTerm,
  );
  return (
    areNear(configuration, latest(n).configuration) &&
    own <= n.commitIndex &&
    own <= last(s) &&
    (own === s.commitIndex || mayCommit(s, configuration, own, past))
  );
}

function committedAsLeader({ s, n, past }: Step): boolean {
  const isBy = (state: State): boolean =>
    mayCommit(n, latest(state).configuration, n.commitIndex, past);
  return leads(s) && leads(n) && (isBy(s) || isBy(n));
}

function committedAsFollower({ config, s, event, n }: Step): boolean {
  const m = messageOf(event);
  const { commitIndex } = n;
  switch (m?.kind) {
    case "append-entries-request":
      return (
        tookEntries(s, n, m) &&
        commitIndex <= m.leaderCommit &&
        commitIndex <= m.prevLogIndex + m.entries.length
      );
    case "heartbeat-request":
      // A heartbeat has no consistency check, so its commit index is safe only for its addressee.
      return follows(n, m) && m.to === config.id && commitIndex <= m.leaderCommit;
    case "install-snapshot-request":
      return (
        follows(n, m) &&
        commitIndex === m.snapshot.lastIndex &&
        has(n, commitIndex, m.snapshot.lastTerm)
      );
    default:
      return false;
  }
}
