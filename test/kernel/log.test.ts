import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  appendEntries,
  type Entry,
  entriesBetween,
  isLogUpToDate,
  type Log,
  lastIndex,
  lastTerm,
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

function logOf(terms: readonly Term[]): Log {
  return appendEntries(emptyLog, entries(terms));
}

function entriesOf(log: Log): readonly Entry[] {
  return entriesBetween(log, 1, lastIndex(log));
}

describe("the log of a server that has stored nothing", () => {
  it("an empty log ends at index 0 in term 0", () => {
    expect([lastIndex(emptyLog), lastTerm(emptyLog), termAt(emptyLog, 0)]).toEqual([0, 0, 0]);
    expect(entriesBetween(emptyLog, 1, 0)).toEqual([]);
  });
});

describe("entry i has index i: indexes count from 1 without gaps (L1)", () => {
  it.each([
    ["a gap", [command(1, 1), command(3, 1)]],
    ["a repetition", [command(1, 1), command(1, 1)]],
    ["a start at 0", [command(0, 1)]],
    ["a start at 2", [command(2, 1)]],
  ])("a log with %s breaks rule L1", (_name, added) => {
    expect(() => appendEntries(emptyLog, added)).toThrow("appended entries continue the log (L1)");
  });
});

describe("terms never decrease along the log, and each is at least 1 (L2)", () => {
  it.each([
    ["a smaller term", [command(1, 2), command(2, 1)]],
    ["term 0", [command(1, 0)]],
  ])("a log with %s breaks rule L2", (_name, added) => {
    expect(() => appendEntries(emptyLog, added)).toThrow("terms never decrease (L2)");
  });

  it("an appended entry must not have an earlier term than the log", () => {
    expect(() => appendEntries(logOf([3]), [command(2, 2)])).toThrow("terms never decrease (L2)");
  });
});

describe("replaceSuffix: delete the existing entry and all that follow it, then append", () => {
  it.each([
    ["nothing is replaced", [1, 1, 2], 4, [], [1, 1, 2]],
    ["an entry is appended", [1, 1], 3, [2], [1, 1, 2]],
    ["the last entry is replaced", [1, 1, 2], 3, [3], [1, 1, 3]],
    ["the whole log is replaced by one entry", [1, 1, 2], 1, [4], [4]],
    ["the middle is replaced, and everything after it is gone", [1, 1, 1, 1], 2, [2, 3], [1, 2, 3]],
  ])("replaceSuffix: %s", (_name, before, first, added, expected) => {
    expect(replaceSuffix(logOf(before), entries(added, first))).toEqual(logOf(expected));
  });

  it("truncateAfter keeps the entry at the index", () => {
    expect(truncateAfter(logOf([1, 2, 3]), 2)).toEqual(logOf([1, 2]));
    expect(truncateAfter(logOf([1, 2, 3]), 0)).toEqual(emptyLog);
  });
});

describe("the log with the later last term is more up-to-date; else the longer log (§3.6.1)", () => {
  it.each([
    ["an empty log and an empty one", [], 0, 0, true],
    ["an empty log and one with an entry", [1], 0, 0, false],
    ["logs with the same end", [1, 2], 2, 2, true],
    ["a longer log of the same term", [1, 2], 3, 2, true],
    ["a shorter log of the same term", [1, 2, 2], 2, 2, false],
    ["a shorter log of a later term", [1, 1, 1], 1, 2, true],
    ["a longer log of an earlier term", [1, 2], 9, 1, false],
  ])("the more up-to-date log wins (§3.6.1): %s", (_name, own, index, term, expected) => {
    expect(isLogUpToDate(logOf(own), index, term)).toBe(expected);
  });
});

describe("the log contains an entry at prevLogIndex whose term matches prevLogTerm (§3.5)", () => {
  it.each([
    ["the start of the log", [1, 2], 0, 0, true],
    ["the last entry", [1, 2], 2, 2, true],
    ["an entry of another term", [1, 2], 2, 1, false],
    ["a missing entry", [1, 2], 3, 2, false],
    ["the start of an empty log", [], 0, 0, true],
  ])("the consistency check (§3.5) looks for %s", (_name, own, index, term, expected) => {
    expect(hasMatchingPrevious(logOf(own), index, term)).toBe(expected);
  });
});

describe("first and last index of a term, as a search through all entries finds them", () => {
  it.each([
    [[1, 1, 3, 3, 3, 4], 1, 1, 2],
    [[1, 1, 3, 3, 3, 4], 2, 3, 0],
    [[1, 1, 3, 3, 3, 4], 3, 3, 5],
    [[1, 1, 3, 3, 3, 4], 4, 6, 6],
    [[1, 1, 3, 3, 3, 4], 5, 7, 0],
    [[], 1, 1, 0],
  ])("in log %j, term %i begins at %i and ends at %i", (own, term, first, last) => {
    expect(firstIndexOfTerm(logOf(own), term)).toBe(first);
    expect(lastIndexOfTerm(logOf(own), term)).toBe(last);
  });

  it("the first and last index of a term are those that a search finds", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 6 })),
        fc.integer({ min: 1, max: 7 }),
        (a, t) => {
          const terms = a.sort((x, y) => x - y);
          const first = terms.findIndex((term) => term >= t);
          expect(firstIndexOfTerm(logOf(terms), t)).toBe(
            first === -1 ? terms.length + 1 : first + 1,
          );
          expect(lastIndexOfTerm(logOf(terms), t)).toBe(terms.lastIndexOf(t) + 1);
        },
      ),
    );
  });
});

/** Replace from a share of the log on, by entries whose terms step up by these amounts. */
const replacement = fc.record({
  share: fc.double({ min: 0, max: 1, noNaN: true }),
  steps: fc.array(fc.constantFrom(0, 0, 0, 1), { maxLength: 70 }),
});

describe("a log behaves like an array of entries", () => {
  it("a log equals an array after any changes, and old versions stay valid (L3)", async () => {
    await fc.assert(
      fc.property(fc.array(replacement, { maxLength: 20 }), (replacements) => {
        const versions: { log: Log; array: readonly Entry[] }[] = [{ log: emptyLog, array: [] }];
        let { log, array } = { log: emptyLog, array: [] as readonly Entry[] };
        for (const { share, steps } of replacements) {
          const kept = array.slice(0, Math.ceil(share * array.length));
          let term = kept.at(-1)?.term ?? 1;
          const added = steps.map((up, at) => {
            term += up;
            return command(kept.length + at + 1, term);
          });
          if (added.length > 0) array = [...kept, ...added];
          log = replaceSuffix(log, added);
          versions.push({ log, array });
        }
        for (const version of versions) {
          expect(isDeepStrictEqual(entriesOf(version.log), version.array)).toBe(true);
          expect(lastIndex(version.log)).toBe(version.array.length);
          expect(lastTerm(version.log)).toBe(version.array.at(-1)?.term ?? 0);
          const fresh = appendEntries(emptyLog, version.array);
          expect(isDeepStrictEqual(version.log, fresh)).toBe(true);
        }
      }),
    );
  });

  it("entriesBetween includes both ends, and is empty if they are reversed", () => {
    const log = logOf([1, 1, 2, 3]);
    expect(entriesBetween(log, 2, 3)).toEqual([command(2, 1), command(3, 2)]);
    expect(entriesBetween(log, 4, 4)).toEqual([command(4, 3)]);
    expect(entriesBetween(log, 5, 4)).toEqual([]);
  });
});
