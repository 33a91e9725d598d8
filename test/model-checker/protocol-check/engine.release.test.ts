/**
 * The engine for any protocol against its oracle, which keeps every state as text: on protocols
 * drawn at random, with every combination of switches.
 */
import { tmpdir } from "node:os";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";
import { referenceModel, THROWN } from "../../../model-checker/protocol/reference-model.ts";
import { checkProtocol } from "../../../model-checker/protocol-check/check-protocol.ts";
import type { Checkpoint } from "../../../model-checker/search/checkpoint.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";
import { type RandomProtocol, randomProtocol } from "./random-protocol.ts";

/** More takes the oracle too long. */
const MAX_STATES = 1500;

const switches = fc.record({
  symmetry: fc.boolean(),
  exact: fc.boolean(),
  reduce: fc.constantFrom(false, true, "at once" as const),
});

test("every combination of switches agrees with the oracle", async () => {
  const seen = { exhausted: 0, limit: 0, violated: 0 };
  await fc.assert(
    fc.property(randomProtocol, switches, async ({ protocol, bounds }, options) => {
      const oracle = explore(referenceModel(protocol, bounds, options.symmetry), MAX_STATES);
      seen[oracle.verdict] += 1;
      if (oracle.verdict === "limit") return;
      const result = await checkProtocol(protocol, bounds, options);
      expect(result.verdict).toBe(oracle.verdict);
      expect(result.violation?.steps.length).toBe(oracle.violation?.steps.length);
      if (result.violation !== null) {
        // Two may be violated at the same depth: then either is named.
        const names = [result.violation.property, oracle.violation?.property ?? ""];
        if (!names.some((name) => name.startsWith(THROWN))) expect(names[0]).toBe(names[1]);
        return;
      }
      expect(result.unreached).toEqual(oracle.unreached);
      if (options.reduce !== false) return;
      const { distinct, generated, depth } = oracle;
      expect(result).toMatchObject({ distinct, generated, depth });
    }),
    { numRuns: 400 },
  );
  expect(seen.exhausted).toBeGreaterThan(50);
  expect(seen.violated).toBeGreaterThan(50);
});

test("where messages pile up, every violation on a bounded network is still found", async () => {
  const seen = { covered: 0, violated: 0 };
  const alone = randomProtocol.filter(({ draw }) => draw.count === 1);
  const agrees = async ({ protocol }: { readonly protocol: RandomProtocol }): Promise<void> => {
    const oracle = explore(referenceModel(protocol, { messages: 5 }), MAX_STATES);
    const { verdict, notes } = await checkProtocol(protocol, {}, { maxStates: 5000 });
    if (verdict === "exhausted" && notes.join().includes("pile up")) seen.covered += 1;
    if (oracle.verdict !== "violated") return;
    seen.violated += 1;
    expect(verdict).not.toBe("exhausted");
  };
  await fc.assert(fc.property(alone, agrees), { numRuns: 150 });
  expect(Math.min(seen.covered, seen.violated)).toBeGreaterThan(0);
});

test("several threads find the same as one, in the same order", async () => {
  const verdicts = new Set<string>();
  await fc.assert(
    fc.property(
      randomProtocol,
      fc.record({ symmetry: fc.boolean(), reduce: fc.constantFrom(false, "at once" as const) }),
      fc.integer({ min: 2, max: 3 }),
      async ({ protocol, bounds }, options, threads) => {
        const limits = { ...options, maxStates: 20 * MAX_STATES };
        const alone = await checkProtocol(protocol, bounds, { ...limits, threads: 1 });
        if (alone.verdict === "limit") return;
        const together = await checkProtocol(protocol, bounds, {
          ...limits,
          threads,
          threadsFrom: 0,
        });
        verdicts.add(together.verdict);
        // A parallel search precomputes steps. So its notes may mention unreachable ones, and it
        // takes a kind of step for used if only an unreachable state accepts it.
        const comparable = (result: typeof alone) => {
          const gaps = result.gaps.filter((it) => !it.startsWith("step always returns null"));
          return { ...result, gaps, seconds: 0, notes: [] };
        };
        expect(comparable(together)).toEqual(comparable(alone));
      },
    ),
    { numRuns: 60 },
  );
  expect([...verdicts].sort()).toEqual(["exhausted", "violated"]);
});

const MERGED = { mergeEqual: true };

/** Counters that increment each other, with a history. There are thousands of states at a depth. */
const counters = (most: number): Protocol<number, "hurry", string, string, readonly string[]> => ({
  processes: { a: 0, b: 0, c: 0, d: 0 },
  inputs: (_name, count) => (count < 9 ? ["tick"] : []),
  step: (name, count, event) =>
    event.kind === "message"
      ? { next: Math.min(count + 2, 9), seen: count === 5 ? [name] : [] }
      : { next: count + 1, sent: [{ to: name === "a" ? "b" : "a", message: "hurry" }] },
  history: {
    initial: [],
    after: (names, name) => (names.includes(name) ? names : [...names, name]),
  },
  always: {
    "all together do not come so far": {
      over: "all",
      holds: (counts, names) => Object.values(counts).reduce((a, b) => a + b, names.length) <= most,
    },
  },
});

