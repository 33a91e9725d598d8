/** Makes a call: it tries servers until the outcome is certain, or until the deadline. */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Schedule from "effect/Schedule";
import type { Endpoints } from "./endpoints.ts";
import type { Failover } from "./failover.ts";
import { type Attempt, Failed, type Repeat, Unknown, verdictOf } from "./outcome.ts";
import type { Outgoing, Send } from "./send.ts";

export interface CallOptions {
  readonly send: Send;
  readonly endpoints: Endpoints;
  /** For all attempts of a call together. */
  readonly deadline: number;
  /** For one attempt. If it takes longer, another server is tried. */
  readonly attemptTimeout: number;
  readonly once?: boolean;
  /** Finds a second server for a request that is late; null if it must not go to two. */
  readonly failover: Failover | null;
}

interface Progress {
  /** An attempt may have taken effect. */
  isUnknown: boolean;
  /** A second copy of an attempt may have taken effect, whatever becomes of the first. */
  isHedged: boolean;
  isAnswered: boolean;
  /** Why the latest attempt has not succeeded; null before the first attempt. */
  latest: string | null;
  readonly untrusted: Set<string>;
  /** When the call began, in milliseconds. */
  readonly startedAt: number;
}

/** Makes `Effect.retry` try again. */
class Again {
  readonly _tag = "Again";
}

/** After these codes the client retries the same server. */
const RETRY_SAME_SERVER: ReadonlySet<string> = new Set([
  "rate-limited",
  "overloaded",
  "transferring",
]);

/** The refusals that are the result of a command or a read, so that every server gives the same. */
const ANSWERS: ReadonlySet<string> = new Set(["conflict", "not-found"]);

/** Short waits, because an election takes only a few hundred milliseconds. */
const backOff = Schedule.min([
  Schedule.exponential("10 millis"),
  Schedule.spaced("400 millis"),
]).pipe(Schedule.jittered);

/**
 * Makes a call, and returns the body of its success. Fails as `Failed` only if no attempt can have
 * taken effect, and as `Unknown` otherwise.
 */
export function call(
  options: CallOptions,
  request: Outgoing,
  repeat: Repeat,
): Effect.Effect<unknown, Failed | Unknown> {
  return Effect.flatMap(Clock.currentTimeMillis, (startedAt) => {
    const progress: Progress = {
      isUnknown: false,
      isHedged: false,
      isAnswered: false,
      latest: null,
      untrusted: new Set(),
      startedAt,
    };
    return attemptOnce(options, request, repeat, progress).pipe(
      Effect.retry({
        schedule: backOff,
        while: (error) => error._tag === "Again" && options.once !== true,
      }),
      Effect.timeoutOrElse({
        duration: options.deadline,
        orElse: () => Effect.fail(ended(progress, options)),
      }),
      // The schedule has no end of its own, so this was the only attempt.
      Effect.catchTag("Again", () => {
        const message = progress.latest ?? "no answer";
        const { isUnknown } = progress;
        return Effect.fail(
          isUnknown ? new Unknown({ message }) : new Failed({ code: "unavailable", message }),
        );
      }),
    );
  });
}

function ended(
  { isUnknown, isAnswered, latest }: Progress,
  { endpoints, deadline }: CallOptions,
): Failed | Unknown {
  const what = isAnswered ? "not done" : `no server of ${endpoints.urls.join(", ")} answered`;
  const message = `${what} within ${deadline / 1000} s${latest === null ? "" : `: ${latest}`}`;
  return isUnknown ? new Unknown({ message }) : new Failed({ code: "deadline", message });
}

/**
 * One attempt. If the server names the leader, it continues there at once, for a few hops at most.
 */
