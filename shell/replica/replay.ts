/** The state of a server that does not run, from all that it has stored. */

import type { Durable, Snapshot } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { MachineFailed } from "../interfaces/server.ts";
import { applyEntry, beginningOf, haltText, type Restored } from "./apply-entry.ts";
import type { Ledger } from "./ledger.ts";
import { restored } from "./snapshot-contents.ts";

export interface Replayed<S> {
  readonly state: S;
  /** What the records have fixed at the end. */
  readonly ledger: Ledger;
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
  durable: Durable,
  data: Uint8Array | null,
): Replayed<S> {
  const from = data === null ? beginningOf(machine) : restored(machine, durable.snapshot, data);
  return replayFrom(machine, from, durable);
}

/** Applies the entries after `from`. Throws if the machine cannot follow them. */
export function replayFrom<S, R>(
  machine: StateMachine<S, R>,
  from: Restored<S>,
  { snapshot, entries }: Pick<Durable, "snapshot" | "entries">,
): Replayed<S> {
  let at = from;
  const failures: MachineFailed[] = [];
  let [{ configuration }, commands, recorded] = [snapshot, 0, 0];
  for (const entry of entries) {
    if (entry.payload.kind === "configuration") configuration = entry.payload.configuration;
    if (entry.index <= from.index) continue;
    const { outcome, halt, ...step } = applyEntry(machine, at, entry);
    if (halt !== undefined) throw new Error(haltText(halt));
    at = step.at;
    if (outcome?.failure && step.mark !== "unrecorded") recorded += 1;
    else if (outcome !== undefined) commands += 1;
    if (outcome?.failure && step.mark === "unrecorded") failures.push(outcome.failure);
  }
  const { index: lastIndex, term: lastTerm, state, ledger } = at;
  const end = { lastIndex, lastTerm, configuration };
  return { state, ledger, snapshot: end, commands, failures, recorded };
}
