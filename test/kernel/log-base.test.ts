/** A compacted log answers queries as the whole log would. */
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  appendEntries,
  baseIndex,
  compactTo,
  type Entry,
  entriesBetween,
  hasEntry,
  isLogUpToDate,
  type Log,
  lastIndex,
  lastTerm,
  logAfter,
  type Term,
  termAt,
  truncateAfter,
} from "../../kernel/index.ts";
import {
  firstIndexOfTerm,
  hasMatchingPrevious,
  lastIndexOfTerm,
  replaceSuffix,
} from "../../kernel/log.ts";
import { command, emptyLog, entries } from "./build.ts";

/** A log of entries with these terms, without those up to `base`. */
function logFrom(base: number, terms: readonly Term[]): Log {
  return compactTo(appendEntries(emptyLog, entries(terms)), base);
}

const log = logFrom(3, [1, 1, 2, 2, 4]);

describe("compaction of a log (§5.1)", () => {
  it("a compacted log keeps the index and term of its base", () => {
    expect([baseIndex(log), termAt(log, 3)]).toEqual([3, 2]);
    expect([lastIndex(log), lastTerm(log)]).toEqual([5, 4]);
  });

  it("entries that were dropped cannot be read, kept or compacted again", () => {
    expect(() => termAt(log, 2)).toThrow("a vector is read inside its bounds");
    expect(() => entriesBetween(log, 3, 4)).toThrow("a vector is sliced inside its bounds");
    expect(() => truncateAfter(log, 2)).toThrow("a vector is cut inside its bounds");
    expect(() => compactTo(log, 2)).toThrow("a vector is read inside its bounds");
    expect(() => compactTo(log, 6)).toThrow("a vector is read inside its bounds");
  });

  it("a log can be compacted to its end and to its own base", () => {
    expect(compactTo(log, 5)).toEqual(logAfter(5, 4));
    expect(compactTo(log, 3)).toEqual(log);
  });

  it("compaction in two steps gives the same log as in one", () => {
    expect(compactTo(logFrom(1, [1, 1, 2, 2, 4]), 3)).toEqual(log);
  });
});

describe("a log continues its base (L1, L2)", () => {
  it.each([
    ["an entry of the base's index", [command(3, 2)], "continue the log (L1)"],
    ["a gap after the base", [command(5, 2)], "continue the log (L1)"],
    ["a term before the base's", [command(4, 1)], "terms never decrease (L2)"],
  ])("%s does not continue a compacted log", (_name, added, rule) => {
    expect(() => appendEntries(logAfter(3, 2), added)).toThrow(rule);
  });

  it("a log made from its base and the entries after it equals the compacted log", () => {
    expect(appendEntries(logAfter(3, 2), entries([2, 4], 4))).toEqual(log);
  });
});

describe("the consistency check where the log begins", () => {
  it.each([
    ["an entry before the base, which is committed", 2, 1, true],
    ["the start of the log, before the base", 0, 0, true],
    ["the base", 3, 2, true],
    ["the base in another term", 3, 1, false],
    ["the first entry after the base", 4, 2, true],
    ["an entry beyond the end", 6, 4, false],
  ])("the consistency check of a compacted log looks for %s", (_name, index, term, expected) => {
    expect(hasMatchingPrevious(log, index, term)).toBe(expected);
  });

  it("a compacted log has no entry before its base", () => {
    expect([hasEntry(log, 2, 1), hasEntry(log, 3, 2), hasEntry(log, 4, 2)]).toEqual([
      false,
      true,
      true,
    ]);
  });
});

describe("a log that has only its base", () => {
  const purged = logAfter(7, 3);

  it.each([
    ["a shorter log of the same term", 6, 3, false],
    ["a log with the same end", 7, 3, true],
    ["a longer log of an earlier term", 9, 2, false],
    ["a shorter log of a later term", 1, 4, true],
  ])("a log without entries is compared by its base with %s", (_name, index, term, expected) => {
    expect(isLogUpToDate(purged, index, term)).toBe(expected);
  });

  it("a log without entries knows only the term of its base", () => {
    expect([1, 2, 3, 4].map((term) => lastIndexOfTerm(purged, term))).toEqual([0, 0, 7, 0]);
    expect([1, 3, 4].map((term) => firstIndexOfTerm(purged, term))).toEqual([8, 8, 8]);
  });
});

/** Terms of a log, and where it is cut. */
const cutLog = fc
  .tuple(fc.array(fc.integer({ min: 1, max: 5 }), { maxLength: 90 }), fc.nat())
  .map(([terms, at]) => ({ terms: terms.sort((a, b) => a - b), base: at % (terms.length + 1) }));

describe("a compacted log against the whole one", () => {
  it("a compacted log answers like the whole one, for every index and term", async () => {
    await fc.assert(
      fc.property(cutLog, ({ terms, base }) => {
        const whole = appendEntries(emptyLog, entries(terms));
        const cut = compactTo(whole, base);
        expect([lastIndex(cut), lastTerm(cut)]).toEqual([lastIndex(whole), lastTerm(whole)]);
        for (let index = base; index <= terms.length; index++) {
          expect(termAt(cut, index)).toBe(termAt(whole, index));
        }
        for (const term of [1, 2, 3, 4, 5, 6]) {
          const first = Math.max(base + 1, firstIndexOfTerm(whole, term));
          expect(firstIndexOfTerm(cut, term)).toBe(first);
          const last = lastIndexOfTerm(whole, term);
          expect(lastIndexOfTerm(cut, term)).toBe(last >= base ? last : 0);
        }
      }),
    );
  });

  it("compacting and replacing a suffix give the same log in either order", async () => {
    await fc.assert(
      fc.property(cutLog, fc.nat(), fc.nat(70), ({ terms, base }, at, count) => {
        const whole = appendEntries(emptyLog, entries(terms));
        const first = base + 1 + (at % (terms.length - base + 1));
        const added: readonly Entry[] = Array.from({ length: count }, (_, i) =>
          command(first + i, 6),
        );
        const cutFirst = replaceSuffix(compactTo(whole, base), added);
        const cutLast = compactTo(replaceSuffix(whole, added), base);
        expect(isDeepStrictEqual(cutFirst, cutLast)).toBe(true);
        const fresh = logAfter(base, termAt(whole, base));
        const kept = entriesBetween(cutLast, base + 1, lastIndex(cutLast));
        expect(isDeepStrictEqual(cutFirst, appendEntries(fresh, kept))).toBe(true);
      }),
    );
  });
});
