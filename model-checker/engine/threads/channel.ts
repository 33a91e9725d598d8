/** The messages between the threads of a parallel search. */
import type { MessagePort, Transferable } from "node:worker_threads";
import type { Findings } from "../loop.ts";
import type { AuxiliaryDelta, PlanData } from "./table-replica.ts";

/** Sent from every thread to every other at the end of a round. */
export interface KeyExchange {
  readonly kind: "exchange";
  /** Keys that the receiver owns. */
  readonly keys: Int32Array<ArrayBuffer>;
  /** Whether the keys that the receiver sent in the previous round are new. */
  readonly answers: Uint8Array<ArrayBuffer>;
}

/** From the coordinator: states to expand in the next round. */
export interface Batch {
  readonly kind: "batch";
  readonly pieces: readonly Int32Array<ArrayBuffer>[];
}

/** From the coordinator: new table rows. Deltas must be applied in order. */
export interface TableDelta extends AuxiliaryDelta {
  readonly kind: "delta";
}

/** To the coordinator: the findings of a round. */
export interface Result extends Findings {
  readonly kind: "result";
  /** Bytes that the set of visited states needs before the next rounds. */
  readonly bytesToGrow: number;
}

/** To the coordinator: pairs of auxiliary state and change whose result the worker lacks. */
export interface TableRequest {
  readonly kind: "table-request";
  readonly missing: readonly number[];
}

/** The deltas before this message answer the request. */
export interface TableReply {
  readonly kind: "table-reply";
}

/** The `workerData` of a worker thread. */
export interface Start {
  readonly plan: PlanData;
  readonly index: number;
  readonly threads: number;
}

/** The search begins. */
export interface Ports {
  readonly kind: "ports";
  /** To the other threads, by index; null for the coordinator, and for the receiver itself. */
  readonly ports: readonly (MessagePort | null)[];
  /** The expected size of the receiver's visited set. */
  readonly states: number;
}

/** A block of visited keys: for a worker at the start, or from it for a checkpoint. */
export interface VisitedKeys {
  readonly kind: "visited-keys";
  readonly keys: Int32Array<ArrayBuffer>;
}

/** Asks a thread for its next block of keys. The last one is empty. */
export interface KeysRequest {
  readonly kind: "keys-request";
}

/** The search is over. */
export interface End {
  readonly kind: "end";
}

type ThreadMessage =
  | KeyExchange
  | Batch
  | TableDelta
  | Result
  | TableRequest
  | TableReply
  | Ports
  | VisitedKeys
  | KeysRequest
  | End;
export type Kind = ThreadMessage["kind"];
/** A message of one of these kinds. */
export type Of<K extends Kind> = Extract<ThreadMessage, { kind: K }>;

/** A port or a worker. */
interface Port {
  postMessage(message: unknown, transfer?: readonly Transferable[]): void;
  on(event: "message", listener: (message: ThreadMessage) => void): unknown;
}

/** Between two threads: messages of one kind arrive in the order in which they were sent. */
export class Channel {
  private readonly port: Port;
  private readonly inbox: ThreadMessage[] = [];
  /** Pending calls of `next`. Each checks whether a new message is of its kinds. */
  private waiting: (() => void)[] = [];
  private error: Error | null = null;

  constructor(port: Port) {
    this.port = port;
    port.on("message", (message) => {
      this.inbox.push(message);
      this.wake();
    });
  }

  send(message: ThreadMessage, transfer: readonly Transferable[] = []): void {
    this.port.postMessage(message, transfer);
  }

  private wake(): void {
    for (const resolve of this.waiting.splice(0)) resolve();
  }

  /** Makes pending and later calls of `next` throw, once no message is left for them. */
  fail(error: Error): void {
    this.error ??= error;
    this.wake();
  }

  /** The next message of one of these kinds. */
  async next<K extends Kind>(...kinds: readonly K[]): Promise<Of<K>> {
    for (;;) {
      const at = this.inbox.findIndex(({ kind }) => (kinds as readonly Kind[]).includes(kind));
      if (at !== -1) return this.inbox.splice(at, 1)[0] as Of<K>;
      if (this.error !== null) throw this.error;
      await new Promise<void>((resolve) => {
        this.waiting.push(resolve);
      });
    }
  }
}
