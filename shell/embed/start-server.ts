/** Starts a server in a program: with promises, or as a layer of Effect. */

import type * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import * as Stream from "effect/Stream";
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import { textMachineOf } from "../../state-machine/command-codec.ts";
import { assertNoEffect3 } from "../../state-machine/effect-3.ts";
import type {
  BytesMachine,
  Json,
  StateMachine,
  StoredBytesMachine,
  StoredMachine,
  StoredTypedMachine,
  TypedMachineOptions,
} from "../../state-machine/index.ts";
import type { AppliedEvent, SubscribeOptions } from "../interfaces/applied-event.ts";
import { type Internals, internals } from "../interfaces/internals.ts";
import type { Logger } from "../interfaces/log.ts";
import type { Counters, MembersWanted, Server, Status, Stopped } from "../interfaces/server.ts";
import {
  Storage,
  type StorageError,
  Transport,
  type TransportError,
} from "../interfaces/services.ts";
import { withProperties } from "../interfaces/with-properties.ts";
import { makeServer, type ServerOptions, type WithStoredMachine } from "../runtime/make-server.ts";
import { type CallOptions, proposer, runChange, runQuery } from "./abort.ts";
import { type AsyncEvents, eagerIterable } from "./async-iterable.ts";
import { startEncoding } from "./encoded-commands.ts";
import { checkSimple, generalOptions, type SimpleOptions, type StartOptions } from "./options.ts";
import { ready } from "./ready.ts";
import { stepDown } from "./step-down.ts";
import { warnOfUnknownOptions } from "./unknown-options.ts";
import { type LeaderWork, withLeadership } from "./while-leader.ts";

/** A method that takes `CallOptions` last. The first form keeps `commands.map(propose)` valid. */
export interface Abortable<Arguments extends readonly unknown[], A> {
  (...given: Arguments): Promise<A>;
  (...given: [...Arguments, options?: CallOptions]): Promise<A>;
}

/**
 * A running server. Its promises reject with `NotLeader`, `Refused` or `Stopped` if nothing
 * happened, and with `OutcomeUnknown` if the request may have taken effect or still may. It takes
 * commands of type `C`, and its subscribers get them as `A`.
 */
export interface PromiseServer<S, R, C = string, A = C extends string ? string : unknown> {
  readonly id: ServerId;
  /**
   * Resolves when this server knows a leader and has applied all that was committed before. Rejects
   * with `Stopped` if the server stops before that. After five seconds, it warns for whom it waits.
   */
  readonly ready: Abortable<[], void>;
  /** Returns the machine's response once the command is committed and applied. */
  readonly propose: Abortable<[command: C], R>;
  /** The machine's state. It includes every command that was answered before this call (§6.4). */
  readonly read: Abortable<[], S>;
  /** The machine's state on this server, which may be old. */
  readonly stale: () => S;
  /**
   * The commands that this server applies from now on, in the order of the log. They end after
   * `stop` and `crash`, and throw `Stopped` if the server stops by itself. Throws RangeError for
   * bad options.
   */
  readonly subscribe: (options?: SubscribeOptions) => AsyncEvents<AppliedEvent<S, R, A>>;
  /** Changes the members. Resolves when the new configuration is committed (§4.3). */
  readonly changeMembers: Abortable<[members: MembersWanted], void>;
  /** Transfers leadership to `to`. Resolves when this server follows it (§3.10). */
  readonly transfer: Abortable<[to: ServerId], void>;
  /** Stores a snapshot now, and compacts the log up to it, both durably (§5.1). */
  readonly takeSnapshot: Abortable<[], Snapshot>;
  readonly status: () => Status;
  readonly counters: () => Counters;
  /** Sets the addresses of the servers, `host:port` each. */
  readonly setPeers: (addresses: ReadonlyMap<ServerId, string>) => void;
  /** Resolves with the reason when the server has stopped. */
  readonly failed: Promise<Stopped>;
  /** Stops the server. A leader first tries a leadership transfer, for up to two seconds. */
  readonly stop: () => Promise<void>;
  /** Stops the server at once, as a crash would, even during `stop`. */
  readonly crash: () => Promise<void>;
  /** The same as `stop`. */
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}

