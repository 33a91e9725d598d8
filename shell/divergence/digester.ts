/** Hashes the text of a state in slices, so that the server goes on meanwhile. */
import { createHash } from "node:crypto";
import { isLeftPromise } from "../../state-machine/left-promise.ts";
import type { Tell } from "../driver/log.ts";
import { CHUNK } from "../driver/snapshot-chunks.ts";
import { saidBy } from "../driver/thrown.ts";
import type { Digested } from "./digests.ts";

/** What a digester needs. */
export interface DigesterOptions<S> {
  readonly textOf: (state: S) => Iterable<string>;
  readonly initial: S;
  readonly tell: Tell;
  readonly isCancelled: () => boolean;
}

/** Makes the digests of one server. */
export class Digester<S> {
  readonly #options: DigesterOptions<S>;
  /** The text of the initial state at the start. It must never change. */
  readonly #baseline: string | null;
  #hasWarned = false;

  constructor(options: DigesterOptions<S>) {
    this.#options = options;
    this.#baseline = this.#initialText();
  }

  /** Hashes the first slice at once, and each other one in a later turn of the event loop. */
  digest(state: S, done: (result: Omit<Digested, "index">) => void): void {
    const hash = createHash("sha256");
    let parts: Iterator<string> | undefined;
    let chars = 0;
    const isComplete = (): boolean => {
      parts ??= this.#options.textOf(state)[Symbol.iterator]();
      for (const end = chars + CHUNK; chars < end; ) {
        const { value, done: isLast } = parts.next();
        if (isLast) return true;
        // By code units, because a part may end within a surrogate pair.
        hash.update(textIn(value), "utf16le");
        chars += value.length;
      }
      return false;
    };
    const slice = (): void => {
      if (this.#options.isCancelled()) return;
      let digest: string | null = null;
      try {
        if (!isComplete()) return void setImmediate(slice);
        if (this.#initialText() !== this.#baseline) {
          throw new Error(
            "one state gives different texts, as with a timestamp or a mutated state",
          );
        }
        digest = hash.digest("base64url").slice(0, 22);
      } catch (error) {
        this.#warn(saidBy(error));
      }
      done({ digest, chars });
    };
    slice();
  }

  #initialText(): string | null {
    const { textOf, initial } = this.#options;
    try {
      return Array.from(textOf(initial), textIn).join("");
    } catch {
      return null;
    }
  }

  #warn(why: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const text = `cannot compare its state with other servers: ${why}; see the option \`digest\``;
    this.#options.tell("error", "digest", text);
  }
}

function textIn(part: unknown): string {
  if (typeof part === "string") return part;
  throw new TypeError(`expected a text, got ${isLeftPromise(part) ? "a promise" : typeof part}`);
}
