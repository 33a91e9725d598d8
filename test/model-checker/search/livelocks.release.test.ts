/** Livelocks: against a plain definition on random graphs, and in a cluster. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { bugNamed, scopeOf } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { missingGoals } from "../../../model-checker/raft/liveness/progress.ts";
import { initialWorld, type World } from "../../../model-checker/raft/model/world.ts";
import { lassoFrom, lassoLines } from "../../../model-checker/raft/trace/lasso.ts";
import { counterexampleLines } from "../../../model-checker/raft/trace/render/counterexample.ts";
import { replay } from "../../../model-checker/raft/trace/replay.ts";
import { type FairStep, LivelockSearch } from "../../../model-checker/search/livelocks.ts";
import { FAIR_PROGRESS } from "../../../spec/index.ts";

/** From each state, where steps lead, and which must be taken. */
type Graph = readonly (readonly FairStep<number, string>[])[];

const STATES = 5;
const graphs: fc.Arbitrary<Graph> = fc.array(
  fc.array(
    fc.record({
      action: fc.constant("go"),
      constraint: fc.option(fc.constantFrom("a", "b", "c")),
      next: fc.option(fc.nat(STATES - 1), { freq: 8 }),
    }),
    { maxLength: 3 },
  ),
  { minLength: STATES, maxLength: STATES },
);
/** The last state is the goal. */
const GOAL = STATES - 1;

function search(graph: Graph, isRecurrent = false) {
  return new LivelockSearch<number, string>({
    steps: (state) => graph[state] ?? [],
    isReached: (state) => state === GOAL,
    isRecurrent,
    encode: String,
  });
}

/** The targets of the steps that do not stutter. */
function stepsOf(graph: Graph, state: number): readonly FairStep<number, string>[] {
  return (graph[state] ?? []).filter(({ next }) => next !== state);
}

/** Whether a fair run can visit exactly `states` for ever. */
function isFairFor(graph: Graph, states: readonly number[]): boolean {
  const isInside = ({ next }: FairStep<number, string>): boolean =>
    next !== null && states.includes(next);
  const all = states.flatMap((state) => stepsOf(graph, state));
  const taken = all.filter(isInside).map(({ constraint }) => constraint);
  const reachable = (from: number): ReadonlySet<number> => {
    const found = new Set([from]);
    for (const state of found) {
      for (const step of stepsOf(graph, state)) if (isInside(step)) found.add(step.next as number);
    }
    return found;
  };
  return (
    states.every((state) => reachable(state).size === states.length) &&
    all.every(({ constraint }) => constraint === null || taken.includes(constraint))
  );
}

/** By the definition: some set of states, none of them the goal, can be visited for ever. */
function hasLivelock(graph: Graph, isRecurrent: boolean): boolean {
  const found = new Set([0]);
  for (const state of found) {
    for (const { next } of stepsOf(graph, state)) {
      if (next !== null && (isRecurrent || next !== GOAL)) found.add(next);
    }
  }
  const reached = [...found].filter((state) => state !== GOAL);
  return Array.from({ length: 2 ** reached.length - 1 }, (_, bits) =>
    reached.filter((_, i) => ((bits + 1) >> i) & 1),
  ).some((states) => isFairFor(graph, states));
}

describe("a search for livelocks", () => {
  it("finds one exactly where there is one, by trying every set of states", async () => {
    await fc.assert(
      fc.property(graphs, fc.boolean(), (graph, isRecurrent) => {
        const found = search(graph, isRecurrent).from(0);
        expect(found !== null).toBe(hasLivelock(graph, isRecurrent));
      }),
      { numRuns: 2000 },
    );
  });

  it("returns a lasso that is a run, misses the goal, and is fair", async () => {
    await fc.assert(
      fc.property(graphs, (graph) => {
        const livelock = search(graph).from(0);
        fc.pre(livelock !== null);
        const { stem, cycle } = livelock as NonNullable<typeof livelock>;
        const start = stem.at(-1)?.state ?? 0;
        let at = 0;
        for (const { state } of [...stem, ...cycle]) {
          expect(stepsOf(graph, at).map(({ next }) => next)).toContain(state);
          expect(state).not.toBe(GOAL);
          at = state;
        }
        expect(at).toBe(start);
        expect(isFairFor(graph, [...new Set([start, ...cycle.map(({ state }) => state)])])).toBe(
          true,
        );
      }),
      { numRuns: 2000 },
    );
  });

  it("remembers live states, and gives up at its state limit", () => {
    const line: Graph = [1, 2, 3, 4].map((next) => [{ action: "go", constraint: "a", next }]);
    const found = search(line);
    expect(found.from(1)).toBeNull();
    expect(found.from(0)).toBeNull();
    expect(found.visited).toBe(4);
    const small = new LivelockSearch<number, string>(
      { steps: (state) => line[state] ?? [], isReached: () => false, encode: String },
      2,
    );
    expect(small.from(0)).toBeNull();
    expect(small.isFull).toBe(true);
  });
});

describe("a cluster whose pre-votes block votes", () => {
  const bug = bugNamed("pre-vote-blocks-vote");
  const { bounds } = scopeOf(bug);

  it("can elect a leader, and may never do so, term after term", async () => {
    const start = initialWorld(bounds, await kernelWith(bug));
    expect(missingGoals(start)).toBeNull();
    const run = lassoFrom(start);
    const forever = run?.cycle ?? [];
    const statesIn = ({ processes }: World) =>
      processes.map((process) => (process.kind === "up" ? process.state : null));
    const before = statesIn(forever[0]?.before as World);
    const after = statesIn(forever.at(-1)?.outcome.world as World);
    const passed = (after[0]?.currentTerm ?? 0) - (before[0]?.currentTerm ?? 0);
    expect(passed).toBeGreaterThan(0);
    expect(after).toEqual(
      before.map((state) => state && { ...state, currentTerm: state.currentTerm + passed }),
    );
    expect(run && lassoLines(run)[1]).toMatch(/^Then this, for ever: timeout n1; /);
  });

  it("is shown in two charts: the stem and the cycle", async () => {
    const trace = { property: FAIR_PROGRESS, bounds, actions: [] };
    const replayed = replay(trace, await kernelWith(bug));
    if (!replayed.ok) throw new Error(replayed.why);
    const lines = counterexampleLines(replayed, { width: 80, unicode: true });
    const parts = lines.filter((line) => /^Then this /.test(line));
    expect(parts).toEqual(["Then this happens once:", "Then this cycle repeats for ever:"]);
    expect(lines.filter((line) => line.includes("n2 ignores it: leader contact"))).not.toEqual([]);
    expect(replay(trace)).toMatchObject({ ok: false });
  });

  it("has no livelock under the real kernel", () => {
    expect(lassoFrom(initialWorld(bounds))).toBeNull();
  });
});
