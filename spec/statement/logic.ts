/**
 * The quantifiers and accessors of the contract, as Node runs them. The prover does not read this
 * file: it gives each function its logical meaning. A range includes `from` and excludes `to`.
 */
import type { Entry, Log, LogIndex, ServerId } from "../../kernel/index.ts";
import { at as elementAt } from "../../kernel/vector.ts";

type Predicate = (position: number) => boolean;

/** The first position in the range that satisfies `holds`, or else the end of the range. */
export function first(from: number, to: number, holds: Predicate): number {
  let position = from;
  while (position < to && !holds(position)) position += 1;
  return position;
}

export function some(from: number, to: number, holds: Predicate): boolean {
  return first(from, to, holds) < to;
}

export function all(from: number, to: number, holds: Predicate): boolean {
  return !some(from, to, (position) => !holds(position));
}

/** How many positions below `length` satisfy `holds`. */
export function count(length: number, holds: Predicate): number {
  return Array.from({ length }, (_, position) => position).filter((it) => holds(it)).length;
}

/** The sum of `valueAt` over the range. */
export function sum(from: number, to: number, valueAt: (position: number) => number): number {
  let total = 0;
  for (let position = from; position < to; position++) total += valueAt(position);
  return total;
}

/**
 * Whether JavaScript rounds none of the kernel's sums of sizes. The runs that Node judges are far
 * too small for rounding. The prover cannot rule rounding out, so it proves each formula for both
 * answers.
 */
export function sumsAreExact(): boolean {
  return true;
}

/** The element at `position`. The prover shows that there is one. */
export function at<T>(list: readonly T[], position: number): T {
  if (position in list) return list[position] as T;
  throw new RangeError(`the contract reads position ${position} of a list of ${list.length}`);
}

/** The entry at `index`. The prover shows that the log has it. */
export function entryAt(log: Log, index: LogIndex): Entry {
  const { start, length } = log.entries;
  if (index > start && index <= length) return elementAt(log.entries, index - 1);
  throw new RangeError(`the contract reads index ${index} of a log from ${start} to ${length}`);
}

/** The same names in the same order. */
export function sameNames(a: readonly ServerId[], b: readonly ServerId[]): boolean {
  return a.length === b.length && a.every((id, position) => id === b[position]);
}
