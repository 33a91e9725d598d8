/** One server of the world: a kernel with its disk, and what can happen to it. Plain data. */
import type {
  Durable,
  Event,
  PersistEffect,
  SendEffect,
  ServerId,
  State,
} from "../../../kernel/index.ts";
import type { HostRecord } from "../../../spec/index.ts";

/**
 * A running server. `host` is what the world knows of it without asking the kernel. `stream` is
 * empty or starts with the write in progress.
 */
export interface Up {
  readonly kind: "up";
  readonly id: ServerId;
  readonly state: State;
  readonly host: HostRecord;
  readonly durable: Durable;
  readonly stream: readonly (PersistEffect | SendEffect)[];
  /** It was started by `restart-other`. */
  readonly hasOtherSettings?: true;
}

/** A crashed server. */
export interface Down {
  readonly kind: "down";
  readonly id: ServerId;
  readonly durable: Durable;
}

export type Process = Up | Down;

/** What can happen to one server. */
export type ServerEvent =
  | Exclude<Event, { kind: "persisted" }>
  /** The write in progress completes. */
  | { readonly kind: "flush" }
  | { readonly kind: "crash" }
  | { readonly kind: "restart" }
  /** A restart with `otherSettings`. */
  | { readonly kind: "restart-other" };
