/** The bytes of a snapshot as a stream, so that it need not fit in memory. */

import { constants } from "node:buffer";
import { endOfCharacter } from "../../state-machine/index.ts";
import { messageOf } from "./error-message.ts";
import { MachineFailed, Refused } from "./errors.ts";

/** A stored snapshot, which may be read several times. */
export interface SnapshotSource {
  readonly bytes: number;
  /** From byte `from` on. A read from 0 throws before its last chunk if the bytes are damaged. */
  readonly read: (from: number) => AsyncIterable<Uint8Array>;
}

/** Lets other work happen between its chunks. */
export function sourceOfBytes(data: Uint8Array): SnapshotSource {
  return {
    bytes: data.length,
    async *read(from) {
      for (let at = from; at < data.length; at += CHUNK) {
        await new Promise((resolve) => setImmediate(resolve));
        yield data.subarray(at, at + CHUNK);
      }
    },
  };
}

export async function collected(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const all: Uint8Array[] = [];
  // Copies, because the maker of the chunks may use its buffer again.
  for await (const chunk of chunks) all.push(Buffer.from(chunk));
  return Buffer.concat(all);
}

/** `chunks`, but it throws as soon as `signal` aborts, even while it waits for a chunk. */
export async function* untilAborted(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  let fail: (reason: unknown) => void = () => {};
  const onAbort = (): void => fail(signal.reason);
  signal.addEventListener("abort", onAbort);
  try {
    for (;;) {
      signal.throwIfAborted();
      const next = await new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
        fail = reject;
        iterator.next().then(resolve, reject);
      });
      if (next.done) return;
      yield next.value;
    }
  } finally {
    signal.removeEventListener("abort", onAbort);
    iterator.return?.().catch(() => {});
  }
}

/** Characters or bytes of a chunk: about two milliseconds of work. */
export const CHUNK = 1 << 18;

/**
 * Whether a chunk of `chars` characters ends early, at `part`. The default snapshot yields an empty
 * part after work that has given little text, so that such work causes no long pause.
 */
export function endsChunk(part: string, chars: number): boolean {
  return part === "" && chars >= CHUNK / 32;
}

/** The maximum size of a snapshot: it is read as one string, and Node limits their length. */
export const MAX_SNAPSHOT_BYTES: number = constants.MAX_STRING_LENGTH;

export function noSnapshotText(error: unknown): string {
  return `the state machine gives no snapshot: ${messageOf(error)}`;
}

/** Throws at a lone surrogate, which has no encoding in UTF-8. */
export function assertWellFormed(text: string): void {
  if (!text.isWellFormed())
    throw new Error("the snapshot has a lone surrogate: escape it, as JSON does");
}

/** The UTF-8 of the joined `parts`. Throws at a lone surrogate. */
export function* chunksOfText(parts: Iterable<string>): Generator<Uint8Array> {
  const encoder = new TextEncoder();
  const bytesOf = (piece: string): Uint8Array => {
    assertWellFormed(piece);
    return encoder.encode(piece);
  };
  let text = "";
  for (const part of parts) {
    // A promise would be stored as "[object Promise]", and the log be dropped for it.
    if (typeof part !== "string") throw new TypeError(`expected a text, got ${typeof part}`);
    text += part;
    while (text.length >= CHUNK || endsChunk(part, text.length)) {
      const end = endOfCharacter(text, Math.min(CHUNK, text.length));
      yield bytesOf(text.slice(0, end));
      text = text.slice(end);
    }
  }
  if (text !== "") yield bytesOf(text);
}

export function* chunksOfBytes(data: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < data.length; at += CHUNK) yield data.subarray(at, at + CHUNK);
}

/** Tells the maker of `parts` that nobody will read the rest. */
export function dropParts(parts: Iterable<string>): void {
  parts[Symbol.iterator]().return?.();
}

/** Encodes a machine's snapshot, and records why it cannot be stored. */
export class SnapshotEncoder {
  readonly #parts: Iterable<string>;
  readonly #preamble: Uint8Array;
  bytes = 0;
  failure: Refused | MachineFailed | null = null;

  constructor(parts: Iterable<string>, preamble: Uint8Array) {
    this.#preamble = preamble;
    this.#parts = parts;
  }

  /** Its bytes. Throws if there are none, or too many to be read again. */
  *chunks(): Generator<Uint8Array> {
    this.bytes += this.#preamble.length;
    if (this.bytes > 0) yield this.#preamble;
    try {
      for (const chunk of chunksOfText(this.#parts)) {
        this.bytes += chunk.length;
        if (this.bytes > MAX_SNAPSHOT_BYTES) {
          const detail = `the snapshot is too large: the limit is ${MAX_SNAPSHOT_BYTES} bytes`;
          this.failure = new Refused({ reason: "too-large", leaderId: null, detail });
          throw this.failure;
        }
        yield chunk;
      }
    } catch (error) {
      this.failure ??= new MachineFailed({ message: noSnapshotText(error) });
      throw error;
    }
  }
}
