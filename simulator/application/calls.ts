/** Calls from one simulated process to another: to a server's handlers, or to another system. */

import { OutcomeUnknown, Stopped } from "../../shell/base/errors.ts";
import { copyOfResponse } from "../../shell/machine/apply-entry.ts";
import { isMistake } from "../mistakes.ts";
import { breakable, isFailure, type Outcome } from "./answers.ts";
import type { SimulatedNetwork } from "./network.ts";
import type { Recorder } from "./recorder.ts";
import { ANSWER, type Context, contexts, type Process } from "./scheduler.ts";
import { rejectQuietly } from "./thrown.ts";
import { Unawaited } from "./unawaited.ts";

/** The connection to a server that is paused breaks within so many milliseconds. */
const PATIENCE = 1500;

/** The name of the process that runs the test's own code. */
export const TEST = "the test";

/** A process that takes calls. */
export interface Callee {
  readonly process: Process;
  /** For each caller that waits for an answer, the function that breaks its connection. */
  readonly connections: Set<() => void>;
  /** Aborts when it crashes. */
  readonly crashed?: AbortSignal;
  /** Whether it runs the release that a deployment replaces, whose work proves nothing. */
  readonly isOld?: boolean;
}

export interface Call {
  /** Such as `order('tea')`. */
  readonly text: string;
  /** The server that is called; null for an external system, whose connections never break. */
  readonly server: string | null;
  /** Null while it is down. */
  readonly callee: () => Callee | null;
  readonly handle: () => unknown;
}

export function currentContext(): Context {
  const context = contexts.getStore();
  if (context !== undefined) return context;
  throw new Error("this call of a simulated cluster comes from code outside of its run");
}

/** Calls `work`, and then `done`, also if it throws. */
export function whenSettled(work: () => unknown, done: (outcome: Outcome) => void): void {
  new Promise((resolve) => resolve(work())).then(
    (value) => done({ value }),
    (error: unknown) => done({ error }),
  );
}

export class Calls {
  /** The names of the processes that have called an external system. */
  readonly externalCallers: Set<string> = new Set();
  /** What external systems have thrown. */
  readonly externalErrors: WeakSet<object> = new WeakSet();
  readonly unawaited: Unawaited = new Unawaited();
  /** The handlers that run, each by its process. Their callers may have stopped waiting. */
  readonly #handlers = new Set<{ readonly process: Process }>();
  readonly #network: SimulatedNetwork;
  readonly #recorder: Recorder;

  constructor(network: SimulatedNetwork, recorder: Recorder) {
    this.#network = network;
    this.#recorder = recorder;
  }

  get isHandlerRunning(): boolean {
    return [...this.#handlers].some(({ process }) => process.isAlive);
  }

  /** The promise never settles if the caller has crashed by then. */
  make(call: Call): Promise<unknown> {
    const { process: caller, chance } = currentContext();
    if (!caller.isAlive || !caller.scheduler.mayBegin()) return new Promise(() => {});
    const [network, recorder] = [this.#network, this.#recorder];
    const { scheduler } = caller;
    const { server } = call;
    const line = { text: `${caller.name} calls ${call.text}${server ? ` at ${server}` : ""}` };
    const loses = (part: "request" | "answer"): boolean =>
      server !== null && network.loses(part, chance);
    if (server === null) this.externalCallers.add(caller.name);
    const wait = { due: scheduler.now };
    caller.waits.add(wait);
    let reached: Callee | null = null;
    const promise = new Promise((resolve, reject) => {
      const reply = (outcome: Outcome, note = (): string => ""): void => {
        const text = recorder.textOf(outcome);
        if ("value" in outcome) onAnswer?.(outcome.value);
        caller.waits.delete(wait);
        recorder.open.delete(line);
        recorder.trace(() => `${line.text} -> ${text()}${note()}`);
        if (server !== null && !reached?.isOld)
          recorder.answered("calls", isFailure(outcome), text);
        caller.after(network.latency(chance), ANSWER, () =>
          "value" in outcome ? resolve(outcome.value) : rejectQuietly(reject, outcome.error),
        );
      };
      const breakOff = (note: () => string): void => {
        const message = `the connection to ${server} broke`;
        reply({ error: new OutcomeUnknown({ message }) }, note);
      };
      const answer = (outcome: Outcome): void => {
        if (!loses("answer")) {
          if ("error" in outcome) return reply(outcome);
          return reply({ value: breakable(copyOfResponse(outcome.value), reached?.crashed) });
        }
        recorder.reach("a client loses the answer to a call");
        const lost = recorder.textOf(outcome);
        breakOff(() => ` (the lost answer: ${lost()})`);
      };
      const arrive = (): void => {
        const callee = call.callee();
        reached = callee;
        if (callee === null) return reply({ error: new Stopped({ message: `${server} is down` }) });
        if (loses("request")) return breakOff(() => " (the request was lost)");
        const onBreak = (): void => {
          const note = callee.process.isAlive ? "" : " (it has crashed)";
          breakOff(() => note);
        };
        this.#serve(callee, call, answer, onBreak);
        // Otherwise all clients would soon wait at a paused server, and none would replace it.
        scheduler.after(chance.below(PATIENCE), () => {
          if (callee.process.isPaused && callee.connections.delete(onBreak)) onBreak();
        });
      };
      const send = (): void => {
        recorder.open.add(line);
        scheduler.after(network.latency(chance), arrive);
      };
      if (server !== null) return caller.whenRunning(send);
      const [external = ""] = call.text.split("(");
      caller.after(0, { text: `it calls ${call.text}`, external }, send);
    });
    // A server or a client may well send something, and not care for the answer.
    const onAnswer = caller.name === TEST ? this.unawaited.watch(promise, call.text) : null;
    return promise;
  }

  #serve(
    { process, connections }: Callee,
    { handle, server }: Call,
    answer: (outcome: Outcome) => void,
    onBreak: () => void,
  ): void {
    const handler = { process };
    if (server !== null) this.#handlers.add(handler);
    connections.add(onBreak);
    const done = (outcome: Outcome): void => {
      this.#handlers.delete(handler);
      if ("error" in outcome && server === null) this.externalErrors.add(Object(outcome.error));
      if ("error" in outcome && process.isAlive && isMistake(outcome.error))
        this.#recorder.threw(outcome.error, `a handler of ${server ?? process.name} throws`);
      process.whenRunning(() => {
        if (connections.delete(onBreak)) answer(outcome);
      });
    };
    process.whenRunning(() => process.handle(() => whenSettled(handle, done)));
  }
}