/** What `startServer` gives. A mock of `PromiseServer` needs none of these members. */
export interface EmbeddedServer<S, R, C = string, A = C extends string ? string : unknown>
  extends PromiseServer<S, R, C, A> {
  /**
   * Calls `work` whenever this server leads and has applied all earlier entries, and aborts its
   * signal when that ends. A run begins only after the last one has ended. If `work` throws, it is
   * called again after an election timeout. The result cancels it, and waits for its last run.
   */
  readonly whileLeader: (work: LeaderWork) => () => Promise<void>;
}

/** Starts a server on a directory and TCP, whose commands are bytes. */
export async function startServer<S, R>(
  options: SimpleOptions<BytesMachine<S, R>>,
): Promise<EmbeddedServer<S, R, Uint8Array, Uint8Array>>;
/** Starts a server whose commands are bytes, and whose machine keeps its state on disk. */
export async function startServer<R, V = null>(
  options: SimpleOptions<StoredBytesMachine<R, V>>,
): Promise<EmbeddedServer<V, R, Uint8Array, Uint8Array>>;
/**
 * Starts a server on a directory and TCP, with commands that a schema checks:
 *
 *     const machine = { command: schema, initial: 0, apply: (n, { by }) => ... };
 *     await startServer({ id: "n1", cluster: "shop", members, dataDir: "data/n1", machine });
 */
export async function startServer<S, R, I, O extends Json>(
  options: SimpleOptions<TypedMachineOptions<S, R, I, O>>,
): Promise<EmbeddedServer<S, R, I, O>>;
/** Starts a server whose commands a schema checks, and whose machine keeps its state on disk. */
export async function startServer<R, V, I, O extends Json>(
  options: SimpleOptions<StoredTypedMachine<R, V, I, O>>,
): Promise<EmbeddedServer<V, R, I, O>>;
/** Starts a server whose machine keeps its state on disk, such as `sqliteMachine`. */
export async function startServer<R, V = null>(
  options: SimpleOptions<StoredMachine<R, V>> | WithStoredMachine<StartOptions<V, R>, R, V>,
): Promise<EmbeddedServer<V, R>>;
/** Starts a server on a directory and TCP. */
export async function startServer<S, R>(
  options: SimpleOptions<StateMachine<S, R>>,
): Promise<EmbeddedServer<S, R>>;
/**
 * Starts a server, which runs until `stop` or `crash`, or until its storage fails. Rejects with
 * `StorageError` if the storage cannot be trusted, `TransportError` if the transport cannot listen,
 * `JournalError` if the journal cannot be written, and RangeError for bad options.
 */
export async function startServer<S, R>(options: StartOptions<S, R>): Promise<EmbeddedServer<S, R>>;
export async function startServer<S, R, I, O extends Json>(
  given:
    | StartOptions<S, R>
    | WithStoredMachine<StartOptions<S, R>, R, S>
    | SimpleOptions<StateMachine<S, R> | TypedMachineOptions<S, R, I, O> | StoredMachine<R, S>>
    | SimpleOptions<BytesMachine<S, R> | StoredBytesMachine<R, S>>,
): Promise<EmbeddedServer<S, R, never, unknown>> {
  // `makeServer` tells a stored machine from one in memory.
  const options = given as
    | StartOptions<S, R>
    | SimpleOptions<StateMachine<S, R> | TypedMachineOptions<S, R, I, O>>;
  if ("storage" in Object(options)) {
    warnOfUnknownOptions(options, "general");
    return start(options as StartOptions<S, R>);
  }
  // First, because a misspelt name may be why an option is missing.
  warnOfUnknownOptions(Object(options), "simple");
  checkSimple(options);
  const simple = options as Exclude<typeof options, StartOptions<S, R>>;
  const { machine, codec } = textMachineOf<S, R>(simple.machine);
  const general = generalOptions({ ...simple, machine });
  return codec === null ? start(general) : startEncoding(general, codec, start<S, R, unknown>);
}