function attemptOnce(
  options: CallOptions,
  request: Outgoing,
  repeat: Repeat,
  progress: Progress,
  hops = 0,
): Effect.Effect<unknown, Failed | Unknown | Again> {
  return Effect.gen(function* () {
    const { endpoints } = options;
    const now = yield* Clock.currentTimeMillis;
    const picked = endpoints.pick(now);
    const wasUnknown = progress.isUnknown;
    // If the attempt is interrupted, its outcome is unknown.
    progress.isUnknown = wasUnknown || repeat !== "harmless";
    progress.latest = `${picked}: no answer yet`;
    // A little less than the rest, so that the server's answer arrives in time.
    const remaining = progress.startedAt + options.deadline - now;
    const wait = Math.max(1, Math.floor((0.95 * remaining) / 1000));
    const outgoing = repeat === "harmful" ? { ...request, wait } : request;
    const { url, attempt } = yield* Effect.raceFirst(
      replyOf(options, picked, outgoing),
      whenLate(options, picked, outgoing, repeat, progress),
    );
    const endedAt = yield* Clock.currentTimeMillis;
    if (attempt.kind === "answer") {
      progress.isAnswered = true;
      endpoints.answered(url);
      if (url === picked) options.failover?.answeredAfter(url, endedAt - now);
    } else endpoints.failed(url, endedAt);
    const verdict = verdictOf(attempt);
    if (verdict.kind === "success") {
      const leader = attempt.kind === "answer" ? attempt.leader : undefined;
      if (repeat !== "harmless") endpoints.leads(leader ?? url);
      return verdict.body;
    }
    progress.latest = `${url}: ${verdict.detail}`;
    if (verdict.kind === "unknown") {
      if (repeat !== "harmful") return yield* Effect.fail(new Again());
      return yield* new Unknown({ message: progress.latest });
    }
    progress.isUnknown = wasUnknown || progress.isHedged;
    if (verdict.kind === "refused") return yield* refused(progress, verdict);
    if (attempt.kind === "untrusted") progress.untrusted.add(url);
    // A later attempt finds the same certificates.
    if (endpoints.urls.every((it) => progress.untrusted.has(it))) {
      return yield* refused(progress, { code: verdict.code, detail: progress.latest });
    }
    const isElsewhere = !RETRY_SAME_SERVER.has(verdict.code) && endpoints.led(url, verdict.leader);
    if (!isElsewhere || hops >= 3) return yield* Effect.fail(new Again());
    return yield* attemptOnce(options, request, repeat, progress, hops + 1);
  });
}

interface Reply {
  readonly url: string;
  readonly attempt: Attempt;
}

function replyOf({ send }: CallOptions, url: string, request: Outgoing): Effect.Effect<Reply> {
  return Effect.map(send(url, request), (attempt) => ({ url, attempt }));
}

/**
 * What ends an attempt that `url` does not answer: its timeout, or the answer of a substitute. The
 * first request stays open meanwhile, so a wrong suspicion fails no call.
 */
function whenLate(
  options: CallOptions,
  url: string,
  request: Outgoing,
  repeat: Repeat,
  progress: Progress,
): Effect.Effect<Reply> {
  const { failover } = options;
  // A request that must not be sent twice gains nothing from an early end.
  const timeout = repeat === "harmful" ? options.deadline : options.attemptTimeout;
  const timedOut: Reply = { url, attempt: { kind: "broken", detail: "no answer in time" } };
  const timeOutIn = (ms: number): Effect.Effect<Reply> => Effect.as(Effect.sleep(ms), timedOut);
  const patience = failover?.patienceWith(url) ?? timeout;
  if (failover === null || patience >= timeout) return timeOutIn(timeout);
  const hedge = function* (): Effect.fn.Return<Reply> {
    for (;;) {
      const substitute = yield* failover.substituteFor(url);
      const wasHedged = progress.isHedged;
      progress.isHedged = repeat !== "harmless";
      const reply = yield* replyOf(options, substitute, request);
      const verdict = verdictOf(reply.attempt);
      if (verdict.kind === "success") return reply;
      if (verdict.kind === "refused" && ANSWERS.has(verdict.code)) return reply;
      if (verdict.kind !== "unknown") progress.isHedged = wasHedged;
      if (verdict.kind !== "again") return yield* Effect.never;
      yield* Effect.sleep(patience);
    }
  };
  return Effect.flatMap(Effect.sleep(patience), () =>
    Effect.raceFirst(Effect.gen(hedge), timeOutIn(timeout - patience)),
  );
}

/**
 * This attempt was refused, so it had no effect. An earlier attempt may have had one, unless this
 * is the command's own response, which its session has stored.
 */
function refused(
  progress: Progress,
  { code, detail }: { readonly code: string; readonly detail: string },
): Effect.Effect<never, Failed | Unknown> {
  if (code === "conflict") progress.isUnknown = false;
  if (!progress.isUnknown) return Effect.fail(new Failed({ code, message: detail }));
  return Effect.fail(
    new Unknown({ message: `${code}: ${detail}, after an attempt without answer` }),
  );
}
