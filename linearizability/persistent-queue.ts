/**
 * The model `queue` on states that share their items. A search keeps every state, so arrays would
 * take quadratic memory. Here a step takes constant memory and logarithmic time.
 */

import { type Data, hashData, sameData } from "./data.ts";
import { deadState, type Model, unknown } from "./model.ts";
import { type QueueInput, queue } from "./models.ts";

/** An item, with all that were enqueued before it: Myers' applicative random-access stack. */
interface Link {
  readonly value: Data;
  readonly depth: number;
  readonly previous: Link | null;
  readonly jump: Link | null;
}

/** The `length` items that end in `last`. */
export interface PersistentQueue {
  readonly last: Link;
  readonly length: number;
  /** The sum of hash(item i) * BASE^i modulo 2^32, with the front as item 0. */
  readonly hash: number;
  /** BASE^length. */
  readonly power: number;
}

const BASE = 0x01000193;
/** BASE * INVERSE = 1 modulo 2^32. */
const INVERSE = 0x359c449b;
const ROOT: Link = { value: null, depth: 0, previous: null, jump: null };
const EMPTY: PersistentQueue = { last: ROOT, length: 0, hash: 0, power: 1 };

function enqueued({ last, length, hash, power }: PersistentQueue, value: Data): PersistentQueue {
  const near = last.jump ?? ROOT;
  const far = near.jump ?? ROOT;
  const jump = last.depth - near.depth === near.depth - far.depth ? far : last;
  return {
    last: { value, depth: last.depth + 1, previous: last, jump },
    length: length + 1,
    hash: (hash + Math.imul(hashData(value), power)) | 0,
    power: Math.imul(power, BASE),
  };
}

function dequeued({ last, length, hash, power }: PersistentQueue, front: Data): PersistentQueue {
  if (length <= 1) return EMPTY;
  const rest = Math.imul(hash - hashData(front), INVERSE);
  return { last, length: length - 1, hash: rest, power: Math.imul(power, INVERSE) };
}

function frontOf({ last, length }: PersistentQueue): Data {
  const depth = last.depth - length + 1;
  let link = last;
  while (link.depth > depth) {
    const jump = link.jump ?? ROOT;
    link = jump.depth >= depth ? jump : (link.previous ?? ROOT);
  }
  return link.value;
}

/** The state as an array, as in the model `queue`. */
export function itemsOf({ last, length }: PersistentQueue): readonly Data[] {
  const items: Data[] = [];
  for (let link = last; items.length < length; link = link.previous ?? ROOT) items.push(link.value);
  return items.reverse();
}

function equal(a: PersistentQueue, b: PersistentQueue): boolean {
  if (a.length !== b.length || a.hash !== b.hash) return false;
  let [x, y] = [a.last, b.last];
  for (let left = a.length; left > 0 && x !== y; left--) {
    if (!sameData(x.value, y.value)) return false;
    [x, y] = [x.previous ?? ROOT, y.previous ?? ROOT];
  }
  return true;
}

export const persistentQueue: Model<PersistentQueue, QueueInput, Data> = {
  ...queue,
  initial: EMPTY,
  equal,
  hash: ({ hash }) => hash,
  stateAfter: ({ kind }, output) => (kind === "dequeue" && output === null ? EMPTY : unknown),
  lookahead: (state, input, output, hasOther) => {
    if (output === null) return state;
    return queue.lookahead?.(itemsOf(state), input, output, hasOther) === deadState
      ? deadState
      : state;
  },
  step: (state, input, output) => {
    if (input.kind === "enqueue") return [enqueued(state, input.value)];
    const front = frontOf(state);
    return output === unknown || sameData(output, front) ? [dequeued(state, front)] : [];
  },
};