/** `decode` makes the commands that subscribers get of the texts in the log. */
async function start<S, R, A = string>(
  options: StartOptions<S, R>,
  decode: (text: string) => A = (text) => text as A,
): Promise<EmbeddedServer<S, R, string, A>> {
  const scope = Scope.makeUnsafe();
  const { leadership, onLeader } = withLeadership(options);
  let closing: Promise<void> | null = null;
  // Only once, because a second close would not wait for the first.
  const close = (): Promise<void> => {
    leadership.close();
    closing ??= Effect.runPromise(Scope.close(scope, Exit.void));
    return closing;
  };
  const { storage, transport, journal } = options;
  assertNoEffect3({ storage, transport, journal });
  const services = Layer.mergeAll(
    "load" in storage ? Layer.succeed(Storage, storage) : storage,
    transport,
    journal ?? Layer.empty,
  );
  const started = Effect.gen(function* () {
    const context = yield* Layer.build(services);
    const run = Effect.all([makeServer(withProperties(options, { onLeader })), Transport]);
    const [server, { setPeers }] = yield* Effect.provide(run, context);
    return { server, setPeers, context };
  });
  try {
    const { server, setPeers, context } = await Effect.runPromise(Scope.provide(started, scope));
    const leave = Effect.andThen(
      Effect.sync(() => leadership.close()),
      Effect.provide(stepDown(server, options), context),
    );
    const promises = withPromises(server, setPeers, leave, close, decode, options.logger);
    const own = internals.get(server.read) as Internals;
    internals.set(promises.read, own);
    own.onDemoted?.(() => leadership.end());
    return { ...promises, whileLeader: (work) => leadership.add(work, promises) };
  } catch (error) {
    await close();
    throw error;
  }
}

function withPromises<S, R, A>(
  server: Server<S, R>,
  setPeers: PromiseServer<S, R>["setPeers"],
  leave: Effect.Effect<void>,
  crash: () => Promise<void>,
  decode: (text: string) => A,
  logger: Logger | undefined,
): PromiseServer<S, R, string, A> {
  const decoded = (event: AppliedEvent<S, R>): AppliedEvent<S, R, A> =>
    event.kind === "applied" ? { ...event, command: decode(event.command) } : event;
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    stopping ??= Effect.runPromise(leave).then(crash);
    return stopping;
  };
  return {
    id: server.id,
    ready: (call?: CallOptions) => runQuery(ready(server, logger), call),
    propose: proposer(server.propose),
    read: (call?: CallOptions) => runQuery(server.read, call),
    stale: () => Effect.runSync(server.stale),
    subscribe: (options) => eagerIterable(Stream.map(server.subscribe(options), decoded)),
    changeMembers: (members: MembersWanted, call?: CallOptions) =>
      runChange(server.changeMembers(members), call),
    transfer: (to: ServerId, call?: CallOptions) => runChange(server.transfer(to), call),
    takeSnapshot: (call?: CallOptions) => runChange(server.takeSnapshot, call),
    status: () => Effect.runSync(server.status),
    counters: () => Effect.runSync(server.counters),
    setPeers,
    failed: Effect.runPromise(server.failed),
    stop,
    crash,
    [Symbol.asyncDispose]: stop,
  };
}

/**
 * The layer of a server. The server runs as long as the layer, and stops as `PromiseServer.stop`
 * does. `key` names the service. It also gives the types of the machine's states and responses:
 *
 *     class Counter extends Context.Service<Counter, Server<number, number>>()("Counter") {}
 *     const counter = serverLayer(Counter, { id: "n1", peers, stateMachine });
 *
 * It fails and throws as `makeServer` does.
 */
export function serverLayer<Self, S, R>(
  key: Context.Key<Self, Server<S, R>>,
  options: ServerOptions<S, R> | WithStoredMachine<ServerOptions<S, R>, R, S>,
): Layer.Layer<Self, StorageError | TransportError, Storage | Transport> {
  assertNoEffect3({ key });
  warnOfUnknownOptions(options, "layer");
  const server = Effect.tap(makeServer(options as ServerOptions<S, R>), (it) =>
    Effect.addFinalizer(() => stepDown(it, options)),
  );
  return Layer.effect(key, server);
}
