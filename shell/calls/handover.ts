/** How a request outlasts a change of leader (thesis §3.10). */
import { afterAttempt } from "../../state-machine/retry-rule.ts";
import type { RequestError } from "../base/errors.ts";
import { Expired } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Route } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import { NO_LEADER } from "./answer-format.ts";
import type { Call, CallHost, Policy } from "./call.ts";
import { RETRY_MS, repeated } from "./call.ts";
import { endingOf } from "./endings.ts";

/** Whether a request that began at `before` certainly had no effect, and a leader may be near. */
function isHandover(error: RequestError, before: Route, now: Route): boolean {
  if (error._tag === "Refused") return error.reason === "transferring";
  if (error._tag !== "NotLeader") return false;
  // An early election may end soon. Any other pre-candidate has waited for a timeout already.
  if (now.role === "pre-candidate" && !before.expectsLeader) return false;
  if (now.lastIndex === 0) return false;
  if (now.leaderId === null || now.leaderId !== before.leaderId) return true;
  return now.term !== before.term || error.leaderId !== nameOf(before.leaderId);
}

/**
 * The longest pause before another attempt, if one that began at `before` has failed with `error`
 * because leadership changes hands. Null if no attempt may follow.
 */
export function handoverPause(
  host: CallHost,
  before: Route,
  error: RequestError,
  leftMs: number,
): number | null {
  const now = host.route();
  const facts = {
    isInDoubt: false,
    isIdempotent: false,
    hasTime: leftMs >= 1 && isHandover(error, before, now),
    isRemoved: now.removedAt !== null,
  };
  const { action } = afterAttempt(facts, endingOf(error));
  return action === "retry" ? Math.min(leftMs, RETRY_MS) : null;
}

/**
 * Has `call` try again if its attempt has failed with `error` because leadership changes hands. Its
 * pauses take `ms` in all. Returns false if no attempt may follow.
 */
export function retriesHandover<A, E>(
  host: CallHost,
  call: Call<A, E>,
  error: RequestError,
  ms: number,
): boolean {
  const pause = handoverPause(host, call.route, error, ms - call.waitedMs);
  if (pause !== null) call.retry(pause);
  return pause !== null;
}

/** A linearizable read. Unlike a write, it may also be repeated if its leader was lost. */
export function readAcrossHandover<S>(host: CallHost, ms: number, read: Task<S>): Task<S> {
  const policy: Policy<S> = (call) =>
    call.await(read, (result) => {
      if (!("error" in result)) return call.end(result);
      const cause = isOrphaned(result.error) ? NO_LEADER : result.error;
      if (!retriesHandover(host, call, cause, ms)) call.end(result);
    });
  return repeated(host, () => policy);
}

function isOrphaned(error: RequestError): boolean {
  return error._tag === "Refused" && error.reason === "leader-lost" && !(error instanceof Expired);
}
