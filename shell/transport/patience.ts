/** How long a transport waits. A time that its limits do not give follows the election timeout. */
import * as Effect from "effect/Effect";
import * as Random from "effect/Random";
import type { Settings } from "./settings.ts";

/** The first new attempt finds out whether a leader has died, so it is part of each failover. */
const FIRST_BACKOFF = 1 / 40;
/** Below this, a pause of a busy peer would cost it its connections. */
const LEAST_SILENCE_MS = 1_000;
/** A peer that is too busy to answer for so many election timeouts is lost to Raft anyway. */
const SILENT_TIMEOUTS = 2;

/** Exponential backoff with jitter, after `failures` failed attempts. */
export function backoff(
  { backoffMs, maxBackoffMs }: { readonly backoffMs: number; readonly maxBackoffMs: number },
  failures: number,
): Effect.Effect<void> {
  const longest = Math.min(maxBackoffMs, backoffMs * 2 ** Math.min(failures, 30));
  return Effect.flatMap(Random.next, (jitter) => Effect.sleep(longest * (0.5 + jitter / 2)));
}

/** The backoff of the connection that carries the kernel's messages. */
export function backoffOfMessages(settings: Settings, failures: number): Effect.Effect<void> {
  const { limits, givenLimits: given, timeouts } = settings;
  const timeout = timeouts?.own ?? Number.POSITIVE_INFINITY;
  const backoffMs = given.backoffMs ?? Math.min(limits.backoffMs, FIRST_BACKOFF * timeout);
  const maxBackoffMs =
    given.maxBackoffMs ?? Math.min(limits.maxBackoffMs, Math.max(backoffMs, timeout));
  return backoff({ backoffMs, maxBackoffMs }, failures);
}

/** How long a peer on a fast link may be silent. */
export function silenceMs({ limits, givenLimits, timeouts }: Settings): number {
  if (timeouts === null) return limits.stallMs;
  return Math.max(givenLimits.stallMs ?? LEAST_SILENCE_MS, SILENT_TIMEOUTS * timeouts.own);
}
