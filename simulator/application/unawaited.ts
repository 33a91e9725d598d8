/** `assert(connect().has(id))` lacks an `await`, and passes because a promise is truthy. */
import type { Finding } from "../agreement.ts";

export class Unawaited {
  /** The calls that were answered with false, and whose promise nobody has used so far. */
  readonly #ignored = new Set<{ readonly text: string }>();

  /** Null unless a false has got lost. A call whose answer matters to nobody seldom has that. */
  get finding(): Finding | null {
    const [call] = this.#ignored;
    if (call === undefined) return null;
    const what = `nobody awaits the call ${call.text}, whose answer is false`;
    return { rule: "Your Test", what, details: ["A promise is always truthy: add `await`"] };
  }

  /** Returns the function to call with the answer. */
  watch(promise: Promise<unknown>, text: string): (answer: unknown) => void {
    const call = { text };
    let isUsed = false;
    // Both `await` and `then` read this.
    Object.defineProperty(promise, "constructor", {
      get: (): unknown => {
        isUsed = true;
        this.#ignored.delete(call);
        return Promise;
      },
    });
    return (answer) => {
      if (answer === false && !isUsed) this.#ignored.add(call);
    };
  }
}
