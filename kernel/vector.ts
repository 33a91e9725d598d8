/**
 * A persistent vector: a sequence that shares its data with the sequences it was made from. The log
 * is kept in one, because a step makes a new state and must not copy the log. It can do what Raft
 * does to a log (thesis §3.5, §5.1): read by position, append, truncate, and drop a prefix.
 *
 * It is a tree with 32 children per node, and the last 1 to 32 elements in an array of their own,
 * the tail. A change copies one path from the root. The shape depends only on start and length, so
 * equal sequences are equal data.
 */
import { assert } from "./assert.ts";

const BITS = 5;
const WIDTH = 1 << BITS;
const MASK = WIDTH - 1;

/** Powers of two. A table, because positions may exceed the 32 bits that `<<` and `>>>` keep. */
const powers: readonly number[] = Array.from({ length: 64 }, (_, exponent) => 2 ** exponent);

/** 2 to the power of `shift`. */
function power(shift: number): number {
  return powers[shift] as number;
}

/** Which child of a node at level `shift` holds `position`. */
function slotOf(position: number, shift: number): number {
  return Math.floor(position / power(shift)) & MASK;
}

/** Stands for a dropped element. A node that holds nothing else is an empty array. */
type Dropped = null;
type Node<T> = readonly (Node<T> | T | Dropped)[];

/**
 * An immutable sequence of `T`. Positions count from 0. Elements before `start` were dropped, and
 * the others keep their positions.
 */
export interface Vector<T> {
  readonly start: number;
  /** The position after the last element. */
  readonly length: number;
  /** The level of the root, in bits of a position: 0 for a leaf, 5 for a node above leaves. */
  readonly shift: number;
  readonly root: Node<T>;
  readonly tail: readonly (T | Dropped)[];
}

/** A position must be an integer: the bit operations would round it, and find a wrong element. */
function assertPosition(position: number): void {
  assert(Number.isSafeInteger(position), "a position in a vector is an integer");
}

/** An empty vector. Its first element will have position `start`. O(log32 start). */
export function emptyVector<T>(start = 0): Vector<T> {
  assertPosition(start);
  const tail = new Array<Dropped>(start - tailStart(start)).fill(null);
  return { start, length: start, shift: shiftFor(start), root: [], tail };
}

/** The level of the root in a vector of `length` elements. */
function shiftFor(length: number): number {
  let shift = 0;
  while (tailStart(length) > power(shift + BITS)) shift += BITS;
  return shift;
}

/** The position where the tail of `length` elements begins. */
function tailStart(length: number): number {
  return length === 0 ? 0 : length - 1 - ((length - 1) & MASK);
}

/** The 32 elements around `position`, or fewer in the tail. */
function leafAt<T>(vector: Vector<T>, position: number): readonly (T | Dropped)[] {
  if (position >= tailStart(vector.length)) return vector.tail;
  let node: Node<T> = vector.root;
  for (let shift = vector.shift; shift > 0; shift -= BITS) {
    node = node[slotOf(position, shift)] as Node<T>;
  }
  return node as readonly (T | Dropped)[];
}

/** The element at `position`. O(log32 length). */
export function at<T>(vector: Vector<T>, position: number): T {
  assert(
    position >= vector.start && position < vector.length,
    "a vector is read inside its bounds",
  );
  assertPosition(position);
  return leafAt(vector, position)[position & MASK] as T;
}

/** `node` with `last` in `slot`, as its last child. Dropped children before it become empty. */
function withLast<T>(node: Node<T>, slot: number, last: Node<T>): Node<T> {
  const result: Node<T>[] = node.slice(0, slot) as Node<T>[];
  while (result.length < slot) result.push([]);
  result.push(last);
  return result;
}

/** `node` with a leaf added after all others. */
function insertLeaf<T>(node: Node<T>, shift: number, position: number, leaf: Node<T>): Node<T> {
  if (shift === 0) return leaf;
  const slot = slotOf(position, shift);
  const child = (node[slot] ?? []) as Node<T>;
  return withLast(node, slot, insertLeaf(child, shift - BITS, position, leaf));
}

