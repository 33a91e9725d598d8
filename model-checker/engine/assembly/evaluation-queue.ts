/**
 * States and steps queued for property evaluation. A state is left out if the properties get all
 * that they can see of it from states that precede it in a sequential search: from its parent, or
 * from states that this thread has queued. So the first violation is never left out.
 */
import { EMPTY_SET, LOSS, STEP } from "../layout.ts";
import { historyOf, projections } from "./columns.ts";
import { isPairwise, processCount } from "./host.ts";
import { allocate, GOLDEN, hashOf, List, pairKey, RecentKeys } from "./lists.ts";
import { Move } from "./memo.ts";
import { State } from "./state.ts";

/** Consecutive items, with the columns of `../layout.ts`. The host drains the list. */
export const evaluationQueue = new List();
/** By set of triggered properties: 1 if a step with that set was queued. */
const queuedSteps = new List();
/** The cache has 2^BITS entries: the history id plus 1, and the projection of each process. */
const BITS = 14;
const PROJECTION_BYTES = usize(4 * (1 + processCount));
const queuedProjections = allocate(PROJECTION_BYTES << BITS);
/** Projections that were queued in one state: with another projection, and with a history. */
const queuedPairs = new RecentKeys(BITS);
const queuedWithHistory = new RecentKeys(BITS);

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

/** Queues `state`, a new successor of `from`, unless it has nothing new for the properties. */
export function queueState(
  state: State,
  from: State,
  parent: i32,
  ordinal: i32,
  generated: i32,
): void {
  if (state.last === LOSS) return;
  const actor = Move.of(state.last).actor;
  const isSameHistory = historyOf.at(state.auxiliary) === historyOf.at(from.auxiliary);
  const isSameActor = projections.at(state.process(actor)) === projections.at(from.process(actor));
  if (isSameHistory && isSameActor) return;
  if (isPairwise ? !addPairs(state, actor, isSameHistory) : isQueued(state)) return;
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

/** Adds the pairs that the parent may lack to the caches. False if all were there. */
function addPairs(state: State, actor: i32, isSameHistory: bool): bool {
  const history = historyOf.at(state.auxiliary);
  const own = projections.at(state.process(actor));
  let isNew = queuedWithHistory.add(pairKey(own, history));
  for (let i = 0; i < processCount; i++) {
    if (i === actor) continue;
    const other = projections.at(state.process(i));
    if (queuedPairs.add(pairKey(own, other))) isNew = true;
    if (!isSameHistory && queuedWithHistory.add(pairKey(other, history))) isNew = true;
  }
  return isNew;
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
