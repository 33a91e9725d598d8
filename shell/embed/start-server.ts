/** Starts a server in a program: with promises, or as a layer of Effect. */

import type * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import { type KernelConfig, kernelConfig } from "../../kernel/index.ts";
import { base64Length } from "../../state-machine/base64.ts";
import type { CommandCodec } from "../../state-machine/command-codec.ts";
import { isEncoding, textMachineOf } from "../../state-machine/command-codec.ts";
import { assertNoEffect3 } from "../../state-machine/effect-3.ts";
import type {
  BytesMachineOptions,
  JsonLike,
  MachineWith,
  StateMachine,
  StoredBytesMachine,
  StoredMachine,
  StoredTypedMachine,
  TextMachineOptions,
  TypedMachineOptions,
} from "../../state-machine/index.ts";
import { Storage, type Transport } from "../interfaces/handles.ts";
import type { RunningServer, Server } from "../interfaces/server.ts";
import { Refused } from "../interfaces/server.ts";
import type { StorageError, TransportError } from "../interfaces/services.ts";
import {
  makeEmbeddedServer,
  type ServerOptions,
  type WithStoredMachine,
  withProperties,
} from "../runtime/make-server.ts";
import { schemaRefusal } from "../runtime/schema-gate.ts";
import {
  checkSimple,
  generalOptions,
  type SimpleOptions,
  type StartOptions,
  warnOfUnknownOptions,
} from "./options.ts";
import type { CallOptions } from "./promise-server.ts";
import { type EmbeddedServer, internals, withPromises } from "./promise-server.ts";
import { stepDown } from "./step-down.ts";
import { Leadership } from "./while-leader.ts";

/**
 * The options that a call is meant to have, by their names `N` and the names `K` in `machine`.
 * TypeScript reports only why the last overload fails, so that one takes these. The last case never
 * holds: the names are inferred from it.
 */
export type OptionsWith<N extends string, K extends string, C, S, R> = [N] extends [string]
  ? Extract<"storage" | "transport", N> extends never
    ? SimpleOptions<MachineWith<K, C, S>>
    : StartOptions<S, R>
  : Record<N, unknown> & { machine: Record<K, unknown> & { command?: C } };

