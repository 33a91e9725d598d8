/** Hashes the text of a state in slices, so that the event loop is not blocked. */
import { createHash } from "node:crypto";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { CHUNK, MAX_SNAPSHOT_BYTES } from "../interfaces/snapshot-chunks.ts";
import type { Digested } from "./digests.ts";

export interface DigesterOptions<S> {
  readonly textOf: (state: S) => Iterable<string>;
  readonly initial: S;
  readonly log: LogFunction;
  readonly isCancelled: () => boolean;
}

export class Digester<S> {
  readonly #options: DigesterOptions<S>;
  /** The digest of the first slice of the initial state's text. It must never change. */
  #baseline: string | null | undefined;
  #hasWarned = false;

  constructor(options: DigesterOptions<S>) {
    this.#options = options;
  }

  /** Called when there are peers, ahead of the first digest. */
  prepare(): void {
    if (this.#baseline === undefined) this.#baseline = this.#initialDigest();
  }

  /** Hashes the first slice at once, and each other one in a later turn of the event loop. */
  digest(state: S, done: (result: Omit<Digested, "index">) => void): void {
    this.prepare();
    const text = new TextHash(() => this.#options.textOf(state));
    const slice = (): void => {
      if (this.#options.isCancelled()) return;
      let [digest, isUnstable] = [null as string | null, false];
      try {
        if (!text.takeSlice()) return void setImmediate(slice);
        isUnstable = this.#initialDigest() !== this.#baseline;
        if (isUnstable) {
          throw new Error(
            "one state gives different texts, as with a timestamp or a mutated state",
          );
        }
        digest = text.digest();
      } catch (error) {
        this.#warn(messageOf(error));
      }
      done({ digest, chars: text.chars, isUnstable });
    };
    slice();
  }

  #initialDigest(): string | null {
    const { textOf, initial } = this.#options;
    try {
      const text = new TextHash(() => textOf(initial));
      text.takeSlice();
      return text.digest();
    } catch {
      return null;
    }
  }

  #warn(why: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const text = `cannot compare its state with other servers: ${why}; see the option \`digest\``;
    this.#options.log("error", "digest", text);
  }
}

class TextHash {
  readonly #hash = createHash("sha256");
  readonly #text: () => Iterable<string>;
  #parts: Iterator<string> | undefined;
  chars = 0;

  constructor(text: () => Iterable<string>) {
    this.#text = text;
  }

  /** Returns whether that was the last slice. Throws if the parts are no text, or have no end. */
  takeSlice(): boolean {
    this.#parts ??= this.#text()[Symbol.iterator]();
    for (const end = this.chars + CHUNK; this.chars < end; ) {
      const { value, done } = this.#parts.next();
      if (done) return true;
      if (typeof value !== "string") {
        throw new TypeError(
          `expected a text, got ${silenceIfPromise(value) ? "a promise" : typeof value}`,
        );
      }
      // By code units, because a part may end within a surrogate pair.
      this.#hash.update(value, "utf16le");
      this.chars += Math.max(1, value.length);
    }
    if (this.chars > MAX_SNAPSHOT_BYTES) throw new RangeError("the text is too long");
    return false;
  }

  digest(): string {
    return this.#hash.digest("base64url").slice(0, 22);
  }
}
