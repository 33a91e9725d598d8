/** Encodes snapshots lazily, in small chunks. */
import { constants } from "node:buffer";
import { endOfCharacter } from "../../state-machine/index.ts";
import { messageOf } from "./error-message.ts";
import { MachineFailed, Refused } from "./server.ts";

/** Characters or bytes of a chunk: about two milliseconds of work. */
export const CHUNK = 1 << 18;

/** The maximum size of a snapshot: it is read as one string, and Node limits their length. */
export const MAX_SNAPSHOT_BYTES: number = constants.MAX_STRING_LENGTH;

/** The UTF-8 of the joined `parts`. Throws at a lone surrogate, which has no encoding. */
export function* chunksOfText(parts: Iterable<string>): Generator<Uint8Array> {
  const encoder = new TextEncoder();
  const bytesOf = (piece: string): Uint8Array => {
    if (piece.isWellFormed()) return encoder.encode(piece);
    throw new Error("the snapshot has a lone surrogate: escape it, as JSON does");
  };
  let text = "";
  for (const part of parts) {
    // A promise would be stored as "[object Promise]", and the log be dropped for it.
    if (typeof part !== "string") throw new TypeError(`expected a text, got ${typeof part}`);
    text += part;
    while (text.length >= CHUNK) {
      const end = endOfCharacter(text, CHUNK);
      yield bytesOf(text.slice(0, end));
      text = text.slice(end);
    }
  }
  if (text !== "") yield bytesOf(text);
}

export function* chunksOfBytes(data: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < data.length; at += CHUNK) yield data.subarray(at, at + CHUNK);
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
      const message = `the state machine gives no snapshot: ${messageOf(error)}`;
      this.failure ??= new MachineFailed({ message });
      throw error;
    }
  }
}
