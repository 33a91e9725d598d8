/**
 * The UTF-8 of the latest long commands. A server divides the same entries into other blocks for
 * each follower and for its disk, and each new buffer brings V8's next full collection nearer.
 * No buffer is ever written to again, so a socket may read it for as long as it likes.
 */
import type { LogIndex } from "../../kernel/index.ts";

export interface LongCommand {
  readonly index: LogIndex;
  readonly command: string;
  readonly bytes: Buffer;
}

const MAX_HELD_BYTES = 1 << 22;

/** The oldest first. `held` is its share of the memory that its bytes keep alive. */
const recent = new Map<LogIndex, LongCommand & { readonly held: number }>();
let heldBytes = 0;

export function remember(long: LongCommand, held: number): void {
  forget(long.index);
  recent.set(long.index, { ...long, held });
  heldBytes += held;
  for (const oldest of recent.keys()) {
    if (heldBytes <= MAX_HELD_BYTES) return;
    forget(oldest);
  }
}

function forget(index: LogIndex): void {
  heldBytes -= recent.get(index)?.held ?? 0;
  recent.delete(index);
}

/** Nobody may change the result. */
export function bytesOfLong(index: LogIndex, command: string): Buffer {
  const known = recent.get(index);
  if (known?.command === command) return known.bytes;
  const bytes = Buffer.from(command);
  remember({ index, command, bytes }, bytes.length);
  return bytes;
}
