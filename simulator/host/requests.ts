/** The requests that one run of a host has not ended yet. */
import { isPromise } from "./process.ts";

export class OpenRequests {
  readonly #open = new Set<{ readonly name: string }>();

  get oldest(): string | undefined {
    return this.#open.values().next().value?.name;
  }

  /**
   * `call` makes the request, and gets a function that ends it. A host that need not reply can
   * only be seen to end a request if it returns a promise.
   */
  make(name: string, mustReply: boolean, call: (end: () => void) => unknown): void {
    const request = { name };
    const end = (): void => void this.#open.delete(request);
    let result: unknown;
    this.#open.add(request);
    try {
      result = call(end);
    } catch (error) {
      end();
      throw error;
    }
    if (!isPromise(result)) return mustReply ? undefined : end();
    // An `async` method refuses by rejecting. A ReferenceError or TypeError is a mistake.
    result.then(mustReply ? undefined : end, (error) => {
      end();
      if (error instanceof ReferenceError || error instanceof TypeError) throw error;
    });
  }
}