/** The vector with `value` added at its end. Amortised O(1). */
export function append<T>(vector: Vector<T>, value: T): Vector<T> {
  if (vector.tail.length < WIDTH) {
    return { ...vector, length: vector.length + 1, tail: [...vector.tail, value] };
  }
  const position = tailStart(vector.length);
  // The tail is full and moves into the tree, unless all of it was dropped.
  const leaf = position + WIDTH <= vector.start ? [] : vector.tail;
  const grown = { start: vector.start, length: vector.length + 1, tail: [value] };
  if (position === 0) return { ...grown, shift: 0, root: leaf };
  const full = position === power(vector.shift + BITS);
  const shift = full ? vector.shift + BITS : vector.shift;
  const below: Node<T> = full ? [vector.root] : vector.root;
  const root = leaf.length === 0 ? [] : insertLeaf(below, shift, position, leaf);
  return { ...grown, shift, root };
}

/** The vector with `values` added at its end. It copies the tail once for each leaf it fills. */
export function appendAll<T>(vector: Vector<T>, values: readonly T[]): Vector<T> {
  let result = vector;
  for (let done = 0; done < values.length;) {
    const count = Math.max(1, Math.min(WIDTH - result.tail.length, values.length - done));
    if (count === 1) result = append(result, values[done] as T);
    else {
      const tail = result.tail.concat(values.slice(done, done + count));
      result = { ...result, length: result.length + count, tail };
    }
    done += count;
  }
  return result;
}

/** `node` without the elements after `position`. */
function cut<T>(node: Node<T>, shift: number, position: number): Node<T> {
  if (shift === 0) return node;
  const slot = slotOf(position, shift);
  return [...node.slice(0, slot), cut(node[slot] as Node<T>, shift - BITS, position)];
}

/** The vector without its elements from position `length` on. O(log32 length). */
export function truncate<T>(vector: Vector<T>, length: number): Vector<T> {
  const { start } = vector;
  assert(length >= start && length <= vector.length, "a vector is cut inside its bounds");
  assertPosition(length);
  if (length === vector.length) return vector;
  if (length === start) return emptyVector(start);
  const tail = leafAt(vector, length - 1).slice(0, ((length - 1) & MASK) + 1);
  const end = tailStart(length);
  if (end <= start) return { start, length, shift: shiftFor(length), root: [], tail };
  let { root, shift } = vector;
  root = cut(root, shift, end - 1);
  while (shift > 0 && root.length === 1) {
    root = root[0] as Node<T>;
    shift -= BITS;
  }
  return { start, length, shift, root, tail };
}

/** `node` without the elements before `start`. */
function prune<T>(node: Node<T>, shift: number, start: number): Node<T> {
  const slot = slotOf(start, shift);
  return node.map((child, i) => {
    if (shift === 0) return i < slot ? null : child;
    if (i < slot) return [];
    return i > slot ? child : prune(child as Node<T>, shift - BITS, start);
  });
}

/** The vector without its elements before position `start`. O(log32 length). */
export function dropBefore<T>(vector: Vector<T>, start: number): Vector<T> {
  assert(start >= vector.start && start <= vector.length, "a vector is cut inside its bounds");
  assertPosition(start);
  const { length, shift } = vector;
  const end = tailStart(length);
  if (end > start) return { ...vector, start, root: prune(vector.root, shift, start) };
  const tail = vector.tail.map((element, i) => (end + i < start ? null : element));
  return { start, length, shift, root: [], tail };
}

/** The elements from position `from` up to but not including `to`. O(to - from). */
export function slice<T>(vector: Vector<T>, from: number, to: number): readonly T[] {
  assert(from >= vector.start && to <= vector.length, "a vector is sliced inside its bounds");
  assertPosition(from);
  assertPosition(to);
  const result: T[] = [];
  for (let position = from; position < to;) {
    const leaf = leafAt(vector, position);
    const offset = position & MASK;
    const count = Math.min(to - position, leaf.length - offset);
    for (let i = 0; i < count; i++) result.push(leaf[offset + i] as T);
    position += count;
  }
  return result;
}
