/**
 * Writes that begin in one turn of the event loop share a request. This happens below retries and
 * sessions: each write gets the attempt that it would have had alone.
 */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { operations } from "../api/operations.ts";
import { type Attempt, verdictOf } from "./outcome.ts";
import type { Outgoing, Progress, Send } from "./send.ts";

/** Fewer than a server takes, so that it works on one batch while the next is on its way. */
const MAX_COMMANDS = 64;
/** Even if JSON escapes each of these characters, a batch stays below the default body limit. */
const MAX_CHARS = 1 << 17;
/** So long a server that has refused a batch gets single writes. Its limit may change. */
const PAUSE_MS = 60_000;

interface Write {
  readonly request: Outgoing;
  readonly onProgress: ((progress: Progress) => void) | undefined;
  readonly resume: (attempt: Effect.Effect<Attempt>) => void;
}

interface Batch {
  readonly url: string;
  /** The writes for which somebody still waits. */
  readonly writes: Set<Write>;
  chars: number;
  /** Ends its request; null until that is sent. */
  cancel: (() => void) | null;
}

/** The size of a command; Infinity if it must go alone, because it might fail a whole batch. */
function charsOf({ command }: Outgoing): number {
  if (command === undefined) return Infinity;
  let chars = 0;
  for (const value of Object.values(command)) {
    if (typeof value === "string") chars += value.length;
    else if (typeof value !== "number" && value !== null && value !== undefined) return Infinity;
  }
  return chars;
}

function requestOf(writes: readonly Write[]): Outgoing {
  const { method, path } = operations.keys.batch;
  const commands = writes.map(({ request: { command, idempotencyKey } }) => {
    return { ...command, idempotencyKey };
  });
  const wait = Math.max(...writes.map(({ request }) => request.wait ?? 0));
  return { method, path, body: { commands }, ...(wait > 0 && { wait }) };
}

/** The part of a batch's attempt that concerns the command `at` of `count`. */
function partOf(attempt: Attempt, at: number, count: number): Attempt {
  if (attempt.kind !== "answer" || attempt.status >= 300) return attempt;
  const { results } = Object(attempt.body);
  const body = Array.isArray(results) && results.length === count ? Object(results[at]) : {};
  if (Number.isInteger(body.status)) return { ...attempt, status: body.status, body };
  return { kind: "broken", detail: "the answer to a batch lacks the result of this write" };
}

/** The same as `send`, with fewer requests. */
export function inBatches(send: Send): Send {
  /** The batch that is being filled, by server. */
  const filling = new Map<string, Batch>();
  const pausedUntil = new Map<string, number>();

  function withRoom(url: string, chars: number): Batch {
    const open = filling.get(url);
    if (open !== undefined && open.chars + chars <= MAX_CHARS) return open;
    if (open !== undefined) flush(open);
    const batch: Batch = { url, writes: new Set(), chars: 0, cancel: null };
    filling.set(url, batch);
    setImmediate(() => flush(batch));
    return batch;
  }

  function flush(batch: Batch): void {
    const { url } = batch;
    if (filling.get(url) !== batch) return;
    filling.delete(url);
    const writes = [...batch.writes];
    if (writes.length <= 1) return sendAlone(url, writes);
    const onExit = (exit: Exit.Exit<Attempt>): void => {
      if (Exit.isSuccess(exit)) answer(url, writes, exit.value);
      else for (const { resume } of writes) resume(exit);
    };
    const onProgress = (progress: Progress): void => {
      for (const write of writes) write.onProgress?.(progress);
    };
    batch.cancel = Effect.runCallback(send(url, requestOf(writes), onProgress), { onExit });
  }

  function answer(url: string, writes: readonly Write[], attempt: Attempt): void {
    const { kind } = verdictOf(attempt);
    // A smaller body limit, or a proxy that knows only other routes.
    const status = attempt.kind === "answer" ? attempt.status : 0;
    if (kind !== "again" && status >= 400 && status < 500) {
      pausedUntil.set(url, performance.now() + PAUSE_MS);
    }
    // Only a server's own refusal shows that nothing has happened.
    if (kind === "refused") return sendAlone(url, writes);
    for (const [at, { resume }] of writes.entries()) {
      resume(Effect.succeed(partOf(attempt, at, writes.length)));
    }
  }

  /** A call that was interrupted ignores this, so its write is not sent. */
  function sendAlone(url: string, writes: readonly Write[]): void {
    for (const { request, onProgress, resume } of writes) resume(send(url, request, onProgress));
  }

  return (url, request, onProgress) => {
    const chars = charsOf(request);
    const isPaused = performance.now() < (pausedUntil.get(url) ?? 0);
    if (isPaused || chars > MAX_CHARS / 2) return send(url, request, onProgress);
    return Effect.callback((resume) => {
      const [batch, write] = [withRoom(url, chars), { request, onProgress, resume }];
      batch.writes.add(write);
      batch.chars += chars;
      if (batch.writes.size === MAX_COMMANDS) flush(batch);
      return Effect.sync(() => {
        batch.writes.delete(write);
        if (batch.writes.size === 0) batch.cancel?.();
      });
    });
  };
}
