/** A seal, and what two of them say about their states. */
import type { LogIndex } from "../../kernel/index.ts";

/** A fingerprint of a state. */
export interface Print {
  /** Names how it was made. Prints that were made in different ways say nothing of each other. */
  readonly way: string;
  readonly sum: number;
  /** With the default snapshot: a sum for each field of `initial`. `sum` covers the rest. */
  readonly fields?: Readonly<Record<string, number>> | undefined;
  /** With an own snapshot: the hashes of the latest responses. `sum` covers the snapshot's text. */
  readonly responses?: Readonly<Record<LogIndex, number>> | undefined;
  /** Names the format of that text. Absent if it has a time or the like, so that texts vary. */
  readonly format?: number | undefined;
  /** For a state on disk: where the hashed range begins, and the next one; "" after the last. */
  readonly from?: string | undefined;
  readonly next?: string | undefined;
}

/** The print of the state after the entry `at`. */
export interface Seal extends Print {
  readonly at: LogIndex;
}

/**
 * `alike`: the texts of own snapshots differ, but no response does. That is no proof of a fault: a
 * text may have a cache, or keys in another order. `unknown`: the seals cannot be compared.
 */
export type Likeness =
  | { readonly kind: "equal" | "unknown" }
  | { readonly kind: "alike"; readonly hasSameFormat: boolean }
  | { readonly kind: "differs"; readonly what: string };

/** Beyond so many fields that only one seal names, trying their subsets takes too long. */
const MOST_NEW_FIELDS = 10;

export function likenessOf(one: Print, other: Print): Likeness {
  if (one.way !== other.way || one.from !== other.from) return { kind: "unknown" };
  if (one.fields && other.fields) return likenessOfFields(one, other);
  if (one.sum === other.sum) return { kind: "equal" };
  const [mine, theirs] = [one.responses, other.responses];
  if (!mine || !theirs) return { kind: "differs", what: "the state" };
  const index = Object.keys(mine).find((at) => (theirs[+at] ?? mine[+at]) !== mine[+at]);
  if (index) return { kind: "differs", what: `the response to entry ${index}` };
  return { kind: "alike", hasSameFormat: one.format !== undefined && one.format === other.format };
}

/**
 * A field that only one seal names is new in that release's `initial`. The other state may lack it,
 * or have it among the rest, if `apply` has made it there.
 */
function likenessOfFields(one: Print, other: Print): Likeness {
  const mine = new Map(Object.entries(one.fields ?? {}));
  const theirs = new Map(Object.entries(other.fields ?? {}));
  const unmatched = [...theirs].flatMap(([name, sum]) => (mine.has(name) ? [] : -sum));
  for (const [name, sum] of mine) {
    if (!theirs.has(name)) unmatched.push(sum);
    else if (theirs.get(name) !== sum) return { kind: "differs", what: `\`state.${name}\`` };
  }
  let gaps = [(one.sum - other.sum) | 0];
  if (gaps[0] === 0) return { kind: "equal" };
  if (unmatched.length > MOST_NEW_FIELDS) return { kind: "unknown" };
  for (const sum of unmatched) gaps = gaps.flatMap((gap) => [gap, (gap + sum) | 0]);
  return gaps.includes(0) ? { kind: "equal" } : { kind: "differs", what: "the state" };
}

export function isSeal(value: unknown): value is Seal {
  const { at, way, sum, from = "", next = "" } = Object(value) as Seal;
  const hasTexts = [way, from, next].every((it) => typeof it === "string");
  return hasTexts && Number.isSafeInteger(at) && Number.isInteger(sum);
}
