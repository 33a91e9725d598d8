/** The bytes of a snapshot as a stream, so that it need not fit in memory. */
import { setImmediate } from "node:timers/promises";
import { CHUNK } from "./snapshot-chunks.ts";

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
        await setImmediate();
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
