/** What threads send each other. */
import type { MessagePort, TransferListItem } from "node:worker_threads";
import type { Findings } from "../loop.ts";
import type { News, PlanData } from "./facts.ts";

/** What passes between every two threads at the end of a turn. */
export interface Exchange {
  readonly kind: "exchange";
  /** Keys that the receiver owns. */
  readonly keys: Int32Array<ArrayBuffer>;
  /** Whether the keys that the receiver sent a turn before are new. */
  readonly answers: Uint8Array<ArrayBuffer>;
}

/** A portion for the next turn, from the first thread. */
export interface Batch {
  readonly kind: "portion";
  readonly pieces: readonly Int32Array<ArrayBuffer>[];
}

/** News from the first thread. Each builds on those before, so they are read in their order. */
export interface TableDelta extends News {
  readonly kind: "news";
}

/** What a turn gave, to the first thread. */
export interface Result extends Findings {
  readonly kind: "result";
  /** Bytes that the set of visited states needs before the next turns. */
  readonly bytesToGrow: number;
}

/** A question to the first thread: what comes of these changes? Before, change. */
export interface Question {
  readonly kind: "question";
  readonly asked: readonly number[];
}

/** The news up to here answer the question. */
export interface Reply {
  readonly kind: "reply";
}

/** What a thread begins with. */
export interface Start {
  readonly plan: PlanData;
  readonly index: number;
  readonly threads: number;
}

/** The search begins. */
export interface Ports {
  readonly kind: "ports";
  /** To the other threads, by index; null for the first, and for the receiver itself. */
  readonly ports: readonly (MessagePort | null)[];
  /** About how many states the receiver knows soon. */
  readonly states: number;
}

/** Keys of the receiver that were found before, or of the sender. */
export interface Known {
  readonly kind: "known";
  readonly keys: Int32Array<ArrayBuffer>;
}

/** Asks a thread for its next block of keys. The last one is empty. */
export interface Tell {
  readonly kind: "tell";
}

/** The search is over. */
export interface End {
  readonly kind: "end";
}

type Parcel =
  | Exchange
  | Batch
  | TableDelta
  | Result
  | Question
  | Reply
  | Ports
  | Known
  | Tell
  | End;
/** What a parcel may be. */
export type Kind = Parcel["kind"];
/** A parcel of one of these kinds. */
export type Of<K extends Kind> = Extract<Parcel, { kind: K }>;

/** A port or a worker. */
interface Port {
  postMessage(message: unknown, transfer?: readonly TransferListItem[]): void;
  on(event: "message", listener: (parcel: Parcel) => void): unknown;
}

/** Between two threads: parcels of one kind come in the order in which they were sent. */
export class Channel {
  private readonly port: Port;
  private readonly parcels: Parcel[] = [];
  /** Those who wait for a parcel: each looks whether it is theirs. */
  private waiting: (() => void)[] = [];
  private error: Error | null = null;

  constructor(port: Port) {
    this.port = port;
    port.on("message", (parcel) => {
      this.parcels.push(parcel);
      this.wake();
    });
  }

  send(parcel: Parcel, transfer: readonly TransferListItem[] = []): void {
    this.port.postMessage(parcel, transfer);
  }

  private wake(): void {
    for (const resolve of this.waiting.splice(0)) resolve();
  }

  /** Nothing will come any more. */
  fail(error: Error): void {
    this.error ??= error;
    this.wake();
  }

  /** The next parcel of one of these kinds. */
  async next<K extends Kind>(...kinds: readonly K[]): Promise<Of<K>> {
    for (;;) {
      const at = this.parcels.findIndex(({ kind }) => (kinds as readonly Kind[]).includes(kind));
      if (at !== -1) return this.parcels.splice(at, 1)[0] as Of<K>;
      if (this.error !== null) throw this.error;
      await new Promise<void>((resolve) => {
        this.waiting.push(resolve);
      });
    }
  }
}
