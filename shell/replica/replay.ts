/** The state of a server that does not run, from all that it has stored. */
import type { Durable, Snapshot } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { MachineFailed } from "../interfaces/server.ts";
import { applyEntry, beginningOf } from "./apply-entry.ts";
import { restored } from "./snapshot-contents.ts";

export interface Replayed<S> {
  readonly state: S;
  /** The version of the machine that is in force at the end. */
  readonly version: number;
  /** The end of the log, with the configuration in force there. */
  readonly snapshot: Snapshot;
  /** How many commands the machine was given, and why those failed that did. */
  readonly commands: number;
  readonly failures: readonly MachineFailed[];
  /** How many more the log has as failures. */
  readonly recorded: number;
}

/**
 * Applies the whole log. It may lack commands that were confirmed but never reached this server,
 * and may have some that were not confirmed. Throws what `restore` throws for the bytes `data`, and
 * throws if the machine cannot follow the log.
 */
export function replay<S, R>(
  machine: StateMachine<S, R>,
  { snapshot, entries }: Durable,
  data: Uint8Array | null,
): Replayed<S> {
  let at = data === null ? beginningOf(machine) : restored(machine, snapshot, data);
  const failures: MachineFailed[] = [];
  let [{ configuration }, commands, recorded] = [snapshot, 0, 0];
  for (const entry of entries) {
    const { outcome, halt, ...step } = applyEntry(machine, at, entry);
    if (halt !== undefined) throw new Error(`${halt.what}: it needs ${halt.needs}`);
    at = step.at;
    if (outcome?.failure && step.mark !== "unrecorded") recorded += 1;
    else if (outcome !== undefined) commands += 1;
    if (outcome?.failure && step.mark === "unrecorded") failures.push(outcome.failure);
    if (entry.payload.kind === "configuration") configuration = entry.payload.configuration;
  }
  const { index: lastIndex, term: lastTerm, state, ledger } = at;
  const end = { lastIndex, lastTerm, configuration };
  return { state, version: ledger.version, snapshot: end, commands, failures, recorded };
}
