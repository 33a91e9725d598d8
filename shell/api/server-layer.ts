/** Starts a server in a program that uses Effect. */
import type * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type * as Scope from "effect/Scope";
import { assertNoEffect3 } from "../../state-machine/effect-3.ts";
import type { TextMachineOptions } from "../../state-machine/index.ts";
import type { StorageError, TransportError } from "../base/errors.ts";
import type { Storage, Transport } from "../interfaces/handles.ts";
import { makeEmbeddedServer } from "../server/make-server.ts";
import type { PlainServer } from "../server/plain-server.ts";
import type { ServerOptions, WithStoredMachine } from "../server/server-options.ts";
import type { RunningServer, Server } from "./effect-server.ts";
import { withEffects } from "./effect-server.ts";
import { textEncoderOf, withEncoding } from "./encoding.ts";
import { warnOfUnknownOptions } from "./options.ts";

/**
 * Starts a server, which runs until the scope closes or its storage fails. Fails if the storage
 * cannot be trusted, or if the transport cannot listen. Throws RangeError for bad options, and
 * TypeError for a storage or a transport that is not quorate's.
 */
export function makeServer<S, R>(
  given:
    | ServerOptions<S, R, TextMachineOptions<S, R>>
    | WithStoredMachine<ServerOptions<S, R>, R, S>,
): Effect.Effect<
  RunningServer<S, R>,
  StorageError | TransportError,
  Storage | Transport | Scope.Scope
> {
  return Effect.map(makeEmbeddedServer(given), (it) => runningServerOf(it, given.stateMachine));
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
  const leave = (it: PlainServer<S, R>) => it.stepDown(options.forwardProposals === true);
  const server = Effect.tap(makeEmbeddedServer(options), (it) =>
    Effect.addFinalizer(() => Effect.promise(() => leave(it))),
  );
  return Layer.effect(
    key,
    Effect.map(server, (it) => runningServerOf(it, options.stateMachine)),
  );
}

function runningServerOf<S, R>(server: PlainServer<S, R>, machine: object): RunningServer<S, R> {
  const encode = textEncoderOf(machine);
  return withEffects(encode ? withEncoding(server, encode) : server);
}
