/** Makes the state of a server that does not run, from its snapshot and its log. */

import type { Durable } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { ReplayCheck } from "../../state-machine/seals/replay-check.ts";
import { beginningOf, type Restored } from "../machine/apply-entry.ts";
import { type Replayed, replayLog } from "../machine/replay.ts";
import { settingsOf } from "../machine/replica-state.ts";
import { restored } from "../snapshots/snapshot-contents.ts";

/**
 * Applies the whole log of one server. That log may lack committed commands that never reached this
 * server, and may have some that were not committed. Throws what `restore` throws for the bytes
 * `data`, and throws if the machine cannot follow the log.
 */
export function replay<S, R>(
  machine: StateMachine<S, R>,
  durable: Durable,
  data: Uint8Array | null,
  skipsThrowing = false,
  checksSnapshots = true,
  check?: ReplayCheck<S>,
): Replayed<S> {
  const begin = (): Restored<S> =>
    data === null ? beginningOf(machine) : restored(machine, durable.snapshot, data);
  return replayLog(
    { machine, settings: settingsOf(machine, false, checksSnapshots), begin, skipsThrowing, check },
    durable,
  );
}
