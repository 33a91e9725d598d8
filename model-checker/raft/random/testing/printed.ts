/** How fast-check prints the data of a run, which is too long to read. */
import { hash } from "node:crypto";
import * as fc from "fast-check";

/**
 * Makes fast-check print `data` as `summary` and a hash. Under `ignoreEqualValues` it compares what
 * it prints, so with the summary alone it would pass most runs without making them.
 */
export function printedAs<T extends object>(data: T, summary: string): T {
  const value = (): string => `${summary} (${hash("sha256", JSON.stringify(data)).slice(0, 12)})`;
  return Object.defineProperty(data, fc.toStringMethod, { value });
}
