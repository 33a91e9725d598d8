/** Each call of the rules of `server.session()` keeps its contract, whatever its arguments are. */
import type { LogIndex } from "../../../kernel/index.ts";
import {
  afterAttempt,
  type Call,
  type Ending,
  type Next,
} from "../../../state-machine/retry-rule.ts";
import {
  admit,
  evict,
  firstCommand,
  type Header,
  nextAttempt,
  nextCommand,
  type ServerSessions,
} from "../../../state-machine/server-sessions.ts";
import { reach, show } from "../lemmas/words.ts";
import type { Clauses } from "../terms.ts";
import {
  admissionRules,
  attemptRules,
  expiryRules,
  numberingRules,
  type PlainServerSessions,
  retryRules,
  type Sender,
  type Verdict,
} from "./server-rules.ts";

export function senderBegins(client: number): Sender {
  const last = firstCommand(client);
  show(numberingRules, client, 0, last);
  return { last, isInDoubt: false };
}

export function senderGoesOn(s: Sender): Sender {
  const last = nextCommand(s.last);
  show(numberingRules, s.last.client, s.last.sequence, last);
  return { last, isInDoubt: false };
}

/** All that the surroundings choose of one attempt. */
export interface Attempt extends Omit<Call, "isInDoubt"> {
  readonly applied: LogIndex;
  readonly ending: Ending;
}

function actions({ action }: Next): Clauses {
  return { retry: action === "retry", doubt: action === "doubt", deny: action === "deny" };
}

export function senderAttempts(s: Sender, attempt: Attempt): { sender: Sender; next: Next } {
  const { applied, ending, isIdempotent, hasTime, isRemoved } = attempt;
  const last = nextAttempt(s.last, s.isInDoubt, applied);
  const call = { isInDoubt: s.isInDoubt, isIdempotent, hasTime, isRemoved };
  const next = afterAttempt(call, ending);
  show(attemptRules, s, applied, last);
  show(retryRules, call, ending, next);
  reach(actions, next);
  return { sender: { last, isInDoubt: next.isInDoubt }, next };
}

/** In a lemma, `plain-table.ts` stands for the module of the table. */
const plain = (it: ServerSessions): PlainServerSessions => it as unknown as PlainServerSessions;
const shipped = (it: PlainServerSessions): ServerSessions => it as unknown as ServerSessions;

function verdicts(verdict: Verdict): Clauses {
  return {
    runs: verdict === "runs",
    repeated: verdict === "repeated",
    expired: verdict === "expired",
  };
}

export function tableAdmits(
  s: PlainServerSessions,
  header: Header,
  index: LogIndex,
): PlainServerSessions {
  const result = admit(shipped(s), header, index);
  const isSkipped = result === "repeated" || result === "expired";
  const verdict = isSkipped ? result : "runs";
  const n = isSkipped ? s : plain(result);
  show(admissionRules, s, header, verdict);
  show(expiryRules, s, false, n);
  reach(verdicts, verdict);
  return n;
}

function evictions(s: PlainServerSessions, n: PlainServerSessions): Clauses {
  return { expiry: n.expiredUpTo > s.expiredUpTo };
}

export function tableEvicts(s: PlainServerSessions, max: number): PlainServerSessions {
  const n = plain(evict(shipped(s), max));
  show(expiryRules, s, s.table.size > max, n);
  reach(evictions, s, n);
  return n;
}
