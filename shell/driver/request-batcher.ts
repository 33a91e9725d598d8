/**
 * Batches client requests for the kernel: all proposals of one batch of inputs become one event,
 * and all waiting reads share one ReadIndex round. `maxRequests` provides backpressure.
 */
import * as Effect from "effect/Effect";
import {
  type Event,
  type Effect as KernelEffect,
  lastIndex,
  type Message,
  type State,
} from "../../kernel/index.ts";
import { OutcomeUnknown, Stopped } from "../interfaces/server.ts";
import type { QuorumProbe } from "./quorum-probe.ts";
import type { RequestTimeouts } from "./request-timeouts.ts";
import { type Answer, type Requests, refused, type ServerRequest } from "./requests.ts";

type RequestOf<S, R, K> = Extract<ServerRequest<S, R>, { kind: K }>;

export interface BatcherHost<S, R> {
  readonly maxRequests: number;
  readonly maxCommandChars: number;
  readonly oversizeReason: (command: string) => string | null;
  /** A unique name of this run of the server. The names of reads begin with it. */
  readonly run: string;
  readonly quorumProbe: QuorumProbe<RequestOf<S, R, "propose-configuration">>;
  readonly state: () => State;
  /** The time of the driver's `AwakeClock`. */
  readonly now: () => number;
  /** Steps the kernel. If it rejects `request`, the driver answers in effect order. */
  readonly step: (event: Event, request?: ServerRequest<S, R>) => readonly KernelEffect[];
  /** The validation error of a request, independent of the kernel; null if there is none. */
  readonly validate: (request: ServerRequest<S, R>) => string | null;
  readonly takeSnapshot: (answer: RequestOf<S, R, "take-snapshot">["answer"]) => void;
  /** Called before requests reach the log. */
  readonly beforeProposing: () => void;
  /** How many of the proposals may be appended now. The others wait. */
  readonly admit: (proposals: readonly { readonly command: string }[]) => number;
  readonly count: (name: string, by: number) => void;
}

export class RequestBatcher<S, R> {
  readonly #host: BatcherHost<S, R>;
  readonly #requests: Requests<S, R>;
  /** Requests that are not answered yet, and when each was taken. */
  readonly #open = new Map<ServerRequest<S, R>, number>();
  #proposals: RequestOf<S, R, "propose">[] = [];
  #reads: Answer<S>[] = [];
  #readCount = 0;

  constructor(host: BatcherHost<S, R>, requests: Requests<S, R>) {
    this.#host = host;
    this.#requests = requests;
  }

  get pending(): number {
    return this.#open.size;
  }

  take(given: ServerRequest<S, R>): void {
    const host = this.#host;
    if (this.#open.size >= host.maxRequests) {
      return given.answer(refused("overloaded", host.state()));
    }
    const request = this.#tracked(given);
    if (request.kind === "read") return void this.#reads.push(request.answer);
    if (request.kind === "take-snapshot") return host.takeSnapshot(request.answer);
    const error = host.validate(request);
    if (error !== null) return request.answer(refused("malformed", host.state(), error));
    if (request.kind === "propose") return this.#takeProposal(request);
    // Requests reach the kernel in the order of their arrival, unless proposals must wait.
    this.propose();
    const isHeld =
      request.kind === "propose-configuration" && host.quorumProbe.holds(request, host.state());
    if (isHeld) host.step({ kind: "heartbeat-timeout" });
    else this.#submit(request);
  }

  #takeProposal(request: RequestOf<S, R, "propose">): void {
    const [host, { command }] = [this.#host, request];
    const isLong = command.length > host.maxCommandChars;
    const oversize = isLong ? null : host.oversizeReason(command);
    if (!isLong && oversize === null) return void this.#proposals.push(request);
    host.count("rejected_too-large", 1);
    request.answer(refused("too-large", host.state(), oversize ?? undefined));
  }

  heard(message: Message): void {
    this.#host.quorumProbe.heard(message, this.#host.state().currentTerm);
  }

  /**
   * Proposes the membership changes whose probe has succeeded, and refuses those that timed out.
   */
  change(): void {
    const { quorumProbe, state } = this.#host;
    for (const { change, silent } of quorumProbe.take(state())) {
      if (silent.length === 0) this.#submit(change);
      else change.answer(refused("silent", state(), silent.join(", ")));
    }
  }

