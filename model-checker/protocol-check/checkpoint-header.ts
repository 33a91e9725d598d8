/** What a checkpoint begins with: its version, what was searched, and what the rules saw. */

import type { Task } from "../engine/task.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { encode, keyOf } from "../search/canonical.ts";
import { type Checkpoint, CheckpointError } from "../search/checkpoint.ts";

const VERSION = 2;
/** Version 1 has no header. Its first block holds doubles, so its length is even. */
const HEADER_LENGTH = 3;

/** A key of all that decides which states a search visits, once its local behaviour is known. */
export type SearchKey = readonly [low: number, high: number];

/** The ids of moves alone would miss other bounds, and other data with the same structure. */
export function searchKeyOf(
  { behaviour, rules, packets }: Task,
  bounds: ProtocolBounds,
): SearchKey {
  const { processes, network, judge, looks } = behaviour;
  const budgets = [bounds.crashes ?? 0, bounds.duplications ?? 0, { ...bounds.inputs }];
  const tables = [processes.keys, network.components.keys, looks].map(({ data, length }) =>
    data
      .subarray(0, length)
      .reduce((hash, it) => Math.imul(hash ^ (hash >>> 15) ^ it, 0x9e3779b1), 1),
  );
  return keyOf(encode([rules, budgets, packets, tables, judge.titles]));
}

export function writeHeader(to: Checkpoint, key: SearchKey, judged: Int32Array): void {
  to.write(Int32Array.of(VERSION, ...key));
  to.write(judged);
}

/**
 * The states that the rules saw, null in version 1; and the blocks behind the header.
 * @throws CheckpointError if another search is kept.
 */
export function readHeader(
  from: Checkpoint,
  key: SearchKey,
): { readonly judged: Int32Array | null; readonly rest: Checkpoint } {
  const first = from.read();
  if (first.length !== HEADER_LENGTH) {
    const unread = [first];
    const read = (): typeof first => unread.pop() ?? from.read();
    return { judged: null, rest: { isUsed: true, read, write: (block) => from.write(block) } };
  }
  const [version, ...kept] = first;
  if (version !== VERSION) {
    throw new CheckpointError(`the checkpoint has version ${version}, and this is ${VERSION}`);
  }
  if (kept.join() !== key.join()) {
    throw new CheckpointError("the search that is kept had another protocol or other options");
  }
  return { judged: from.read(), rest: from };
}
