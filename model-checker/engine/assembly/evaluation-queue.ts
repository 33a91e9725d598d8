/**
 * States and steps queued for property evaluation. Most states have the same projection as many
 * others, so a cache skips the projections that were queued recently.
 */
import { EMPTY_SET, STEP } from "../layout.ts";
import { historyOf, projections } from "./columns.ts";
import { processCount } from "./host.ts";
import { allocate, GOLDEN, hashOf, List } from "./lists.ts";
import { State } from "./state.ts";

/** Consecutive items, with the columns of `../layout.ts`. The host drains the list. */
export const evaluationQueue = new List();
/** By set of triggered properties: 1 if a step with that set was queued. */
const queuedSteps = new List();
/** The cache has 2^BITS entries: the history id plus 1, and the projection of each process. */
const BITS = 14;
const PROJECTION_BYTES = usize(4 * (1 + processCount));
const queuedProjections = allocate(PROJECTION_BYTES << BITS);

/** Queues a step that triggers the properties in `set`. */
export function queueStep(set: i32, parent: i32, ordinal: i32, generated: i32): void {
  if (set < queuedSteps.length && queuedSteps.at(set) === 1) return;
  queuedSteps.padTo(set + 1, 0);
  queuedSteps.set(set, 1);
  beginItem(parent, ordinal, generated, set, STEP);
  evaluationQueue.padTo(evaluationQueue.length + processCount, 0);
}

/** Clears the cache of steps. */
export function forgetSteps(): void {
  queuedSteps.length = 0;
}

/** Queues a new state. */
export function queueState(state: State, parent: i32, ordinal: i32, generated: i32): void {
  if (isQueued(state)) return;
  beginItem(parent, ordinal, generated, EMPTY_SET, state.auxiliary);
  for (let i = 0; i < processCount; i++) evaluationQueue.push(state.process(i));
}

function beginItem(parent: i32, ordinal: i32, generated: i32, set: i32, auxiliary: i32): void {
  evaluationQueue.push(parent);
  evaluationQueue.push(ordinal);
  evaluationQueue.push(generated);
  evaluationQueue.push(set);
  evaluationQueue.push(auxiliary);
}

/** Whether the projection of `state` is in the cache. Adds it if not. */
function isQueued(state: State): bool {
  const history = historyOf.at(state.auxiliary) + 1;
  let hash = u64(history);
  for (let i = 0; i < processCount; i++)
    hash = hash * GOLDEN + u64(projections.at(state.process(i)));
  const start = queuedProjections + PROJECTION_BYTES * usize(hashOf(hash, BITS));
  let difference = overwrite(start, history);
  for (let i = 0; i < processCount; i++) {
    difference |= overwrite(start + 4 * usize(1 + i), projections.at(state.process(i)));
  }
  return difference === 0;
}

/** Returns the bits that changed. */
function overwrite(address: usize, value: i32): i32 {
  const difference = load<i32>(address) ^ value;
  store<i32>(address, value);
  return difference;
}
