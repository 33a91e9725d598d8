/** Comparing logs: the one meaning of "the same entry" for every property. */
import {
  baseIndex,
  type Configuration,
  configurationAt,
  type Entry,
  entriesBetween,
  type Log,
  type LogIndex,
  lastIndex,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import type {
  CommittedEntry,
  CommittedHistory,
  KernelStep,
  LogSpan,
  LogView,
  ServerView,
} from "./property.ts";

/** A payload as text: equal payloads give equal text. */
export function payloadText(entry: Entry): string {
  const { payload } = entry;
  if (payload.kind === "no-op") return "no-op";
  if (payload.kind === "command") return `command ${payload.command}`;
  const { voters, outgoingVoters, learners } = payload.configuration;
  return `configuration ${JSON.stringify([voters, outgoingVoters, learners])}`;
}

/** Members in braces: voters, then outgoing voters, then learners with a question mark. */
export function membersText({ voters, outgoingVoters, learners }: Configuration): string {
  const groups = [voters, outgoingVoters, learners.map((id) => `${id}?`)];
  const filled = groups.filter((group) => group.length > 0);
  return `{${filled.map((group) => group.join(" ")).join(" | ")}}`;
}

/** An entry in words, for sentences: `"x = 1" of term 2`. */
export function entryName(entry: Entry | undefined): string {
  if (entry === undefined) return "nothing";
  const { payload, term } = entry;
  switch (payload.kind) {
    case "no-op":
      return `the no-op of term ${term}`;
    case "command":
      return `${JSON.stringify(payload.command)} of term ${term}`;
    case "configuration":
      return `the change to ${membersText(payload.configuration)} of term ${term}`;
  }
}

/** Characters of the commands in `entries`. */
export function charsOf(entries: readonly Entry[]): number {
  return entries.reduce(
    (sum, { payload }) => sum + (payload.kind === "command" ? payload.command.length : 0),
    0,
  );
}

/** Whether two configurations are the same. Their parts are sorted. */
export function sameConfiguration(a: Configuration, b: Configuration): boolean {
  const same = (part: keyof Configuration): boolean =>
    a[part].length === b[part].length && a[part].every((id, i) => id === b[part][i]);
  return a === b || (same("voters") && same("outgoingVoters") && same("learners"));
}

/** Whether two entries agree in term and payload. */
export function sameEntry(a: Entry, b: Entry): boolean {
  return a === b || (a.term === b.term && payloadText(a) === payloadText(b));
}

/** Whether a log's `entry` at some index is the one that was committed there. */
export function isCommittedEntry(entry: Entry | undefined, committed: CommittedEntry): boolean {
  return entry !== undefined && sameEntry(entry, committed.entry);
}

/** The entries of a log that it still holds, first to last. */
export function entriesOf(log: Log): readonly Entry[] {
  return entriesBetween(log, baseIndex(log) + 1, lastIndex(log));
}

/** The entry at `index`, where the log still holds it. */
export function entryAt({ base, entries }: LogSpan, index: LogIndex): Entry | undefined {
  return entries[index - base.lastIndex - 1];
}

/** Whether a log has the entry committed at `index`, or a snapshot that stands for it. */
export function hasCommitted(log: LogSpan, index: LogIndex, first: CommittedEntry): boolean {
  return index <= log.base.lastIndex || isCommittedEntry(entryAt(log, index), first);
}

/** The configuration in force after the first `length` committed entries. */
export function committedConfiguration(
  { founding: bootstrap, committed }: CommittedHistory,
  length: number,
): Configuration {
  for (let at = Math.min(length, committed.length) - 1; at >= 0; at--) {
    const { payload } = (committed[at] as CommittedEntry).entry;
    if (payload.kind === "configuration") return payload.configuration;
  }
  return bootstrap;
}

/**
 * Whether `members` are a majority of the voters in the last committed configuration. Of a joint
 * one, only the new voters count: once it is committed, it may be left at any time.
 */
export function isMajorityOfCommitted(
  history: CommittedHistory,
  members: readonly ServerId[],
): boolean {
  const { voters } = committedConfiguration(history, history.committed.length);
  return voters.filter((id) => members.includes(id)).length * 2 > voters.length;
}

/** The log of a state. */
export function spanOf({ log, configurations }: State): LogSpan {
  const { index: lastIndex, configuration } = configurationAt(configurations, baseIndex(log));
  return { base: { lastIndex, lastTerm: log.baseTerm, configuration }, entries: entriesOf(log) };
}

/** The entries that the server commits in this step, except those that a snapshot has replaced. */
export function committedBy({ before, after }: KernelStep): readonly Entry[] {
  const from = Math.max(before.commitIndex, baseIndex(after.log)) + 1;
  return entriesBetween(after.log, from, after.commitIndex);
}

/** What properties over logs see of a server. */
export function logViewOf({ state, durable }: ServerView): LogView {
  const stored: LogSpan = { base: durable.snapshot, entries: durable.entries };
  if (state === null) {
    return { log: stored, stored, commitIndex: stored.base.lastIndex, leadsTerm: null };
  }
  const leadsTerm = state.role.kind === "leader" ? state.currentTerm : null;
  return { log: spanOf(state), stored, commitIndex: state.commitIndex, leadsTerm };
}

/**
 * The first index up to `length` at which `after` lacks the entry of `before`, or has another; null
 * where there is none. Entries that either log has compacted are taken to be equal.
 */
export function firstDifference(before: Log, after: Log, length: LogIndex): LogIndex | null {
  if (before === after && length <= lastIndex(after)) return null;
  const from = Math.max(baseIndex(before), baseIndex(after)) + 1;
  const mine = entriesBetween(before, from, length);
  const theirs = entriesBetween(after, from, Math.min(length, lastIndex(after)));
  const changed = mine.find((entry, i) => {
    const other = theirs[i];
    return other === undefined || !sameEntry(entry, other);
  });
  return changed?.index ?? (lastIndex(after) < length ? lastIndex(after) + 1 : null);
}

/** Whether `after` still has the entries of `before` up to `length`. */
export function samePrefix(before: Log, after: Log, length: LogIndex): boolean {
  return firstDifference(before, after, length) === null;
}
