/** The answer to a change of members (thesis §4.3). It does not wait for the state machine. */
import {
  type Effect,
  type Entry,
  isJoint,
  type LogIndex,
  type Snapshot,
  type Term,
} from "../kernel/index.ts";
import type { Answer, Settled } from "./inputs.ts";

/** A change that the kernel has accepted. `index` and `term` are those of its first entry. */
export interface Change<T> {
  readonly ticket: T;
  readonly index: LogIndex;
  readonly term: Term;
  /** Whether the first entry is committed. If that entry is joint, the change is not done yet. */
  readonly isCommitted: boolean;
}

function commits(effects: readonly Effect[], isSought: (entry: Entry) => boolean): boolean {
  return effects.some((effect) => effect.kind === "apply" && effect.entries.some(isSought));
}

function installs(effects: readonly Effect[], isSought: (it: Snapshot) => boolean): boolean {
  return effects.some((effect) => effect.kind === "install-snapshot" && isSought(effect.snapshot));
}

/**
 * Whether the commit of `entry` rules out the change: `entry` has taken the index of the change, or
 * it has an earlier index and a later term. Terms never fall along a log.
 */
function displaces<T>(entry: Entry, { index, term }: Change<T>): boolean {
  return entry.index === index ? entry.term !== term : entry.index < index && entry.term > term;
}

function completes<T>({ index, payload }: Entry, change: Change<T>): boolean {
  if (index < change.index || payload.kind !== "configuration") return false;
  return !isJoint(payload.configuration);
}

/** The answer that the effects in `due` give to the change, or null if the change still waits. */
function answerTo<T>(change: Change<T>, due: readonly Effect[]): Answer<T> | null {
  const { ticket, index, term, isCommitted } = change;
  const displaced: Answer<T> = { kind: "displaced", ticket, index, term };
  if (commits(due, (it) => displaces(it, change))) return displaced;
  if (isCommitted && commits(due, (it) => completes(it, change))) return { kind: "done", ticket };
  if (installs(due, (it) => index <= it.lastIndex))
    return { kind: "unknown", ticket, reason: "skipped" };
  return installs(due, (it) => term < it.lastTerm) ? displaced : null;
}

export function settleChange<T>(
  change: Change<T> | null,
  due: readonly Effect[],
): Settled<Change<T> | null, T> {
  if (change === null) return { waiting: null, answers: [] };
  const isOwn = ({ index, term }: Entry): boolean => index === change.index && term === change.term;
  const waiting = { ...change, isCommitted: change.isCommitted || commits(due, isOwn) };
  const answer = answerTo(waiting, due);
  return answer === null ? { waiting, answers: [] } : { waiting: null, answers: [answer] };
}
