/** The kernel's vector as a queue, so that no operation copies all that waits. */
import { at, dropBefore, emptyVector, slice, type Vector } from "../kernel/vector.ts";

export const emptyQueue: Vector<never> = emptyVector();

export function sizeOf<T>(queue: Vector<T>): number {
  return queue.length - queue.start;
}

export function firstOf<T>(queue: Vector<T>, count: number): readonly T[] {
  return slice(queue, queue.start, queue.start + count);
}

export function between<T>(queue: Vector<T>, from: number, to: number): readonly T[] {
  return slice(queue, queue.start + from, queue.start + to);
}

export function allOf<T>(queue: Vector<T>): readonly T[] {
  return slice(queue, queue.start, queue.length);
}

export function withoutFirst<T>(queue: Vector<T>, count: number): Vector<T> {
  if (count === 0) return queue;
  return count === sizeOf(queue) ? emptyQueue : dropBefore(queue, queue.start + count);
}

/** How many elements come before the first whose index is above `index`. */
export function countUpTo(queue: Vector<{ readonly index: number }>, index: number): number {
  let end = queue.start;
  while (end < queue.length && at(queue, end).index <= index) end += 1;
  return end - queue.start;
}
