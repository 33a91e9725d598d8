/** Starts a server in a program: with promises. */

import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import { kernelConfig } from "../../kernel/index.ts";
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
import type { StorageError } from "../base/errors.ts";
import { Storage } from "../interfaces/handles.ts";
import { makeEmbeddedServer } from "../server/make-server.ts";
import type { WithStoredMachine } from "../server/server-options.ts";
import { withProperties } from "../server/server-options.ts";
import { textEncoderOf, withEncoding } from "./encoding.ts";
import {
  checkSimple,
  generalOptions,
  type SimpleOptions,
  type StartOptions,
  warnOfUnknownOptions,
} from "./options.ts";
import { type EmbeddedServer, withPromises } from "./promise-server.ts";
import type { LeaderWork } from "./while-leader.ts";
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
    return start(options as StartOptions<S, R>, null);
  }
  // First, because a misspelt name may be why an option is missing.
  warnOfUnknownOptions(Object(options), "simple");
  checkSimple(options);
  const simple = options as Exclude<typeof options, StartOptions<S, R>>;
  const { machine, codec } = textMachineOf<S, R>(simple.machine);
  return start(generalOptions({ ...simple, machine }), codec);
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
  return start(general, codec);
}

function isLayer(
  storage: StartOptions<never, never>["storage"],
): storage is Layer.Layer<Storage, StorageError> {
  return Layer.isLayer(storage);
}

/** For a machine of bytes, `kernel.maxCommandChars` counts the program's bytes. */
function withRoomForBytes<S, R>(options: StartOptions<S, R>, maxBytes: number): StartOptions<S, R> {
  const maxCommandChars = Math.min(base64Length(maxBytes), Number.MAX_SAFE_INTEGER);
  return { ...options, kernel: { ...options.kernel, maxCommandChars } };
}

/** `codec` is null if the machine takes text. */
async function start<S, R, C, A>(
  given: StartOptions<S, R>,
  codec: CommandCodec | null,
): Promise<EmbeddedServer<S, R, C, A>> {
  const maxBytes = codec?.isBytes
    ? kernelConfig(given.id, given.kernel).maxCommandChars
    : undefined;
  const options = maxBytes === undefined ? given : withRoomForBytes(given, maxBytes);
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
  const started = Effect.flatMap(Layer.build(services), (context) => {
    const { onLeader } = leadership;
    return Effect.provide(makeEmbeddedServer(withProperties(options, { onLeader })), context);
  });
  try {
    const plain = await Effect.runPromise(Scope.provide(started, scope));
    const encode = codec?.encode ?? textEncoderOf(options.stateMachine);
    const server = encode ? withEncoding(plain, encode, maxBytes) : plain;
    const leave = async (): Promise<void> => {
      const lastWork = leadership.finish();
      if (lastWork !== null) await lastWork;
      await server.stepDown(options.forwardProposals === true);
    };
    const decode = codec?.decode ?? ((text: string) => text);
    const promises = withPromises(server, leave, close, decode, options.logger);
    server.onDemoted(() => leadership.end());
    const whileLeader = (work: LeaderWork) => leadership.add(work, promises.ready);
    return { ...promises, whileLeader } as EmbeddedServer<S, R, C, A>;
  } catch (error) {
    await close();
    throw error;
  }
}
