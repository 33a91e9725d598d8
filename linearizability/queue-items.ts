/** Tells which operations on a queue are about the same item. */
import { type Data, hashData, sameData } from "./data.ts";
import { type History, unknown } from "./model.ts";
import type { QueueInput } from "./models.ts";

export type QueueHistory = History<QueueInput, Data>;

/** In the place of an item's number: the dequeue has found the queue empty, or has no response. */
export const EMPTY = -1;
export const UNANSWERED = -2;

/** Class instances share a hash. To tell more of them apart would take quadratic time. */
const MOST_WITH_ONE_HASH = 32;

/**
 * The number of each operation's item. null unless a dequeue's answer identifies its enqueue: if a
 * value is enqueued twice or looks like an empty queue, or if a response has an unknown output.
 */
export function itemNumbers(history: QueueHistory): Int32Array | null {
  const numberOf = numbering();
  const items = new Int32Array(history.length);
  const isEnqueued = new Uint8Array(history.length);
  for (const [at, { input, response }] of history.entries()) {
    if (input.kind === "enqueue") {
      const item = (input.value ?? null) === null ? null : numberOf(input.value);
      if (item === null || isEnqueued[item] === 1) return null;
      isEnqueued[item] = 1;
      items[at] = item;
    } else if (response === null || response.output === null) {
      items[at] = response === null ? UNANSWERED : EMPTY;
    } else {
      const item = response.output === unknown ? null : numberOf(response.output);
      if (item === null) return null;
      items[at] = item;
    }
  }
  return items;
}

/** Numbers values from 0 on, and equal ones alike. Gives null for one that it cannot tell apart. */
function numbering(): (value: Data) => number | null {
  const numbers = new Map<Data, number>();
  const byHash = new Map<number, Data[]>();
  const firstEqual = (value: Data): Data => {
    const hash = hashData(value);
    const similar = byHash.get(hash) ?? [];
    try {
      const first = similar.find((it) => sameData(it, value));
      if (first !== undefined) return first;
    } catch {
      // The objects hide their content. The search may get by without comparing them.
      return null;
    }
    byHash.set(hash, [...similar, value]);
    return similar.length < MOST_WITH_ONE_HASH ? value : null;
  };
  return (value) => {
    const first = typeof value === "object" ? firstEqual(value) : value;
    if (first === null) return null;
    if (!numbers.has(first)) numbers.set(first, numbers.size);
    return numbers.get(first) as number;
  };
}
