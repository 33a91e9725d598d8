/** Opens the store and the link of a server. It refuses a set-up that would lack a protection. */
import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import type { ServerId } from "../../kernel/index.ts";
import type { Clock } from "../base/clock.ts";
import type { StorageError, TransportError } from "../base/errors.ts";
import { type Logger, logFunctionOf, warningLogger } from "../base/log.ts";
import type { StartableLink } from "../interfaces/handles.ts";
import {
  Handle,
  type LinkSource,
  type Start,
  Storage,
  type StoreSource,
  Transport,
} from "../interfaces/handles.ts";
import type { Store } from "../interfaces/store.ts";

export interface Parts {
  readonly store: Store;
  readonly link: StartableLink;
  readonly clock: Clock;
  /** Both are stand-ins within one process. */
  readonly isLocal: boolean;
}

interface Starter {
  readonly id: ServerId;
  readonly create?: boolean;
  readonly logger?: Logger;
}

export function startOf({ id, create, logger }: Starter, hasAnyPort: boolean): Start {
  // A text from the environment, such as "false", must not found a cluster.
  return { create: create === true, hasAnyPort, log: logFunctionOf(id, logger ?? warningLogger) };
}

const OWN_STORAGE =
  "storage: expected sqliteStorage, or memoryStorage in a test. For a storage of your own, use " +
  "the server of quorate/portable. To stay with this server, stop it, and copy its data into a " +
  "data directory with importStorage of quorate/shell";
const OWN_TRANSPORT =
  "transport: expected tcpTransport, or that of a LocalNetwork in a test. For a network of your " +
  "own, use the server of quorate/portable. To stay with this server, stop all servers, and " +
  "start them with tcpTransport on the same data directories";
const MIXED =
  "storage and transport: expected sqliteStorage with tcpTransport, or in a test memoryStorage " +
  "with the transport of a LocalNetwork. For other pairs, use the server of quorate/portable";

/**
 * The parts of a server, until the scope closes. A start that is going to fail must change no
 * file, so this first tries what it can without a write. Throws TypeError or RangeError for a
 * storage and a transport on which no server runs.
 */
export const openParts = Effect.fnUntraced(function* (
  options: Starter,
): Effect.fn.Return<Parts, StorageError | TransportError, Storage | Transport | Scope.Scope> {
  const storage = Handle.sourceOf(yield* Storage);
  if (storage === null) throw new TypeError(OWN_STORAGE);
  const transport = Handle.sourceOf(yield* Transport);
  if (transport === null) throw new TypeError(OWN_TRANSPORT);
  const isLocal = transport.cluster === null;
  if (isLocal !== (storage.owner === null)) throw new TypeError(MIXED);
  assertOwners(options.id, storage, transport);
  yield* storage.check;
  yield* transport.check;
  const store = yield* storage.open(startOf(options, transport.hasAnyPort));
  return { store, link: transport.link, clock: transport.clock, isLocal };
});

/** Throws RangeError if a part belongs to another server, or the two belong to two clusters. */
function assertOwners(id: ServerId, { owner }: StoreSource, { server, cluster }: LinkSource): void {
  if (owner !== null && owner.server !== id)
    throw new RangeError(`storage: it is of server ${owner.server}, not of ${id}`);
  if (server !== id) throw new RangeError(`transport: it is of server ${server}, not of ${id}`);
  if (owner !== null && owner.cluster !== cluster) {
    const what = `it is of cluster ${cluster}, but the storage of ${owner.cluster}`;
    throw new RangeError(`transport: ${what}`);
  }
}
