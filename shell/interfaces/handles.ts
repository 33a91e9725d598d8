/**
 * The services of a server. A program gets `Storage` and `Transport` from quorate, and passes them
 * on without looking inside. It cannot bring its own, because the server's protections need both:
 * an identity on the disk, and a network that shows it to the peers.
 */
import * as Context from "effect/Context";
import type * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import type { ServerId } from "../../kernel/index.ts";
import type { Clock } from "../base/clock.ts";
import type { StorageError, TransportError } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import type { StepJournal } from "./journal.ts";
import type { Link, Receiver } from "./link.ts";
import type { Store } from "./store.ts";

/** What decides whether a server may start without data. */
export interface Start {
  readonly create: boolean;
  /** As in `LinkSource`. */
  readonly hasAnyPort: boolean;
  readonly log: LogFunction;
}

/** A store that is not open yet. */
export interface StoreSource {
  /** Null for a store in memory, which any server may use. */
  readonly owner: { readonly cluster: string; readonly server: ServerId } | null;
  /** Fails if another server uses the store. It changes no file. */
  readonly check: Effect.Effect<void, StorageError>;
  readonly open: (start: Start) => Effect.Effect<Store, StorageError, Scope.Scope>;
}

export interface StartableLink extends Link {
  /**
   * Listens, and keeps connections to the peers, until the scope closes. Called once. Fails if it
   * cannot listen.
   */
  readonly start: (receiver: Receiver) => Effect.Effect<void, TransportError, Scope.Scope>;
}

/** A link that is not started yet. */
export interface LinkSource {
  readonly server: ServerId;
  /** Null for a link within one process. */
  readonly cluster: string | null;
  /** It listens on port 0, so no peer can be given its address. */
  readonly hasAnyPort: boolean;
  /** Fails if the link could not listen. It leaves nothing behind. */
  readonly check: Effect.Effect<void, TransportError>;
  readonly link: StartableLink;
  /** The time of the servers that this link connects. */
  readonly clock: Clock;
}

/** Hides `T` from a program. A copy or a wrapper of a handle is no handle. */
export class Handle<T> {
  readonly #source: T;

  constructor(source: T) {
    this.#source = source;
  }

  /** What `handle` stands for; null if a program has made it. */
  static sourceOf<T>(handle: Handle<T>): T | null {
    return #source in Object(handle) ? handle.#source : null;
  }
}

/** What survives a crash: `sqliteStorage`, or `memoryStorage` in a test. */
export class Storage extends Context.Service<Storage, Handle<StoreSource>>()(
  "quorate/shell/driver/services/Storage",
) {}

/** How servers reach each other: `tcpTransport`, or that of a `LocalNetwork` in a test. */
export class Transport extends Context.Service<Transport, Handle<LinkSource>>()(
  "quorate/shell/driver/services/Transport",
) {}

/** Records what the kernel does, for an audit: `fileJournal`, or a journal of your own. */
export class Journal extends Context.Service<Journal, StepJournal>()(
  "quorate/shell/driver/services/Journal",
) {}
