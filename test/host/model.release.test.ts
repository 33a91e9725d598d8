/** The core agrees with a plain model in random runs, and a core with a planted bug does not. */
import { AssertionError } from "node:assert";
import { expect, it } from "vitest";
import * as core from "../../host/index.ts";
import { SEED } from "../tools/seed.ts";
import { randomRun } from "./random-run.ts";
import { importWith } from "./sources.ts";

const SEEDS = Array.from({ length: 40 }, (_, at) => at + 1);

it("agrees with the model, and gives each request one true answer", () => {
  const seen = new Set(SEEDS.flatMap((seed) => randomRun(core, seed)));
  expect([...seen].sort()).toMatchInlineSnapshot(`
    [
      "change abandoned",
      "change displaced",
      "change done",
      "change rejected",
      "change skipped",
      "change superseded",
      "proposal abandoned",
      "proposal applied",
      "proposal displaced",
      "proposal rejected",
      "proposal skipped",
      "read abandoned",
      "read readable",
      "read rejected",
      "transfer abandoned",
      "transfer done",
      "transfer other-leader",
      "transfer rejected",
      "transfer superseded",
      "transfer timed-out",
    ]
  `);
  expect(randomRun(core, SEED + SEEDS.length).length).toBeGreaterThan(100);
});

it.each([
  [
    "an apply overtakes its write",
    "barrier",
    'effect.kind === "send-snapshot"',
    '["apply", "send-snapshot"].includes(effect.kind)',
  ],
  ["an early message leaves twice", "barrier", "count < seen", "false"],
  ["two writes are in flight", "barrier", "begun === 0 && ", ""],
  [
    "a merged write loses a snapshot",
    "group-commit",
    "effect.snapshot ?? snapshot",
    "effect.snapshot",
  ],
  ["a merged write loses the vote", "group-commit", "...last,", "...first,"],
  ["another term's entry counts", "proposals", "entry?.term !== term", "!entry"],
  ["a later term ends no proposal", "proposals", "term < lastTerm", "false"],
  ["a skipped entry has failed", "proposals", "index < first", "false"],
  [
    "a late read joins the round",
    "reads",
    "allOf(asked).map((ticket) => ({ index",
    "[...allOf(reads.asked), ...allOf(reads.queued)].map((ticket) => ({ index",
  ],
  ["a read is served early", "reads", ", appliedIndex)", ", appliedIndex + 1)"],
  ["rounds share a name", "reads", "reads.rounds + 1", "1"],
  ["queued reads are forgotten", "flush", "!needsRound(result.host.reads)", "true"],
  ["a joint change is done", "change", "!isJoint(payload.configuration)", "true"],
  ["any leader completes a transfer", "transfer", "leaderId === to", "true"],
  ["a lease ends only at a tick", "step", "= isDue(", '= input.kind === "tick" && isDue('],
  ["elections have no jitter", "timers", "? clock.jitterMs", "? 0"],
])("finds that %s", async (_, name, find, replace) => {
  const edit = { file: `host/${name}.ts`, find, replace };
  const planted = await importWith<typeof core>("host/*.ts", "host/index.ts", edit);
  expect(() => SEEDS.map((seed) => randomRun(planted, seed))).toThrow(AssertionError);
});