  /** Answers the requests whose outcome this server will not learn. */
  giveUp(message: string): void {
    const failure = Effect.fail(new OutcomeUnknown({ message }));
    for (const { answer } of this.#host.quorumProbe.clear()) answer(failure);
    this.#requests.abandon(message);
  }

  /** Ends each request that has waited too long. One that is in no log certainly has no effect. */
  expire(timeouts: RequestTimeouts): void {
    const expired = new Set<unknown>();
    const waiting = new Set<unknown>(this.#proposals);
    for (const [request, since] of this.#open) {
      const { kind, answer } = request;
      const expiry = timeouts.expiry(kind, since);
      if (expiry === null) continue;
      const { limit, message } = expiry;
      const reason = limit === "contact" ? "leader-lost" : "timed-out";
      expired.add(answer);
      if (kind === "read" || waiting.has(request))
        answer(refused(reason, this.#host.state(), message));
      else answer(Effect.fail(new OutcomeUnknown({ message })));
    }
    if (expired.size === 0) return;
    this.#reads = this.#reads.filter((answer) => !expired.has(answer));
    this.#proposals = this.#proposals.filter(({ answer }) => !expired.has(answer));
    this.#requests.forgetReads(expired);
    this.#host.count("requests_timed_out", expired.size);
  }

  propose(): void {
    this.#host.beforeProposing();
    while (this.#proposals.length > 0) {
      const count = this.#host.admit(this.#proposals);
      if (count === 0) return;
      this.#append(this.#proposals.splice(0, count));
    }
  }

  get hasWaitingProposals(): boolean {
    return this.#proposals.length > 0;
  }

  #append(proposals: readonly RequestOf<S, R, "propose">[]): void {
    const host = this.#host;
    if (proposals.length > 1 && host.state().role.kind === "leader") {
      const commands = proposals.map(({ command }) => command);
      if (!isRejected(host.step({ kind: "propose-batch", commands }), "propose-batch")) {
        const { log, currentTerm } = host.state();
        let index = lastIndex(log) - proposals.length;
        for (const { answer } of proposals) this.#requests.proposed(++index, currentTerm, answer);
        return;
      }
    }
    // One by one, so that a command that does not fit fails alone.
    for (const request of proposals) this.#submit(request);
  }

  /** Starts one ReadIndex round for all waiting reads, unless a round is in progress. */
  read(): boolean {
    if (this.#reads.length === 0 || this.#requests.isReading) return false;
    const read = `${this.#host.run}.${++this.#readCount}`;
    this.#requests.reading(read, this.#reads);
    this.#host.count("reads", this.#reads.length);
    this.#reads = [];
    this.#host.step({ kind: "read", read });
    return true;
  }

  /** Fails all pending requests, because the server may never be able to answer them. */
  abandon(reason: string): void {
    const failure = Effect.fail(new Stopped({ message: reason }));
    for (const answer of this.#reads.splice(0)) answer(failure);
    for (const { answer } of this.#proposals.splice(0)) answer(failure);
    for (const { answer } of this.#host.quorumProbe.clear()) answer(failure);
    this.#requests.stop(reason);
    // These were handled, but their answers still waited for a write.
    const lost = new OutcomeUnknown({ message: `the server stopped meanwhile: ${reason}` });
    for (const request of this.#open.keys())
      request.answer(
        Effect.fail(request.kind === "take-snapshot" ? new Stopped({ message: reason }) : lost),
      );
  }

  #submit(
    request: RequestOf<S, R, "propose" | "propose-configuration" | "transfer-leadership">,
  ): void {
    const { answer, ...event } = request;
    if (isRejected(this.#host.step(event, request), request.kind)) return;
    const { log, currentTerm: term } = this.#host.state();
    const index = lastIndex(log);
    if (request.kind === "propose") this.#requests.proposed(index, term, request.answer);
    else if (request.kind === "propose-configuration")
      this.#requests.changing(index, term, request.answer);
    else this.#requests.transferring(request.to, term, request.answer);
  }

  /** Wraps `request` so that it counts as pending until it is answered. */
  #tracked<A extends ServerRequest<S, R>>(request: A): A {
    const tracked: A = {
      ...request,
      answer: (outcome: Parameters<A["answer"]>[0]) => {
        if (this.#open.delete(tracked)) (request.answer as (it: unknown) => void)(outcome);
      },
    };
    this.#open.set(tracked, this.#host.now());
    return tracked;
  }
}

export function isRejected(effects: readonly KernelEffect[], request: Event["kind"]): boolean {
  return effects.some((it) => it.kind === "reject" && it.request === request);
}
