/**
 * `server.session()` runs a command at most once, and never denies one that runs. These are two
 * inductions: over the attempts of one session, and over the entries that one table is given.
 */
import type { LogIndex } from "../../kernel/index.ts";
import { afterAttempt, type Call, type Ending, type Next } from "../../state-machine/retry-rule.ts";
import {
  admit,
  evict,
  firstCommand,
  type Header,
  nextAttempt,
  nextCommand,
  noSessions,
  type ServerSessions,
} from "../../state-machine/server-sessions.ts";
import type { Clauses } from "../contract/terms.ts";
import {
  admissionRules,
  areInOrder,
  attemptRules,
  endingIsTrue,
  expiryRules,
  followsItsSince,
  isAttemptAt,
  isLaterEntry,
  mayRun,
  numberingRules,
  type PlainServerSessions,
  retryRules,
  type Sender,
  senderInvariant,
  type Tracked,
  tableInvariant,
  type Verdict,
} from "./server-session-rules.ts";
import { given, reach, show } from "./words.ts";

export function senderBegins(client: number): Sender {
  const last = firstCommand(client);
  const n = { last, isInDoubt: false, committed: 0, running: null, other: null };
  show(numberingRules, client, 0, last);
  show(senderInvariant, n);
  return n;
}

export function senderGoesOn(s: Sender): Sender {
  given(senderInvariant, s);
  const n = { ...s, last: nextCommand(s.last), isInDoubt: false };
  show(numberingRules, s.last.client, s.last.sequence, n.last);
  show(senderInvariant, n);
  return n;
}

/** All that the surroundings choose of one attempt. */
export interface Attempt extends Omit<Call, "isInDoubt"> {
  readonly applied: LogIndex;
  readonly ending: Ending;
  /** Whether it is each of the two watched attempts. */
  readonly isRunning: boolean;
  readonly isOther: boolean;
}

function actions(s: Sender, { action }: Next): Clauses {
  return {
    retry: mayRun(s) && action === "retry",
    doubt: mayRun(s) && action === "doubt",
    deny: action === "deny",
  };
}

export function senderAttempts(s: Sender, attempt: Attempt): { sender: Sender; next: Next } {
  const { applied, ending, isIdempotent, hasTime, isRemoved } = attempt;
  given(senderInvariant, s);
  given(endingIsTrue, attempt.isRunning, ending);
  const header = nextAttempt(s.last, s.isInDoubt, applied);
  const call = { isInDoubt: s.isInDoubt, isIdempotent, hasTime, isRemoved };
  const next = afterAttempt(call, ending);
  const n = {
    last: header,
    isInDoubt: next.isInDoubt,
    committed: Math.max(s.committed, applied),
    running: attempt.isRunning ? header : s.running,
    other: attempt.isOther ? header : s.other,
  };
  show(attemptRules, s, applied, n);
  show(retryRules, call, ending, mayRun(n), next);
  show(senderInvariant, n);
  show(areInOrder, n.running, n.other);
  reach(actions, s, next);
  return { sender: n, next };
}

/** In a lemma, `plain-table.ts` stands for the module of the table. */
const plain = (it: ServerSessions): PlainServerSessions => it as unknown as PlainServerSessions;
const shipped = (it: PlainServerSessions): ServerSessions => it as unknown as ServerSessions;

export function tableBegins(command: Header): PlainServerSessions {
  show(tableInvariant, plain(noSessions), { ...command, hasRun: false, applied: 0 });
  return plain(noSessions);
}

function verdicts(w: Tracked, header: Header, verdict: Verdict): Clauses {
  const isIt = isAttemptAt(w, header);
  return {
    runs: isIt && verdict === "runs",
    repeated: isIt && w.hasRun && verdict === "repeated",
    expired: isIt && w.hasRun && verdict === "expired",
  };
}

export function tableAdmits(
  s: PlainServerSessions,
  w: Tracked,
  header: Header,
  index: LogIndex,
): PlainServerSessions {
  given(tableInvariant, s, w);
  given(isLaterEntry, w, index);
  given(followsItsSince, header, index);
  given(areInOrder, w.hasRun ? w : null, header);
  const result = admit(shipped(s), header, index);
  const isSkipped = result === "repeated" || result === "expired";
  const verdict = isSkipped ? result : "runs";
  const n = isSkipped ? s : plain(result);
  const after = isAttemptAt(w, header) && !isSkipped ? { ...w, ...header, hasRun: true } : w;
  show(admissionRules, s, w, header, verdict);
  show(expiryRules, s, false, n);
  show(tableInvariant, n, { ...after, applied: index });
  reach(verdicts, w, header, verdict);
  return n;
}

function evictions(s: PlainServerSessions, n: PlainServerSessions): Clauses {
  return { expiry: n.expiredUpTo > s.expiredUpTo };
}

/**
 * A hint for the solver: one clause of `tableInvariant`, for the client whose session expires. It
 * follows from that clause, so it demands nothing more. Once this case is known, the solver proves
 * the whole clause in a few thousand steps. Without it, the solver can get lost among the others.
 */
function ofOldestClient(s: PlainServerSessions, n: PlainServerSessions, w: Tracked): Clauses {
  const isRemembered = tableInvariant(n, w)["expiryIsRemembered"] === true;
  return { expiryIsRemembered: w.client !== s.table.oldest || isRemembered };
}

export function tableEvicts(s: PlainServerSessions, w: Tracked, max: number): PlainServerSessions {
  given(tableInvariant, s, w);
  const n = plain(evict(shipped(s), max));
  show(expiryRules, s, s.table.size > max, n);
  show(ofOldestClient, s, n, w);
  show(tableInvariant, n, w);
  reach(evictions, s, n);
  return n;
}
