/**
 * Takes the requests of clients, and gives them to the kernel: all proposals of one batch of inputs
 * as one event, and all reads that wait as one read.
 */
import * as Effect from "effect/Effect";
import {
  type Event,
  type Effect as KernelEffect,
  lastIndex,
  type Message,
  type State,
} from "../../kernel/index.ts";
import { type Answer, type Ask, type Requests, refused } from "./requests.ts";
import type { RollCall } from "./roll-call.ts";
import { OutcomeUnknown, Stopped } from "./server.ts";

type AskOf<S, R, K> = Extract<Ask<S, R>, { kind: K }>;

/** What an intake needs of its driver. */
export interface IntakeHost<S, R> {
  readonly maxRequests: number;
  readonly maxCommandChars: number;
  /** A unique name of this run of the server. The names of reads begin with it. */
  readonly run: string;
  readonly rollCall: RollCall<AskOf<S, R, "propose-configuration">>;
  readonly state: () => State;
  /** Steps the kernel. If it rejects `ask`, the driver answers that in its turn. */
  readonly step: (event: Event, ask?: Ask<S, R>) => readonly KernelEffect[];
  /** What is wrong with a request, whatever the kernel says; null if nothing is. */
  readonly fault: (ask: Ask<S, R>) => string | null;
  readonly takeSnapshot: (answer: AskOf<S, R, "take-snapshot">["answer"]) => void;
  /** Called before requests reach the log. */
  readonly beforeProposing: () => void;
  readonly count: (name: string, by: number) => void;
}

/** The requests of one server, from their arrival until the kernel has them. */
export class Intake<S, R> {
  readonly #host: IntakeHost<S, R>;
  readonly #requests: Requests<S, R>;
  /** Requests that are not answered yet. */
  readonly #open = new Set<Ask<S, R>>();
  #proposals: AskOf<S, R, "propose">[] = [];
  #reads: Answer<S>[] = [];
  #readCount = 0;

  constructor(host: IntakeHost<S, R>, requests: Requests<S, R>) {
    this.#host = host;
    this.#requests = requests;
  }

  get pending(): number {
    return this.#open.size;
  }

  take(asked: Ask<S, R>): void {
    const host = this.#host;
    if (this.#open.size >= host.maxRequests) {
      return asked.answer(refused("overloaded", host.state()));
    }
    const ask = this.#noted(asked);
    if (ask.kind === "read") return void this.#reads.push(ask.answer);
    if (ask.kind === "take-snapshot") return host.takeSnapshot(ask.answer);
    const fault = host.fault(ask);
    if (fault !== null) return ask.answer(refused("malformed", host.state(), fault));
    if (ask.kind === "propose") {
      if (ask.command.length <= host.maxCommandChars) return void this.#proposals.push(ask);
      host.count("rejected_too-large", 1);
      return ask.answer(refused("too-large", host.state()));
    }
    // Requests reach the kernel in the order of their arrival.
    this.propose();
    const isHeld = ask.kind === "propose-configuration" && host.rollCall.holds(ask, host.state());
    if (isHeld) host.step({ kind: "heartbeat-timeout" });
    else this.#give(ask);
  }

  /** Notes a peer's message for the changes of members that wait. */
  heard(message: Message): void {
    this.#host.rollCall.heard(message, this.#host.state().currentTerm);
  }

  /** Gives the kernel the changes of members whose servers have answered, or refuses them. */
  change(): void {
    const { rollCall, state } = this.#host;
    for (const { change, silent } of rollCall.take(state())) {
      if (silent.length === 0) this.#give(change);
      else change.answer(refused("silent", state(), silent.join(", ")));
    }
  }

  /** Answers the requests whose outcome this server will not learn. */
  giveUp(message: string): void {
    const failure = Effect.fail(new OutcomeUnknown({ message }));
    for (const { answer } of this.#host.rollCall.clear()) answer(failure);
    this.#requests.abandon(message);
  }

  /** Gives the kernel the proposals that wait. */
  propose(): void {
    const [host, proposals] = [this.#host, this.#proposals];
    this.#proposals = [];
    host.beforeProposing();
    if (proposals.length > 1 && host.state().role.kind === "leader") {
      const commands = proposals.map(({ command }) => command);
      if (!isRejected(host.step({ kind: "propose-batch", commands }), "propose-batch")) {
        const { log, currentTerm } = host.state();
        let index = lastIndex(log) - proposals.length;
        for (const { answer } of proposals) this.#requests.proposed(++index, currentTerm, answer);
        return;
      }
    }
    // One command for which there is no room must not take the others with it.
    for (const ask of proposals) this.#give(ask);
  }

  /**
   * Asks the kernel once for all reads that wait, unless it is busy with the last one. So however
   * many clients read, the kernel and its peers handle one name at a time.
   */
  read(): boolean {
    if (this.#reads.length === 0 || this.#requests.isReading) return false;
    const read = `${this.#host.run}.${++this.#readCount}`;
    this.#requests.reading(read, this.#reads);
    this.#host.count("reads", this.#reads.length);
    this.#reads = [];
    this.#host.step({ kind: "read", read });
    return true;
  }

  /** Answers all requests, because nobody knows when this server could. */
  abandon(reason: string): void {
    const failure = Effect.fail(new Stopped({ message: reason }));
    for (const answer of this.#reads.splice(0)) answer(failure);
    for (const { answer } of this.#proposals.splice(0)) answer(failure);
    for (const { answer } of this.#host.rollCall.clear()) answer(failure);
    this.#requests.stop(reason);
    // These were handled, but their answers still waited for a write.
    const lost = new OutcomeUnknown({ message: `the server stopped meanwhile: ${reason}` });
    for (const ask of this.#open)
      ask.answer(
        Effect.fail(ask.kind === "take-snapshot" ? new Stopped({ message: reason }) : lost),
      );
  }

  #give(ask: AskOf<S, R, "propose" | "propose-configuration" | "transfer-leadership">): void {
    const { answer, ...event } = ask;
    if (isRejected(this.#host.step(event, ask), ask.kind)) return;
    const { log, currentTerm: term } = this.#host.state();
    const index = lastIndex(log);
    if (ask.kind === "propose") this.#requests.proposed(index, term, ask.answer);
    else if (ask.kind === "propose-configuration") this.#requests.changing(index, term, ask.answer);
    else this.#requests.transferring(ask.to, term, ask.answer);
  }

  /** The same request, which counts as open until it is answered. */
  #noted<A extends Ask<S, R>>(ask: A): A {
    const noted: A = {
      ...ask,
      answer: (outcome: Parameters<A["answer"]>[0]) => {
        if (this.#open.delete(noted)) (ask.answer as (it: unknown) => void)(outcome);
      },
    };
    this.#open.add(noted);
    return noted;
  }
}

/** Whether the kernel has rejected a request of this kind. */
export function isRejected(effects: readonly KernelEffect[], request: Event["kind"]): boolean {
  return effects.some((it) => it.kind === "reject" && it.request === request);
}
