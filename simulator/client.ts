/**
 * A client as it should be: it opens a session, sends one command at a time, and sends it again
 * until a server answers. Thanks to the session, the command counts once (thesis §6.3).
 */
import * as Effect from "effect/Effect";
import type { ServerId } from "../kernel/index.ts";
import type { Ask } from "../shell/driver/requests.ts";
import type { RequestError } from "../shell/driver/server.ts";
import {
  openSession,
  type SessionResponse,
  type Sessions,
  sessionCommand,
} from "../state-machine/index.ts";
import type { ClientOperation } from "./plan.ts";

/** A command or a read, as its client saw it. */
export interface Operation {
  readonly client: string;
  /** Null for a read. */
  readonly command: string | null;
  /** What is in the log for it. */
  readonly entry: string | null;
  readonly invoked: number;
  /** The response to a command, or the snapshot of the state that was read. */
  answer: { readonly at: number; readonly text: string } | null;
}

type SessionAsk<S> = Ask<Sessions<S>, SessionResponse<string>>;

/** What is between the clients and the servers. */
export interface Surroundings<S> {
  readonly now: () => number;
  readonly servers: readonly ServerId[];
  readonly after: (milliseconds: number, act: () => void) => void;
  /** Lets `act` happen when a message has arrived. It may be lost. */
  readonly travel: (act: () => void) => void;
  /** Gives a request to a server. Returns false if it is down. */
  readonly ask: (server: ServerId, ask: SessionAsk<S>) => boolean;
  /** The text of a state that was read. */
  readonly textOf: (state: Sessions<S>) => string;
  /** Takes note of an operation that begins. */
  readonly begins: (operation: Operation) => void;
  readonly answered: (operation: Operation) => void;
  readonly retries: () => void;
}

/** How long a client waits for an answer before it asks another server, in milliseconds. */
const PATIENCE = 200;
/** How long it waits after a refusal. */
const PAUSE = 25;

type Outcome =
  | { readonly value: Sessions<unknown> | SessionResponse<string> }
  | { readonly error: RequestError };

export class Client<S> {
  readonly #name: string;
  readonly #around: Surroundings<S>;
  readonly #orders: ClientOperation[];
  #session = 0;
  #sequence = 0;
  /** The server to ask, as a position. */
  #server: number;
  /** Counts the requests, to know an answer that comes too late. */
  #attempt = 0;
  /** What it waits for; null when it opens its session or has nothing to do. */
  #operation: Operation | null = null;

  constructor(
    name: string,
    server: number,
    orders: readonly ClientOperation[],
    around: Surroundings<S>,
  ) {
    this.#name = name;
    this.#server = server;
    this.#orders = [...orders];
    this.#around = around;
    if (orders.length > 0) this.#send();
  }

  get isDone(): boolean {
    return this.#orders.length === 0 && this.#operation === null;
  }

  #next(): void {
    const order = this.#orders[0];
    this.#operation = null;
    if (order === undefined) return;
    const wait = order.at - this.#around.now();
    if (wait > 0) return this.#around.after(wait, () => this.#next());
    this.#orders.shift();
    const { command } = order;
    const entry =
      command === null ? null : sessionCommand(this.#session, ++this.#sequence, command);
    // Any server answers reads, and one that is cut off must not answer from memory.
    if (entry === null) this.#server = order.at;
    const invoked = this.#around.now();
    this.#operation = { client: this.#name, command, entry, invoked, answer: null };
    this.#around.begins(this.#operation);
    this.#send();
  }

  #send(): void {
    const attempt = ++this.#attempt;
    const { servers, travel, after, ask, textOf } = this.#around;
    const server = servers[this.#server % servers.length] as ServerId;
    const operation = this.#operation;
    const take = (outcome: Effect.Effect<unknown, RequestError>): void => {
      const result = Effect.runSync(
        Effect.match(outcome, {
          onSuccess: (value) => ({ value }) as Outcome,
          onFailure: (error): Outcome => ({ error }),
        }),
      );
      // The state is read now, not when the answer arrives.
      const isRead = "value" in result && operation?.command === null;
      const text = isRead ? textOf(result.value as Sessions<S>) : "";
      travel(() => this.#receive(attempt, operation, result, text));
    };
    travel(() => {
      const request =
        operation?.entry === null
          ? ({ kind: "read", answer: take } as const)
          : ({ kind: "propose", command: operation?.entry ?? openSession, answer: take } as const);
      if (!ask(server, request)) travel(() => this.#retry(attempt, this.#server + 1, PAUSE));
    });
    after(PATIENCE, () => this.#retry(attempt, this.#server + 1, 0));
  }

  #retry(attempt: number, server: number, pause: number): void {
    if (attempt !== this.#attempt) return;
    this.#server = server;
    const next = ++this.#attempt;
    this.#around.after(pause, () => {
      if (next !== this.#attempt) return;
      this.#around.retries();
      this.#send();
    });
  }

  #receive(attempt: number, operation: Operation | null, outcome: Outcome, text: string): void {
    // An answer to an earlier request for the same operation is as good.
    if (operation !== this.#operation || operation?.answer) return;
    if ("error" in outcome) {
      const { error } = outcome;
      const leader = "leaderId" in error ? this.#around.servers.indexOf(error.leaderId ?? "") : -1;
      return this.#retry(attempt, leader === -1 ? this.#server + 1 : leader, PAUSE);
    }
    if (operation === null) {
      const response = outcome.value as SessionResponse<string>;
      if (response.kind !== "opened" || this.#session > 0) return;
      this.#session = response.client;
    } else if (operation.command === null) {
      operation.answer = { at: this.#around.now(), text };
    } else {
      const response = outcome.value as SessionResponse<string>;
      const said = response.kind === "answered" ? response.response : textOfRefusal(response);
      operation.answer = { at: this.#around.now(), text: said };
    }
    this.#attempt++;
    if (operation !== null) this.#around.answered(operation);
    this.#next();
  }
}

function textOfRefusal(response: SessionResponse<string>): string {
  return response.kind === "refused" ? `refused: ${response.detail}` : response.kind;
}
