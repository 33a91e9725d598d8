/**
 * What a replica knows of the outcomes that leaders have decided: from the committed log, which it
 * reads ahead of its machine, and from notices. It is plain data, which these functions update.
 */
import type { Entry, LogIndex, Term } from "../../kernel/index.ts";
import type { Notice } from "../interfaces/replica-report.ts";
import { commandOf } from "./apply-entry.ts";
import {
  type Failure,
  type Judge,
  ledgerRecordOf,
  type OutcomeRecord,
  outcomeRecordOf,
} from "./ledger.ts";

/**
 * The most notices that wait for the log to reach their `needs`. Dropping one loses nothing: the
 * outcome records in the log say the same later.
 */
const MAX_WAITING = 64;

export type Range = Pick<Notice, "after" | "upTo">;

export interface RecordedFailure extends Failure {
  /** The term of the leader that recorded it. */
  readonly term: Term;
}

export interface KnownOutcomes {
  /** The last committed entry that was read. */
  index: LogIndex;
  term: Term;
  /** No leader decides a command up to here any more. */
  closedUpTo: LogIndex;
  /**
   * The recorded failures, by the index of the command. Each is kept until that command is applied.
   */
  readonly failures: Record<LogIndex, RecordedFailure>;
  /**
   * The index of the last outcome record that says more than a notice can: one with a failure, or
   * on inherited commands. A peer must have read its log up to here before it uses this replica's
   * notice, or it would take a failed command for a success.
   */
  lastNeeded: LogIndex;
  /**
   * The ranges whose commands have succeeded, except for those in `failures`. They are sorted, and
   * no two overlap or touch.
   */
  settled: readonly Range[];
  /** The commands that the leader of a later `term` has decided, or has found on its disk. */
  inherited: (Range & { readonly term: Term; readonly isKept?: true })[];
  /**
   * The term of the last opening, if that has `judge.isStrict`: all members wait for outcome
   * records.
   */
  strictTerm: Term | null;
  /** A command up to here may lack such an opening, so a server may have decided it for itself. */
  laxUpTo: LogIndex;
  waiting: readonly Notice[];
  /** The terms whose leaders have given their last outcome record. */
  endedTerms: readonly Term[];
}

/** For a replica that begins after the entry (`index`, `term`), which has this `judge`. */
export function noOutcomes(index: LogIndex, term: Term, judge: Judge | undefined): KnownOutcomes {
  return {
    index,
    term,
    closedUpTo: 0,
    failures: {},
    lastNeeded: index,
    settled: [],
    inherited: [],
    strictTerm: judge?.isStrict ? term : null,
    laxUpTo: index,
    waiting: [],
    endedTerms: [],
  };
}

/** Reads the next committed entry, and returns its outcome record. */
export function readEntry(known: KnownOutcomes, entry: Entry): OutcomeRecord | undefined {
  const { index, term } = entry;
  known.index = index;
  known.term = term;
  const record = outcomeRecordOf(entry);
  if (record === undefined) readStrictness(known, entry);
  else {
    if (record.hasKept) readKept(known, record.after, term);
    if (record.isInherited)
      known.inherited.push({ after: known.closedUpTo, upTo: record.upTo, term });
    known.closedUpTo = Math.max(known.closedUpTo, record.upTo);
    settle(known, record);
  }
  if (record?.isLast) known.endedTerms = [...known.endedTerms, term];
  if (record?.failure) known.failures[record.upTo] = { ...record.failure, term };
  if (record?.failure || record?.isInherited) {
    known.lastNeeded = Math.max(known.lastNeeded, index);
  }
  if (known.waiting.length > 0) takeWaiting(known);
  return record;
}

function readStrictness(known: KnownOutcomes, entry: Entry): void {
  const record = ledgerRecordOf(entry);
  if (record !== "unknown" && record?.kind === "opening") {
    known.strictTerm = record.judge?.isStrict ? entry.term : null;
  } else if (commandOf(entry) === null) return;
  if (known.strictTerm !== entry.term) known.laxUpTo = entry.index;
}

/**
 * Settles as successes the open commands up to `upTo`, which the leader of `term` has found on its
 * disk. None can have failed: no server passes a failure before its outcome record is committed,
 * and that outcome record would have closed it. This does not hold up to `laxUpTo`, so those are
 * left out.
 */
function readKept(known: KnownOutcomes, upTo: LogIndex, term: Term): void {
  const after = Math.max(known.closedUpTo, known.laxUpTo);
  if (after >= upTo) return;
  known.inherited.push({ after, upTo, term, isKept: true });
  settle(known, { after, upTo });
}

export function readNotice(known: KnownOutcomes, { after, upTo, needs }: Notice): void {
  if (needs <= known.index) return settle(known, { after, upTo });
  const others = known.waiting.filter((it) => it.needs !== needs || it.upTo > upTo);
  known.waiting = [...others.slice(0, MAX_WAITING - 1), { after, upTo, needs }];
}

/** The settled range that has `index`. */
export function rangeOf(known: KnownOutcomes, index: LogIndex): Range | undefined {
  return known.settled.find(({ after, upTo }) => after < index && index <= upTo);
}

export function settle(known: KnownOutcomes, { after, upTo }: Range): void {
  if (after >= upTo) return;
  const below = known.settled.filter((it) => it.upTo < after);
  const above = known.settled.filter((it) => it.after > upTo);
  const touching = known.settled.slice(below.length, known.settled.length - above.length);
  const joined = {
    after: Math.min(after, touching[0]?.after ?? after),
    upTo: Math.max(upTo, touching.at(-1)?.upTo ?? upTo),
  };
  known.settled = [...below, joined, ...above];
}

/** Frees what concerns only the entries before (`index`, `term`). */
export function forgetBefore(known: KnownOutcomes, index: LogIndex, term: Term): void {
  known.settled = known.settled.filter(({ upTo }) => upTo >= index);
  known.inherited = known.inherited.filter((it) => it.term >= term);
  known.endedTerms = known.endedTerms.filter((it) => it >= term);
}

function takeWaiting(known: KnownOutcomes): void {
  const isReady = ({ needs }: Notice): boolean => needs <= known.index;
  if (!known.waiting.some(isReady)) return;
  for (const notice of known.waiting.filter(isReady)) settle(known, notice);
  known.waiting = known.waiting.filter((it) => !isReady(it));
}
