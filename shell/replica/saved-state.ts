/** A state's snapshot in memory, to go back to after a change in place. */
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { SnapshotEncoder } from "../interfaces/snapshot-chunks.ts";

export interface SavedState<S> {
  /** Whether the state is still as it was. */
  readonly isIntact: () => boolean;
  readonly copy: () => S;
}

/** Null if the machine gives no snapshot. */
export function savedState<S, R>(machine: StateMachine<S, R>, state: S): SavedState<S> | null {
  const bytes = bytesOf(machine, state);
  if (bytes === null) return null;
  return {
    isIntact: () => bytesOf(machine, state)?.equals(bytes) === true,
    copy: () => machine.restore(bytes.toString()),
  };
}

function bytesOf<S, R>(machine: StateMachine<S, R>, state: S): Buffer | null {
  try {
    const encoder = new SnapshotEncoder(snapshotParts(machine, state), new Uint8Array());
    return Buffer.concat([...encoder.chunks()]);
  } catch {
    return null;
  }
}
