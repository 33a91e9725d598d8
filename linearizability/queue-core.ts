/**
 * Shrinks the violation of a queue with distinct values to a few items. To remove responses would
 * not do: a dequeue without one could take any item, so most dequeues would stay in the core. But a
 * linearization stays one without all operations on an item, and without a dequeue that found
 * nothing. So if the rest has no linearization, the whole has none.
 */
import { deciderOf } from "./decider.ts";
import { persistentQueue } from "./persistent-queue.ts";
import { EMPTY, itemNumbers, type QueueHistory, UNANSWERED } from "./queue-items.ts";

/** So many operations may be swept in all: `least`, or `times` the prefix if that is more. */
const BUDGET = { least: 3_000_000, times: 32 };

/** Delta debugging on the items of a prefix that is not linearizable. Yields periodically. */
export function* coreOfItems(
  prefix: QueueHistory,
  unexplained: QueueHistory[number],
  shouldStop: () => boolean,
): Generator<void, { readonly core: QueueHistory; readonly isMinimal: boolean }, undefined> {
  const items = itemNumbers(prefix) as Int32Array;
  // A dequeue that found nothing is a unit by itself.
  const unitOf = items.map((item, at) => (item === EMPTY ? prefix.length + at : item));
  const kept = [UNANSWERED, unitOf[prefix.indexOf(unexplained)]];
  const operationsAt = (places: readonly number[]): QueueHistory =>
    places.map((at) => prefix[at] as QueueHistory[number]);
  let rest = [...prefix.keys()];
  let left = Math.max(BUDGET.least, BUDGET.times * prefix.length);
  // Large groups come first, so that the small ones are tried on a short history.
  const groups = [[...new Set(unitOf)].filter((it) => !kept.includes(it))];
  let tried = 0;
  for (; tried < groups.length && left > 0 && !shouldStop(); tried++) {
    const group = groups[tried] as number[];
    const removed = new Set(group);
    const less = rest.filter((at) => !removed.has(unitOf[at] as number));
    left -= rest.length;
    if (deciderOf(persistentQueue, operationsAt(less)).run(Infinity) === false) rest = less;
    else if (group.length > 1) {
      const half = group.length >> 1;
      groups.push(group.slice(0, half), group.slice(half));
    }
    yield;
  }
  const core = operationsAt(rest).filter(({ response }) => response !== null);
  return { core, isMinimal: tried === groups.length };
}
