/** Brings a server's machine to where its storage begins, whether it is in memory or on disk. */
import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import type { Durable, ServerId } from "../../kernel/index.ts";
import type { StateMachine, StoredMachine } from "../../state-machine/index.ts";
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import { memberOf } from "../interfaces/deprecated-members.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type Storage, StorageError } from "../interfaces/services.ts";
import type { Restored } from "../outcomes/apply-entry.ts";
import { restored } from "../replica/snapshot-contents.ts";
import { ownerName } from "../replica/stored-replica.ts";
import type { Runtime } from "./runtime.ts";
import { StoredHost } from "./stored-host.ts";

/** Where a machine stands at the start, and bytes that stand for the snapshot, if there is one. */
export interface Opened<S> {
  readonly at: Restored<S> | null;
  readonly data: Uint8Array | null;
  /** The size of the whole snapshot. */
  readonly bytes: number;
}

export interface ServerMachine<S, R> {
  /** What the driver applies commands to. */
  readonly machine: StateMachine<S, R>;
  /** Null if it is in memory. */
  readonly stored: StoredHost<S, R> | null;
  readonly open: (durable: Durable) => Effect.Effect<Opened<S>, StorageError, Scope.Scope>;
}

export function serverMachineOf<S, R>(
  id: ServerId,
  given: StateMachine<S, R> | StoredMachine<R, S>,
  storage: typeof Storage.Service,
  runtime: Runtime<S, R>,
): ServerMachine<S, R> {
  if (!isStoredMachine(given)) {
    return { machine: given, stored: null, open: (durable) => restoring(storage, given, durable) };
  }
  const stored = new StoredHost(given as StoredMachine<R, S>, storage, runtime);
  const owner = (): string =>
    ownerName(id, storage.owner?.cluster, memberOf(storage, "peerRegistry")?.own().directory);
  return { machine: stored.replica.machine, stored, open: (it) => stored.open(owner(), it) };
}

function restoring<S, R>(
  storage: typeof Storage.Service,
  machine: StateMachine<S, R>,
  { snapshot }: Durable,
): Effect.Effect<Opened<S>, StorageError> {
  if (snapshot.lastIndex === 0) return Effect.succeed({ at: null, data: null, bytes: 0 });
  return Effect.flatMap(storage.readSnapshot(snapshot), (data) =>
    Effect.try({
      try: () => ({ at: restored(machine, snapshot, data), data, bytes: data.length }),
      catch: (error) => {
        const what = `snapshot ${snapshot.lastIndex} of term ${snapshot.lastTerm}`;
        const advice = "start this server with the state machine that made it";
        return new StorageError({ message: `${what}: ${messageOf(error)}; ${advice}` });
      },
    }),
  );
}
