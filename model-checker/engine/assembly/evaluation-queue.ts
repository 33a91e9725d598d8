/**
 * What a search met and the judge has to see. Most states look like others to the properties. So a
 * cache holds what was shown lately, and each look is judged once or a few times.
 */
import { NOTHING, STEP } from "../layout.ts";
import { historyOf, looks } from "./columns.ts";
import { processCount } from "./host.ts";
import { allocate, GOLDEN, hashOf, List } from "./lists.ts";
import { State } from "./state.ts";

/** Items end to end, in the order of `../layout.ts`. The host takes them. */
export const evidence = new List();
/** By what matters of a step: 1 if it was shown. */
const shownSteps = new List();
/** The cache has 2 to this power looks: the history plus 1, and how each process looks. */
const BITS = 14;
const LOOK_BYTES = usize(4 * (1 + processCount));
const shownLooks = allocate(LOOK_BYTES << BITS);

/** Shows a step of which `set` matters. */
export function showStep(set: i32, parent: i32, ordinal: i32, generated: i32): void {
  if (set < shownSteps.length && shownSteps.at(set) === 1) return;
  shownSteps.padTo(set + 1, 0);
  shownSteps.set(set, 1);
  beginItem(parent, ordinal, generated, set, STEP);
  evidence.padTo(evidence.length + processCount, 0);
}

/** Steps are shown again from now on. */
export function forgetSteps(): void {
  shownSteps.length = 0;
}

/** Shows a new state. */
export function showState(state: State, parent: i32, ordinal: i32, generated: i32): void {
  if (isShown(state)) return;
  beginItem(parent, ordinal, generated, NOTHING, state.surroundings);
  for (let i = 0; i < processCount; i++) evidence.push(state.process(i));
}

function beginItem(parent: i32, ordinal: i32, generated: i32, set: i32, around: i32): void {
  evidence.push(parent);
  evidence.push(ordinal);
  evidence.push(generated);
  evidence.push(set);
  evidence.push(around);
}

/** Whether a state that looks the same is in the cache. Afterwards it is. */
function isShown(state: State): bool {
  const history = historyOf.at(state.surroundings) + 1;
  let hash = u64(history);
  for (let i = 0; i < processCount; i++) hash = hash * GOLDEN + u64(looks.at(state.process(i)));
  const start = shownLooks + LOOK_BYTES * usize(hashOf(hash, BITS));
  let difference = overwrite(start, history);
  for (let i = 0; i < processCount; i++) {
    difference |= overwrite(start + 4 * usize(1 + i), looks.at(state.process(i)));
  }
  return difference === 0;
}

/** Gives the bits that changed. */
function overwrite(address: usize, value: i32): i32 {
  const difference = load<i32>(address) ^ value;
  store<i32>(address, value);
  return difference;
}
