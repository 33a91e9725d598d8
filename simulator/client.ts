/**
 * A correct client: it opens a session, sends one command at a time, and retries until a server
 * answers. The session makes the command take effect once (thesis §6.3).
 */
import type { ServerId } from "../kernel/index.ts";
import type { RequestError } from "../shell/base/errors.ts";
import type { Result } from "../shell/base/task.ts";
import type { ServerRequest } from "../shell/calls/requests.ts";
import {
  openSession,
  type SessionResponse,
  type Sessions,
  sessionCommand,
} from "../state-machine/index.ts";
import type { DraftOperation } from "./plan.ts";

/** A command or a read, as its client saw it. */
export interface Operation {
  readonly client: string;
  /** Null for a read. */
  readonly command: string | null;
  /** The log entry of this operation. */
  readonly entry: string | null;
  readonly invoked: number;
  /** The response to a command, or the snapshot of the state that was read. */
  answer: { readonly at: number; readonly text: string } | null;
  /** The client got `MachineFailed`, and gave up. Another copy of its request may yet succeed. */
  hasFailed?: boolean;
}

type SessionRequest<S> = ServerRequest<Sessions<S>, SessionResponse<string>>;

/** The clock, the network and the history, as a client sees them. */
export interface ClientEnvironment<S> {
  readonly now: () => number;
  /** The pause after a refusal, in milliseconds. */
  readonly retryDelay: number;
  /** How much longer than usual a client waits for an answer. */
  readonly patience?: () => number;
  readonly servers: readonly ServerId[];
  readonly after: (milliseconds: number, act: () => void) => void;
  /** Calls `act` when a message arrives, which it may never do. */
  readonly transmit: (act: () => void) => void;
  /** Returns a request to a server. Returns false if it is down. */
  readonly ask: (server: ServerId, request: SessionRequest<S>) => boolean;
  readonly textOf: (server: ServerId, state: Sessions<S>) => string;
  /** Records the invocation of an operation. */
  readonly begins: (operation: Operation) => void;
  readonly answered: (operation: Operation) => void;
  readonly retries: () => void;
}

/** How long a client waits for an answer before it asks another server, in milliseconds. */
const TIMEOUT_MS = 200;

type Outcome =
  | { readonly value: Sessions<unknown> | SessionResponse<string> }
  | { readonly error: RequestError };

export class Client<S> {
  readonly #name: string;
  readonly #environment: ClientEnvironment<S>;
  readonly #pending: DraftOperation[];
  #session = 0;
  #sequence = 0;
  /** The server to ask, as a position. */
  #server: number;
  /** Numbers the attempts, to recognise late answers. */
  #attempt = 0;
  /** The pending operation; null while the client opens its session or is idle. */
  #operation: Operation | null = null;

  constructor(
    name: string,
    server: number,
    operations: readonly DraftOperation[],
    environment: ClientEnvironment<S>,
  ) {
    this.#name = name;
    this.#server = server;
    this.#pending = [...operations];
    this.#environment = environment;
    if (operations.length > 0) this.#send();
  }

  get isDone(): boolean {
    return this.#pending.length === 0 && this.#operation === null;
  }

  #next(): void {
    const planned = this.#pending[0];
    this.#operation = null;
    if (planned === undefined) return;
    const wait = planned.at - this.#environment.now();
    if (wait > 0) return this.#environment.after(wait, () => this.#next());
    this.#pending.shift();
    const command = planned.commandNow?.() ?? planned.command;
    const entry =
      command === null ? null : sessionCommand(this.#session, ++this.#sequence, command);
    // Any server answers reads, and one that is cut off must not answer from memory.
    if (entry === null) this.#server = planned.at;
    const invoked = this.#environment.now();
    this.#operation = { client: this.#name, command, entry, invoked, answer: null };
    this.#environment.begins(this.#operation);
    this.#send();
  }

  #send(): void {
    const attempt = ++this.#attempt;
    const { servers, transmit, after, ask, textOf, patience } = this.#environment;
    const server = servers[this.#server % servers.length] as ServerId;
    const operation = this.#operation;
    const take = (result: Result<unknown>): void => {
      // The state is read now, not when the answer arrives.
      const isRead = "value" in result && operation?.command === null;
      const text = isRead ? textOf(server, result.value as Sessions<S>) : "";
      transmit(() => this.#receive(attempt, operation, result as Outcome, text));
    };
    transmit(() => {
      const request =
        operation?.entry === null
          ? ({ kind: "read", answer: take } as const)
          : ({ kind: "propose", command: operation?.entry ?? openSession, answer: take } as const);
      if (!ask(server, request))
        transmit(() => this.#retry(attempt, this.#server + 1, this.#environment.retryDelay));
    });
    after(TIMEOUT_MS + (patience?.() ?? 0), () => this.#retry(attempt, this.#server + 1, 0));
  }

  #retry(attempt: number, server: number, pause: number): void {
    if (attempt !== this.#attempt) return;
    this.#server = server;
    const next = ++this.#attempt;
    this.#environment.after(pause, () => {
      if (next !== this.#attempt) return;
      this.#environment.retries();
      this.#send();
    });
  }

  #receive(attempt: number, operation: Operation | null, outcome: Outcome, text: string): void {
    // An answer to an earlier request for the same operation is as good.
    if (operation !== this.#operation || operation?.answer) return;
    if ("error" in outcome) {
      const { error } = outcome;
      if (error._tag === "MachineFailed" && operation !== null) {
        operation.hasFailed = true;
        return this.#finish(operation);
      }
      const leader =
        "leaderId" in error ? this.#environment.servers.indexOf(error.leaderId ?? "") : -1;
      return this.#retry(
        attempt,
        leader === -1 ? this.#server + 1 : leader,
        this.#environment.retryDelay,
      );
    }
    if (operation === null) {
      const response = outcome.value as SessionResponse<string>;
      if (response.kind !== "opened" || this.#session > 0) return;
      this.#session = response.client;
    } else if (operation.command === null) {
      operation.answer = { at: this.#environment.now(), text };
    } else {
      const response = outcome.value as SessionResponse<string>;
      const describe = response.kind === "answered" ? response.response : textOfRefusal(response);
      operation.answer = { at: this.#environment.now(), text: describe };
    }
    this.#finish(operation);
  }

  #finish(operation: Operation | null): void {
    this.#attempt++;
    if (operation !== null) this.#environment.answered(operation);
    this.#next();
  }
}

function textOfRefusal(response: SessionResponse<string>): string {
  return response.kind === "refused" ? `refused: ${response.detail}` : response.kind;
}
