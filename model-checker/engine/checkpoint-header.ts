/** The header of a checkpoint: its version, a key of the search, and the evaluated states. */

import type { ProtocolBounds } from "../protocol/protocol.ts";
import { encode, keyOf } from "../search/canonical.ts";
import { type Checkpoint, CheckpointError } from "../search/checkpoint.ts";
import type { Task } from "./task.ts";

/** Raise it if a saved search would mean something else. Other versions are refused. */
const VERSION = 3;

/** A key of all that decides which states a search visits, once its local transitions are known. */
export type SearchKey = readonly [low: number, high: number];

/** The ids of moves alone would miss other bounds, and other data with the same structure. */
export function searchKeyOf(
  { transitions, rules, packets }: Task,
  bounds: ProtocolBounds,
): SearchKey {
  const { processes, network, evaluator, projections } = transitions;
  const budgets = [bounds.crashes ?? 0, bounds.duplications ?? 0, { ...bounds.inputs }];
  const tables = [processes.keys, network.components.keys, projections].map(({ data, length }) =>
    data
      .subarray(0, length)
      .reduce((hash, it) => Math.imul(hash ^ (hash >>> 15) ^ it, 0x9e3779b1), 1),
  );
  return keyOf(encode([rules, budgets, packets, tables, evaluator.titles]));
}

export function writeHeader(to: Checkpoint, key: SearchKey, evaluated: Int32Array): void {
  to.write(Int32Array.of(VERSION, ...key));
  to.write(evaluated);
}

/**
 * The evaluated states.
 * @throws CheckpointError if the checkpoint is of another search.
 */
export function readHeader(from: Checkpoint, key: SearchKey): Int32Array {
  const [version, ...kept] = from.read();
  if (version !== VERSION || kept.length !== key.length) {
    throw new CheckpointError("the checkpoint is of another release of quorate: delete it");
  }
  if (kept.join() !== key.join()) {
    throw new CheckpointError("the checkpoint is of another protocol or other options");
  }
  return from.read();
}
