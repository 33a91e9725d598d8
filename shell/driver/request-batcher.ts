/**
 * Admits client requests, and gives the core all proposals and all reads of one batch of inputs at
 * once. `maxRequests` provides backpressure.
 */
import * as Effect from "effect/Effect";
import { assert } from "../../host/assert.ts";
import type { Message, State } from "../../kernel/index.ts";
import { Expired } from "../interfaces/expired.ts";
import { makeOverloaded } from "../interfaces/overloaded.ts";
import { OutcomeUnknown, Stopped } from "../interfaces/server.ts";
import type { QuorumProbe } from "./quorum-probe.ts";
import type { RequestTimeouts } from "./request-timeouts.ts";
import { refused, type ServerRequest } from "./requests.ts";
import type { Stepper } from "./stepper.ts";

type RequestOf<S, R, K> = Extract<ServerRequest<S, R>, { kind: K }>;

export interface BatcherHost<S, R> {
  readonly maxRequests: number;
  readonly maxCommandChars: number;
  /** Of the proposals that are not admitted yet. A single one may exceed it. */
  readonly maxWaitingChars: number;
  readonly oversizeReason: (command: string) => string | null;
  readonly quorumProbe: QuorumProbe<RequestOf<S, R, "propose-configuration">>;
  readonly state: () => State;
  /** The time of the driver's `AwakeClock`. */
  readonly now: () => number;
  /** The validation error of a request, independent of the kernel; null if there is none. */
  readonly validate: (request: ServerRequest<S, R>) => string | null;
  readonly takeSnapshot: (answer: RequestOf<S, R, "take-snapshot">["answer"]) => void;
  /** Called before requests reach the log. */
  readonly beforeProposing: () => void;
  readonly beforeTransfer: () => void;
  /** How many of the proposals may be appended now. The others wait. */
  readonly admit: (proposals: readonly { readonly command: string }[]) => number;
  readonly count: (name: string, by: number) => void;
}

export class RequestBatcher<S, R> {
  readonly #host: BatcherHost<S, R>;
  readonly #stepper: Stepper<S, R>;
  /** Requests that are not answered yet, and when each was taken. */
  readonly #open = new Map<ServerRequest<S, R>, number>();
  #proposals: RequestOf<S, R, "propose">[] = [];
  readonly #reads: RequestOf<S, R, "read">[] = [];
  readonly #overloaded = makeOverloaded();

  constructor(host: BatcherHost<S, R>, stepper: Stepper<S, R>) {
    this.#host = host;
    this.#stepper = stepper;
  }

  get pending(): number {
    return this.#open.size;
  }

  take(given: ServerRequest<S, R>): void {
    const host = this.#host;
    if (this.#open.size >= host.maxRequests) {
      return given.answer(this.#overloaded(host.state().leaderId));
    }
    const request = this.#tracked(given);
    if (request.kind === "read") return void this.#reads.push(request);
    if (request.kind === "take-snapshot") return host.takeSnapshot(request.answer);
    const error = host.validate(request);
    if (error !== null) return request.answer(refused("malformed", host.state(), error));
    if (request.kind === "propose") return this.#takeProposal(request);
    // Requests reach the kernel in the order of their arrival, unless proposals must wait.
    this.propose();
    const isHeld =
      request.kind === "propose-configuration" && host.quorumProbe.holds(request, host.state());
    if (isHeld) this.#stepper.step({ kind: "heartbeat-timeout" });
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
    this.#stepper.abandon(message);
  }

  /** Ends each request that has waited too long. One that is in no log certainly has no effect. */
  expire(timeouts: RequestTimeouts): void {
    const expired = new Set<unknown>();
    const waiting = new Set<unknown>(this.#proposals);
    const { leaderId } = this.#host.state();
    let reads = 0;
    for (const [request, since] of this.#open) {
      const { kind, answer } = request;
      const expiry = timeouts.expiry(kind, since);
      if (expiry === null) continue;
      const { limit, message } = expiry;
      const reason = limit === "contact" ? "leader-lost" : "timed-out";
      expired.add(answer);
      if (kind === "read") reads++;
      if (kind === "read" || waiting.has(request))
        answer(Effect.fail(new Expired({ reason, leaderId, detail: message })));
      else answer(Effect.fail(new OutcomeUnknown({ message })));
    }
    if (expired.size === 0) return;
    this.#proposals = this.#proposals.filter(({ answer }) => !expired.has(answer));
    // The core has all reads by now, and the oldest expire first.
    this.#stepper.abandonReads(reads, "the read timed out");
    this.#host.count("requests_timed_out", expired.size);
  }

  propose(): void {
    this.#host.beforeProposing();
    while (this.#proposals.length > 0) {
      const count = this.#host.admit(this.#proposals);
      if (count === 0) return this.#refuseExcess();
      this.#append(this.#proposals.splice(0, count));
    }
  }

  /** The kernel's limit on its backlog does not see the proposals that wait here. */
  #refuseExcess(): void {
    let chars = 0;
    for (const request of this.#proposals.splice(0)) {
      const { length } = request.command;
      if (chars > 0 && chars + length > this.#host.maxWaitingChars) {
        this.#host.count("rejected_overloaded", 1);
        request.answer(this.#overloaded(this.#host.state().leaderId));
      } else {
        chars += length;
        this.#proposals.push(request);
      }
    }
  }

  get hasWaitingProposals(): boolean {
    return this.#proposals.length > 0;
  }

  #append(requests: readonly RequestOf<S, R, "propose">[]): void {
    const areOpen = requests.every((it) => this.#open.has(it));
    assert(areOpen, "a proposal that was answered enters no log");
    const proposals = requests.map((ticket) => ({ ticket, command: ticket.command }));
    this.#stepper.take({ kind: "propose", proposals });
  }

  read(): void {
    if (this.#reads.length === 0) return;
    this.#host.count("reads", this.#reads.length);
    this.#stepper.take({ kind: "read", tickets: this.#reads.splice(0) });
  }

  /** Fails all pending requests, because the server may never be able to answer them. */
  abandon(reason: string): void {
    const failure = Effect.fail(new Stopped({ message: reason }));
    for (const { answer } of this.#reads.splice(0)) answer(failure);
    for (const { answer } of this.#proposals.splice(0)) answer(failure);
    for (const { answer } of this.#host.quorumProbe.clear()) answer(failure);
    const message = `the server stopped meanwhile: ${reason}`;
    this.#stepper.abandon(message);
    this.#stepper.abandonReads(Number.POSITIVE_INFINITY, reason);
    // The core does not have these: snapshots, and the requests of an input at which it threw.
    const lost = new OutcomeUnknown({ message });
    for (const request of this.#open.keys())
      request.answer(
        Effect.fail(request.kind === "take-snapshot" ? new Stopped({ message: reason }) : lost),
      );
  }

  #submit(request: RequestOf<S, R, "propose-configuration" | "transfer-leadership">): void {
    if (request.kind === "transfer-leadership") this.#host.beforeTransfer();
    this.#stepper.take({ ...request, ticket: request });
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
