/** Writes the snapshot of a machine in memory to the store, and reads it again at a start. */

import type { Snapshot } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/state-machine.ts";
import { messageOf } from "../base/error-message.ts";
import { StorageError } from "../base/errors.ts";
import type { SnapshotEncoder } from "../base/snapshot-source.ts";
import type { Store } from "../interfaces/store.ts";
import type { Restored } from "../machine/apply-entry.ts";
import type { SnapshotSize } from "../memory/snapshot-size.ts";
import { restored } from "./snapshot-contents.ts";
import type { SnapshotInput } from "./snapshot-scheduler.ts";

/** If the machine gives no snapshot, the log stays and nothing is lost. */
export async function storeSnapshot(
  store: Pick<Store, "saveSnapshot">,
  snapshot: Snapshot,
  made: SnapshotEncoder,
  size: SnapshotSize,
  signal: AbortSignal,
): Promise<SnapshotInput> {
  try {
    await store.saveSnapshot(snapshot, made.chunks(), signal);
  } catch (error) {
    if (made.failure === null) throw error;
  }
  const { failure, bytes } = made;
  if (failure !== null) return { kind: "snapshot-impossible", failure };
  size.note(bytes);
  return { kind: "snapshot-saved", snapshot, bytes };
}

/** Where a machine stands at the start, and bytes that stand for the snapshot, if there is one. */
export interface Opened<S> {
  readonly at: Restored<S> | null;
  readonly data: Uint8Array | null;
  /** The size of the whole snapshot. */
  readonly bytes: number;
}

/** Brings a machine in memory to the `snapshot` at which its log begins. */
export async function restoreAtStart<S, R>(
  store: Pick<Store, "readSnapshot">,
  machine: StateMachine<S, R>,
  snapshot: Snapshot,
  size: SnapshotSize,
): Promise<Opened<S>> {
  if (snapshot.lastIndex === 0) return { at: null, data: null, bytes: 0 };
  const data = await store.readSnapshot(snapshot);
  size.note(data.length);
  try {
    return { at: restored(machine, snapshot, data), data, bytes: data.length };
  } catch (error) {
    const what = `snapshot ${snapshot.lastIndex} of term ${snapshot.lastTerm}`;
    const advice = "start this server with the state machine that made it";
    const message = `${what}: ${messageOf(error)}; ${advice}`;
    throw new StorageError({ code: "wrong-machine", message });
  }
}
