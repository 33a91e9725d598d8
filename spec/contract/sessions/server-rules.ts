/** What each call of the rules of `server.session()` must do: for a sender, and for the table. */
import type { LogIndex } from "../../../kernel/index.ts";
import type { Call, Ending, Next } from "../../../state-machine/retry-rule.ts";
import type { Header } from "../../../state-machine/server-sessions.ts";
import { contentOf } from "../lemmas/identity.ts";
import { type Clauses, each } from "../terms.ts";
import type { PlainTable } from "./plain-table.ts";

/**
 * The first header `n` of a command has a higher number than the client's previous command,
 * `sequence`. Otherwise the table would skip the new command as a repetition.
 */
export function numberingRules(client: number, sequence: number, n: Header): Clauses {
  return {
    commandIsNew: n.client === client && n.sequence > sequence,
  };
}

/** The sending side of a session, between two attempts. */
export interface Sender {
  readonly last: Header;
  readonly isInDoubt: boolean;
}

/** For the `header` of the next attempt of a sender whose server has `applied` this index. */
export function attemptRules(s: Sender, applied: LogIndex, header: Header): Clauses {
  return {
    namesItsCommand: header.client === s.last.client && header.sequence === s.last.sequence,
    sinceIsFresh: s.isInDoubt || header.since >= applied,
  };
}

/**
 * What a sender does `next` after an attempt has failed. Forwarded requests and changes of members
 * use this rule too, and have no session.
 */
export function retryRules(call: Call, ending: Ending, next: Next): Clauses {
  const mayRun = call.isInDoubt || ending === "unknown";
  const isHopeless = ending === "final" || !call.hasTime || call.isRemoved;
  return {
    keepsItsDoubt: !mayRun || (next.isInDoubt && next.action !== "deny"),
    repeatsOnlyWhatIsSafe: next.action !== "retry" || call.isIdempotent || !mayRun,
    doubtHasACause: (next.action !== "doubt" && !next.isInDoubt) || mayRun,
    givesUpOnlyForACause: next.action === "retry" || !call.isIdempotent || isHopeless,
    endsAtItsDeadline: next.action !== "retry" || call.hasTime,
  };
}

export interface PlainServerSessions {
  readonly table: PlainTable;
  readonly expiredUpTo: LogIndex;
}

export type Verdict = "runs" | "repeated" | "expired";

/** The table `s` skips an entry with this `header` only for a cause. */
export function admissionRules(s: PlainServerSessions, header: Header, verdict: Verdict): Clauses {
  const all = contentOf(s.table);
  const isNew = each(all, (it) => it.client !== header.client || it.sequence < header.sequence);
  const isUnknown = each(all, (it) => it.client !== header.client);
  return {
    repeatHasACause: verdict !== "repeated" || !isNew,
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