/** Starts a server on a directory and TCP, whose commands are bytes. */
export async function startServer<S, R>(
  options: SimpleOptions<BytesMachineOptions<S, R>>,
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
export async function startServer<S, R, I, O extends JsonLike<O>>(
  options: SimpleOptions<TypedMachineOptions<S, R, I, O>>,
): Promise<EmbeddedServer<S, R, I, O>>;
/** Starts a server whose commands a schema checks, and whose machine keeps its state on disk. */
export async function startServer<R, V, I, O extends JsonLike<O>>(
  options: SimpleOptions<StoredTypedMachine<R, V, I, O>>,
): Promise<EmbeddedServer<V, R, I, O>>;
/** Starts a server whose machine keeps its state on disk, such as `sqliteMachine`. */
export async function startServer<R, V = null>(
  options: SimpleOptions<StoredMachine<R, V>> | WithStoredMachine<StartOptions<V, R>, R, V>,
): Promise<EmbeddedServer<V, R>>;
/**
 * Starts a server on a directory and TCP, or with a `storage` and a `transport`.
 * @example
 * ```ts
 * import { startServer } from "quorate/shell";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const machine = { initial: 0, apply };
 * const members = { n1: "127.0.0.1:0" }; // any free port; list three servers to survive a crash
 * const server = await startServer({ id: "n1", cluster: "shop", members, dataDir: "n1", machine });
 * await server.ready();
 * await server.propose("5"); // resolves once a majority has the command on disk
 * console.log(await server.read((sum) => sum)); // 5
 * await server.stop();
 * ```
 */
export async function startServer<S, R>(
  options: SimpleOptions<TextMachineOptions<S, R>> | StartOptions<S, R, TextMachineOptions<S, R>>,
): Promise<EmbeddedServer<S, R>>;
/**
 * Starts a server, which runs until `stop` or `crash`, or until its storage fails. Rejects with
 * `StorageError` if the storage cannot be trusted, `TransportError` if the transport cannot listen,
 * `JournalError` if the journal cannot be written, and RangeError for bad options.
 */
export async function startServer<S, R, N extends string, K extends string, C>(
  options: OptionsWith<N, K, C, S, R>,
): Promise<EmbeddedServer<S, R>>;
export async function startServer<S, R>(
  given: object,
): Promise<EmbeddedServer<S, R, never, unknown>> {
  // `makeServer` tells a stored machine from one in memory.
  const options = given as StartOptions<S, R> | SimpleOptions<StateMachine<S, R>>;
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
  return codec === null ? start(general) : startEncoding(general, codec);
}

/** The general form of `startServer`, with a machine in any form that the simple one takes. */
export function startWithMachine<S, R, C, A>(
  options: Omit<StartOptions<S, R>, "stateMachine">,
  given: object,
): Promise<EmbeddedServer<S, R, C, A>> {
  const { machine, codec } = isEncoding(given)
    ? textMachineOf<S, R>(given)
    : { machine: given as StateMachine<S, R>, codec: null };
  const general = { ...options, stateMachine: machine };
  warnOfUnknownOptions(general, "general");
  const server = codec === null ? start(general) : startEncoding(general, codec);
  return server as Promise<EmbeddedServer<S, R, C, A>>;
}

type Propose<R, C> = (command: C, call?: CallOptions) => Promise<R>;

/** For a machine of bytes, `kernel.maxCommandChars` counts the program's bytes. */
async function startEncoding<S, R>(
  options: StartOptions<S, R>,
  { isBytes, encode, decode }: CommandCodec,
): Promise<EmbeddedServer<S, R, unknown, unknown>> {
  const { maxCommandChars: maxBytes } = kernelConfig(options.id, options.kernel);
  const maxCommandChars = Math.min(base64Length(maxBytes), Number.MAX_SAFE_INTEGER);
  const kernel: Partial<KernelConfig> = { ...options.kernel, maxCommandChars };
  const server = await start(isBytes ? { ...options, kernel } : options, decode);
  const refuse = (reason: Refused["reason"], detail: string): Promise<never> =>
    Promise.reject(new Refused({ reason, leaderId: server.status().leaderId, detail }));
  const encoding =
    (propose: Propose<R, string>): Propose<R, unknown> =>
    (command, call) => {
      const bytes = isBytes && ArrayBuffer.isView(command) ? command.byteLength : 0;
      if (bytes > maxBytes) {
        return refuse("too-large", `the command is too large: ${bytes} bytes, at most ${maxBytes}`);
      }
      try {
        return propose(encode(command), call);
      } catch (error) {
        return schemaRefusal(error, server.status().leaderId).then((it) => Promise.reject(it));
      }
    };
  const session = { propose: encoding(server.session().propose) };
  return { ...server, propose: encoding(server.propose), session: () => session };
}

function isLayer(
  storage: StartOptions<never, never>["storage"],
): storage is Layer.Layer<Storage, StorageError> {
  return Layer.isLayer(storage);
}

/** A caller that encodes commands passes `decode`, which makes those that subscribers get. */
async function start<S, R, A = string>(
  options: StartOptions<S, R>,
  decode?: (text: string) => A,
): Promise<EmbeddedServer<S, R, string, A>> {
  const scope = Scope.makeUnsafe();
  const leadership = new Leadership(options);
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
    isLayer(storage) ? storage : Layer.succeed(Storage, storage),
    transport,
    journal ?? Layer.empty,
  );
  const started = Effect.gen(function* () {
    const context = yield* Layer.build(services);
    const { onLeader } = leadership;
    const run = makeEmbeddedServer(withProperties(options, { onLeader }), decode !== undefined);
    return { server: yield* Effect.provide(run, context), context };
  });
  try {
    const { server, context } = await Effect.runPromise(Scope.provide(started, scope));
    const leave = Effect.andThen(
      leadership.finish,
      Effect.provide(stepDown(server, options), context),
    );
    const commandOf = decode ?? ((text: string): A => text as A);
    const promises = withPromises(server, leave, close, commandOf, options.logger);
    internals.set(promises.read, server.inner);
    server.inner.onDemoted(() => leadership.end());
    return { ...promises, whileLeader: (work) => leadership.add(work, promises.ready) };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * The layer of a server. The server runs as long as the layer, and stops as `PromiseServer.stop`
 * does. `key` names the service. It also gives the types of the machine's states and responses:
 *
 *     class Counter extends Context.Service<Counter, Server<number, number>>()("Counter") {}
 *     const counter = serverLayer(Counter, { id: "n1", peers, stateMachine });
 *
 * With `RunningServer` for `Server`, it has all members. It fails and throws as `makeServer` does.
 */
export function serverLayer<Self, S, R>(
  key: Context.Key<Self, Server<S, R> | RunningServer<S, R>>,
  options:
    | ServerOptions<S, R, TextMachineOptions<S, R>>
    | WithStoredMachine<ServerOptions<S, R>, R, S>,
): Layer.Layer<Self, StorageError | TransportError, Storage | Transport> {
  assertNoEffect3({ key });
  warnOfUnknownOptions(options, "layer");
  const server = Effect.tap(makeEmbeddedServer(options as ServerOptions<S, R>), (it) =>
    Effect.addFinalizer(() => stepDown(it, options)),
  );
  return Layer.effect(key, server);
}
