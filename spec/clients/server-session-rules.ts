/** The contract of `server.session()`: of the process that sends, and of each replica's table. */
import type { LogIndex } from "../../kernel/index.ts";
import type { Call, Ending, Next } from "../../state-machine/retry-rule.ts";
import type { Header } from "../../state-machine/server-sessions.ts";
import type { Session } from "../../state-machine/session-table.ts";
import { type Clauses, each } from "../contract/terms.ts";
import { contentOf } from "./identity.ts";
import type { PlainTable } from "./plain-table.ts";

/**
 * The sending side of a session, between two attempts. The proof watches two arbitrary attempts,
 * `running` and `other`. Each is null until it is sent.
 */
export interface Sender {
  readonly last: Header;
  readonly isInDoubt: boolean;
  /** The highest index that this session has been told is committed. */
  readonly committed: LogIndex;
  /** Any attempt that runs, sooner or later. */
  readonly running: Header | null;
  /** Any attempt at all. */
  readonly other: Header | null;
}

/**
 * All that the table needs of senders: no attempt at the command that runs, or at an earlier
 * command of its session, has a higher `since` than the attempt that runs.
 */
export function areInOrder(running: Header | null, other: Header | null): boolean {
  if (running === null || other === null || other.client !== running.client) return true;
  return other.sequence > running.sequence || other.since <= running.since;
}

/** Whether the attempt that runs was one at the session's present command. */
export function mayRun({ last, running }: Sender): boolean {
  return running !== null && running.sequence === last.sequence;
}

export function senderInvariant(s: Sender): Clauses {
  const { last, running, other } = s;
  const isPast = (it: Header | null): boolean =>
    it === null || (it.sequence <= last.sequence && it.since <= last.since);
  return {
    headersNeverFall: isPast(running) && isPast(other),
    knowsItsDoubt: !mayRun(s) || s.isInDoubt,
    keepsItsHeader: !mayRun(s) || running?.since === last.since,
    sinceIsKnown: last.since <= s.committed,
    attemptsAreInOrder: areInOrder(running, other),
  };
}

/** An attempt that runs is never reported as refused. A response ends the call instead. */
export function endingIsTrue(runs: boolean, ending: Ending): boolean {
  return !runs || ending === "unknown";
}

/**
 * The first header `n` of a command has a higher number than the client's previous command,
 * `sequence`. Otherwise the table would skip the new command as a repetition.
 */
export function numberingRules(client: number, sequence: number, n: Header): Clauses {
  return {
    commandIsNew: n.client === client && n.sequence > sequence,
  };
}

/** For an attempt that takes the sender from `s` to `n`. Its header is `n.last`. */
export function attemptRules(s: Sender, applied: LogIndex, n: Sender): Clauses {
  return {
    namesItsCommand: n.last.client === s.last.client && n.last.sequence === s.last.sequence,
    sinceIsCommitted: n.last.since <= n.committed,
    sinceIsFresh: s.isInDoubt || n.last.since >= applied,
  };
}

/**
 * The rules for what a sender does `next` after an attempt has failed. Above all, it never denies a
 * command that runs. `runs` says whether this attempt, or an earlier one at the same command, runs
 * sooner or later.
 */
export function retryRules(call: Call, ending: Ending, runs: boolean, next: Next): Clauses {
  const isHopeless = ending === "final" || !call.hasTime || call.isRemoved;
  return {
    denialIsTrue: next.action !== "deny" || !runs,
    repeatsOnlyWhatIsSafe: next.action !== "retry" || call.isIdempotent || !runs,
    doubtHasACause:
      (next.action !== "doubt" && !next.isInDoubt) || call.isInDoubt || ending === "unknown",
    givesUpOnlyForACause: next.action === "retry" || !call.isIdempotent || isHopeless,
    endsAtItsDeadline: next.action !== "retry" || call.hasTime,
  };
}

export interface PlainServerSessions {
  readonly table: PlainTable;
  readonly expiredUpTo: LogIndex;
}

/** Any one command, at a replica. Once it has run, `since` is that of the attempt which ran. */
export interface Tracked extends Header {
  readonly hasRun: boolean;
  /** The last entry that the table was given. */
  readonly applied: LogIndex;
}

const usedAt = (it: Session): LogIndex => it.response as LogIndex;

export function tableInvariant({ table, expiredUpTo }: PlainServerSessions, w: Tracked): Clauses {
  const all = contentOf(table);
  const ofOwn = (holds: (it: Session) => boolean): boolean =>
    each(all, (it) => it.client !== w.client || holds(it));
  // The first alternative implies the second. It tells the solver where to look.
  const isOpen = all.at(-1)?.client === w.client || !ofOwn(() => false);
  return {
    runIsPast: !w.hasRun || w.applied > w.since,
    usesArePast: each(all, (it) => usedAt(it) <= w.applied),
    expiryIsPast: expiredUpTo >= 0 && expiredUpTo <= w.applied,
    runIsRemembered: !w.hasRun || ofOwn((it) => it.sequence >= w.sequence && usedAt(it) > w.since),
    expiryIsRemembered: !w.hasRun || isOpen || expiredUpTo > w.since,
    onlyRunsAreRemembered: w.hasRun || ofOwn((it) => it.sequence !== w.sequence),
  };
}

export function isLaterEntry(w: Tracked, index: LogIndex): boolean {
  return index > w.applied;
}

export function followsItsSince(header: Header, index: LogIndex): boolean {
  return index > header.since;
}

export function isAttemptAt(w: Tracked, header: Header): boolean {
  return header.client === w.client && header.sequence === w.sequence;
}

export type Verdict = "runs" | "repeated" | "expired";

/**
 * The rules for the table's `verdict` on an entry with `header`. Above all, the tracked command `w`
 * runs at most once. `s` and `w` are as they were before that entry.
 */
export function admissionRules(
  s: PlainServerSessions,
  w: Tracked,
  header: Header,
  verdict: Verdict,
): Clauses {
  const isIt = isAttemptAt(w, header);
  const all = contentOf(s.table);
  const isLatest = each(all, (it) => it.client !== w.client || it.sequence <= w.sequence);
  const isUnknown = each(all, (it) => it.client !== header.client);
  return {
    runsAtMostOnce: !isIt || !w.hasRun || verdict !== "runs",
    repeatHasRun: !isIt || !isLatest || verdict !== "repeated" || w.hasRun,
    expiryHasACause: verdict !== "expired" || (isUnknown && header.since < s.expiredUpTo),
  };
}

/**
 * In a step of the table from `s` to `n`, `expiredUpTo` moves only if the table `isFull`, which
 * means that it has more sessions than it may keep.
 */
export function expiryRules(
  s: PlainServerSessions,
  isFull: boolean,
  n: PlainServerSessions,
): Clauses {
  return {
    expiresOnlyForRoom: isFull || n.expiredUpTo === s.expiredUpTo,
  };
}