/** With only a property over pairs, each thread leaves out the states whose pairs it has met. */
const pairwise: ReturnType<typeof counters> = {
  ...counters(0),
  view: (name, count) => (name < "c" ? 0 : count),
  always: { "c and d do not both end": { over: "pair", holds: (one, other) => one + other < 18 } },
};

test.each([
  ["exhausted", "all", counters(99)],
  ["violated", "all", counters(30)],
  ["violated", "pairs", pairwise],
])(
  "threads and disks change no result of a large search: %s, over %s",
  async (verdict, _, protocol) => {
    const options = { reduce: false, symmetry: false } as const;
    const alone = await checkProtocol(protocol, MERGED, { ...options, threads: 1 });
    expect(alone.verdict).toBe(verdict);
    const spill = tmpdir();
    for (const way of [{ threads: 1, spill }, { threads: 2 }, { threads: 3, spill }]) {
      const shared = { ...options, ...way, threadsFrom: 0 };
      const together = await checkProtocol(protocol, MERGED, shared);
      expect({ ...together, seconds: 0 }).toEqual({ ...alone, seconds: 0 });
    }
    expect(alone.distinct).toBeGreaterThan(50_000);
  },
);

/** Ten counters from 0 to 3. The history counts the ticks of `a`, `b`, `c`, and of all others. */
const tallies: Protocol<number, never, string, string, Readonly<Record<string, number>>> = {
  processes: Object.fromEntries([..."abcdefghij"].map((name) => [name, 0])),
  inputs: (_name, count) => (count < 3 ? ["tick"] : []),
  step: (name, count) => ({ next: count + 1, seen: [name < "d" ? name : "others"] }),
  history: { initial: {}, after: (ticks, who) => ({ ...ticks, [who]: (ticks[who] ?? 0) + 1 }) },
  view: () => 0,
  always: { "a ticks three times": { over: "history", holds: ({ a = 0 }) => a <= 3 } },
};

// A depth takes several rounds here, and every thread meets new histories in each of them.
test.each([2, 3])("%i threads lose no step while they learn of new histories", async (threads) => {
  const result = await checkProtocol(tallies, {}, { reduce: false, threads, threadsFrom: 0 });
  const counts = { distinct: 4 ** 10, generated: 1 + 10 * 3 * 4 ** 9 };
  expect(result).toMatchObject({ verdict: "exhausted", ...counts });
});

/** A checkpoint in memory. */
class Kept implements Checkpoint {
  isUsed = false;
  private blocks: Int32Array<ArrayBuffer>[] = [];
  private taken = 0;

  read(): Int32Array<ArrayBuffer> {
    return (this.blocks[this.taken++] as Int32Array).slice();
  }

  write(block: Int32Array): void {
    if (this.taken > 0) this.blocks = [];
    this.taken = 0;
    this.isUsed = true;
    this.blocks.push(block.slice());
  }
}

test.each([
  ["exhausted", counters(99), 0],
  ["exhausted", { ...pairwise, always: {}, sometimes: pairwise.always }, 20_000],
  ["violated", counters(34), 0],
])(
  "a search that is resumed repeatedly has the same result: %s",
  async (verdict, protocol, threadsFrom) => {
    const options = { symmetry: false, reduce: false, threadsFrom } as const;
    const whole = await checkProtocol(protocol, MERGED, { ...options, threads: 1 });
    expect(whole.verdict).toBe(verdict);
    const checkpoint = new Kept();
    let stops = 0;
    for (let maxStates = 40_000; ; maxStates += 40_000) {
      // Other threads may go on with it, with a disk or without.
      const disk = stops % 2 === 0 ? { spill: tmpdir() } : {};
      const limits = { threads: 1 + (stops % 3), maxStates, checkpoint, ...disk };
      const part = await checkProtocol(protocol, MERGED, { ...options, ...limits });
      if (part.verdict === "limit") {
        stops += 1;
        continue;
      }
      expect({ ...part, seconds: 0 }).toEqual({ ...whole, seconds: 0 });
      break;
    }
    expect(stops).toBeGreaterThan(2);
  },
);

test("a search does not resume with options that give its moves other ids", async () => {
  const options = { threads: 1, maxStates: 50_000, checkpoint: new Kept() };
  await checkProtocol(tallies, {}, { ...options, reduce: "at once" });
  const other = checkProtocol(tallies, {}, { ...options, reduce: true, maxStates: 500_000 });
  await expect(other).rejects.toThrow("another protocol or other options");
});

test("a view that throws for an unreachable local state changes no result", async () => {
  // Only if the one message arrived twice would `b` be 2.
  const protocol: Protocol<number, string, string> = {
    processes: { a: 0, b: 0, c: 0 },
    packets: [{ from: "a", to: "b", message: "once" }],
    inputs: (name, count) => (name === "c" && count < 5 ? ["tick"] : []),
    step: (_name, count) => ({ next: count + 1 }),
    view: (name, count) => {
      if (name === "b" && count === 2) throw new Error("b cannot be 2");
      return count;
    },
    always: { "nobody counts to 4": { over: "process", holds: (count) => count < 4 } },
  };
  const { violation } = await checkProtocol(protocol, {}, { reduce: "at once" });
  const tick = { kind: "input", name: "c", input: "tick" };
  expect(violation?.steps.map(({ action }) => action)).toEqual([tick, tick, tick, tick]);
});
