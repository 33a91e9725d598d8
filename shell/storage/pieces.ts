/**
 * Files are read and written in large chunks, because each call waits for a busy event loop. But
 * their bytes travel in small pieces: V8 lets 64 MB of dead buffers pile up, and only small ones
 * fit into the gaps that commands have left in the process's memory.
 */

export const CHUNK: number = 1 << 20;
const PIECE = 1 << 16;

/** Copies, so `chunk` can be used again. */
export function* piecesOf(chunk: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < chunk.length; at += PIECE) {
    yield Buffer.from(chunk.subarray(at, at + PIECE));
  }
}

/** Joins small pieces. Each chunk is valid only until the next is asked for. */
export async function* gathered(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const chunk = Buffer.allocUnsafeSlow(CHUNK);
  let held = 0;
  for await (const piece of pieces) {
    const isSmall = piece.length <= PIECE;
    if (isSmall) {
      chunk.set(piece, held);
      held += piece.length;
      if (held + PIECE <= CHUNK) continue;
    }
    if (held > 0) yield chunk.subarray(0, held);
    held = 0;
    if (!isSmall) yield piece;
  }
  if (held > 0) yield chunk.subarray(0, held);
}
