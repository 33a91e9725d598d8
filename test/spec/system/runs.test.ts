/**
 * A statement that forbids too much is easy to prove, and says too little. So Node runs it, beside
 * programs that keep the manual's rules, and those runs must reach each kind of answer.
 */
import { expect, it } from "vitest";
import { checkLinearizability } from "../../../linearizability/index.ts";
import { keepsRulesOfReads, type System } from "../../../spec/statement/system.ts";
import { list } from "./history.ts";
import { RandomRun } from "./random-run.ts";
import { MILESTONES } from "./walk.ts";

const runs = Array.from({ length: 16 }, (_, seed) => new RandomRun(seed));

const FAILURES = [
  ...["propose rejected", "propose displaced", "propose unknown", "read rejected", "read unknown"],
  ...["rejected", "displaced", "unknown"].map((it) => `propose-configuration ${it}`),
  ...["transfer-leadership rejected", "transfer-leadership unknown"],
];

it("allows exactly what a program may do, in runs with every kind of answer", () => {
  const reached = new Set(runs.flatMap(({ walk }) => [...walk.reached]));
  const refusals = ["start", "call", "send", "feed", "tell", "write", "tick"].map(
    (it) => `no ${it}`,
  );
  const wanted = [...MILESTONES, ...FAILURES, ...refusals, "read readable under a lease"];
  expect(wanted.filter((it) => !reached.has(it))).toEqual([]);
});

it("promises fresh reads to programs that keep the manual's rules", () => {
  expect(runs.map(({ walk }) => keepsRulesOfReads(walk.system))).not.toContain(false);
});

it("the checker of linearizability accepts what the clients saw", () => {
  for (const [seed, { clients }] of runs.entries())
    expect([seed, checkLinearizability(list, clients.history).verdict]).toEqual([
      seed,
      "linearizable",
    ]);
  expect(runs.flatMap(({ clients }) => clients.history).length).toBeGreaterThan(300);
});

it("the checker refuses such a history if its last read is stale", () => {
  const { history } = runs[0]!.clients;
  const read = history.findLast(({ input }) => input === null)!;
  const stale = { ...read, response: { ...read.response!, output: "" } };
  const { verdict } = checkLinearizability(list, history.with(history.indexOf(read), stale));
  expect(verdict).toBe("violated");
});

// The judge in `test/spec/judge/` makes the other properties false, by faults in the code.
it.each<[string, (system: System) => Partial<System>]>([
  ["machinesGetTheLog", ({ committed }) => ({ committed: committed >> 1 })],
  [
    "entryFollowsThePast",
    ({ request, committed }) => ({
      request: (ticket) => ({ ...request(ticket), committedBefore: committed }),
    }),
  ],
  [
    "answerIsOfThePast",
    ({ outcome, committed }) => ({
      outcome: (ticket) =>
        outcome(ticket).kind === "readable"
          ? { kind: "readable", index: committed + 1 }
          : outcome(ticket),
    }),
  ],
])("%s is false of a run with a changed record", (property, changed) => {
  const { walk } = runs[1]!;
  const { system } = walk;
  walk.system = { ...system, ...changed(system) };
  expect(() => walk.judgeLog()).toThrow(`${property} is false`);
  walk.system = system;
});

it("actionIsCommitted is false of a snapshot beyond the server's commit index", () => {
  const { walk } = new RandomRun(1);
  const server = walk.system.server("a");
  const action = { kind: "install-snapshot", snapshot: { lastIndex: 1000 } };
  const result = { ...server.result, actions: [action as never] };
  walk.system = { ...walk.system, server: () => ({ ...server, result, nextAction: 0 }) };
  expect(() => walk.attempt("crash", "a")).toThrow("actionIsCommitted is false");
});
