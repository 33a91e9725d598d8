/** Ends the wait for a machine that never answers, and names the call. */
import type { StoredMachine } from "../../state-machine/index.ts";

export class Deadline {
  readonly #milliseconds: number;
  #missed: Error | null = null;

  constructor(milliseconds: number) {
    this.#milliseconds = milliseconds;
  }

  /** Throws if a call has hung, also if its error was caught. */
  assertKept(): void {
    if (this.#missed !== null) throw this.#missed;
  }

  async within<A>(name: string, answer: A | Promise<A>): Promise<A> {
    const late = Promise.withResolvers<never>();
    const expire = (): void => {
      const what = `\`${name}\` has not ended after ${this.#milliseconds} ms`;
      this.#missed ??= new Error(`${what}: if it is only slow, raise the option \`callTimeout\``);
      late.reject(this.#missed);
    };
    const timer = setTimeout(expire, this.#missed === null ? this.#milliseconds : 0);
    try {
      return await Promise.race([answer, late.promise]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** The calls of `machine` that a replica awaits after `open`. */
  callsOf(machine: StoredMachine<unknown, unknown>): Partial<StoredMachine<unknown, unknown>> {
    return {
      install: (bytes) => this.within("install", machine.install(bytes)),
      sync: () => this.within("sync", machine.sync?.()),
      capture: () => ({
        [Symbol.asyncIterator]: () => {
          const chunks = machine.capture()[Symbol.asyncIterator]();
          return {
            next: () => this.within("capture", chunks.next()),
            return: async () => {
              await this.within("capture", chunks.return?.());
              return { done: true, value: undefined };
            },
          };
        },
      }),
    };
  }
}
