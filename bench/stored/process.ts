/** The parent's end of `server.ts`. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Calls, Place } from "./server.ts";

interface Answer {
  readonly call: number;
  readonly value?: unknown;
  readonly error?: string;
}

export class StoredServer {
  readonly place: Place;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #calls = 0;
  /** Resolves when the server has opened its machine. */
  readonly started: Promise<unknown>;

  constructor(place: Place) {
    this.place = place;
    this.#child = fork(join(import.meta.dirname, "server.ts"), [JSON.stringify(place)], {
      execArgv: [],
    });
    this.started = this.#answerTo(0);
    this.#child.on("message", ({ call, value, error }: Answer) => {
      const waiting = this.#waiting.get(call);
      this.#waiting.delete(call);
      if (error === undefined) waiting?.resolve(value);
      else waiting?.reject(new Error(`${place.id}: ${error}`));
    });
    this.#child.on("exit", () => {
      for (const { reject } of this.#waiting.values()) reject(new Error(`${place.id} has ended`));
    });
  }

  async call<K extends keyof Calls>(
    name: K,
    ...given: Parameters<Calls[K]>
  ): Promise<Awaited<ReturnType<Calls[K]>>> {
    await this.started;
    this.#child.send([++this.#calls, name, ...given]);
    return (await this.#answerTo(this.#calls)) as Awaited<ReturnType<Calls[K]>>;
  }

  async kill(): Promise<void> {
    this.started.catch(() => {});
    if (this.#child.kill("SIGKILL")) await once(this.#child, "exit");
  }

  #answerTo(call: number): Promise<unknown> {
    const waiting = Promise.withResolvers<unknown>();
    this.#waiting.set(call, waiting);
    return waiting.promise;
  }
}
