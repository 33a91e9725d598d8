/**
 * Signs that a machine is not the one that wrote a directory. A directory does not name its
 * machine, and a wrong one may take every snapshot and command without an error.
 */
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { readInitial } from "../outcomes/state-copies.ts";
import { type Replayed, replay } from "../replica/replay.ts";
import type { Stored } from "../storage/inspect.ts";

/** How often each byte occurs. Equal states may have snapshots with keys in another order. */
function histogramOf(text: string): string {
  const counts = new Float64Array(256);
  for (const byte of Buffer.from(text)) counts[byte] = (counts[byte] ?? 0) + 1;
  return counts.join();
}

/** Why `machine` seems not to have written the snapshot `data` and the log; null if it may have. */
export function machineMismatch<S, R>(
  machine: StateMachine<S, R>,
  { durable, data }: Pick<Stored, "durable" | "data">,
  { state, commands, failures }: Replayed<S>,
): string | null {
  const textOf = (it: S): string => [...snapshotParts(machine, it)].join("");
  let isChanged = false;
  const restore = (text: string): S => {
    const stored = machine.restore(text);
    isChanged = histogramOf(textOf(stored)) !== histogramOf(text);
    return stored;
  };
  if (data !== null) replay({ ...machine, restore }, { ...durable, entries: [] }, data);
  if (isChanged) return "the machine makes another snapshot of the stored one";
  if (failures.length * 2 > commands) return `${failures.length} of ${commands} commands fail`;
  const isUntouched =
    data === null && commands > 0 && textOf(state) === textOf(readInitial(machine));
  return isUntouched ? `its ${commands} commands leave the machine in its initial state` : null;
}
