/** Each edit that was aimed at the proof of progress stops a run which the real code finishes. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import * as runs from "./healthy-runs.ts";
import { importWith } from "./sources.ts";

const real = { ...runs };

const RUNS: Readonly<Record<string, keyof typeof real>> = {
  "campaign-counts-as-an-answer": "commandAfterOneWayCuts",
  "campaigner-sends-a-sign-of-life": "commandAfterOneWayCuts",
  "transfer-ends-in-silence": "transferToADeadServer",
  "refusal-names-no-leader": "redirectedCommand",
  "vote-has-an-undefined-field": "batch",
  "no-op-names-its-leader": "batch",
  "catch-up-round-is-out-of-reach": "changeDuringWrites",
  "stored-state-refuses-a-long-write": "batch",
  "change-is-never-done": "change",
  "transfer-supersedes-itself": "transfer",
  "one-more-read-is-abandoned": "readThatIsNotOverdue",
  "new-read-restarts-the-round": "overlappingReads",
  "newcomer-campaigns": "readAtANewcomer",
  "short-log-teaches-no-term": "commandBesideAHastyVoter",
  "change-outlives-its-term": "changeAtADeposedLeader",
  "server-yields-before-its-first-turn": "commandOnNegativeClocks",
  "idle-server-sleeps-for-a-year": "lostReadAtANewcomer",
  "limit-must-be-finite": "commandWithoutALimit",
  "undefined-setting-gets-no-default": "commandWithAnUndefinedSetting",
  "founders-forget-their-learners": "readAtALearner",
  "null-is-no-response": "batch",
  "restart-refuses-a-second-change": "commandAfterRestarts",
  "read-travels-as-a-snapshot": "readAtALearner",
  "learner-forwards-only-once": "lostReadAtANewcomer",
};

const ERRORS: Readonly<Record<string, string>> = {
  "stored-state-refuses-a-long-write": "a write is short",
  "limit-must-be-finite": "maxInFlight: Infinity",
  "undefined-setting-gets-no-default": "maxInFlight: undefined",
  "restart-refuses-a-second-change": "one change at a time",
};

/** The proof accepts this one, and names that gap under "Not proved about this code". */
const UNCAUGHT = {
  name: "catch-up-round-is-out-of-reach",
  file: "kernel/catch-up.ts",
  from: "withRound(state, peer, lastIndex(state.log))",
  to: "withRound(state, peer, lastIndex(state.log) + 1000)",
};
const CAUGHT = new URL("../../bench/proof-edits/aimed.json", import.meta.url);
const EDITS: (typeof UNCAUGHT)[] = [...JSON.parse(readFileSync(CAUGHT, "utf8")), UNCAUGHT];

const SOURCES = "{kernel/*,host/*,test/host/cluster,test/host/healthy-runs}.ts";

it.each(EDITS)("$name stops a healthy cluster", async ({ name, file, from, to }) => {
  const run = RUNS[name] as keyof typeof real;
  expect(real[run]()).toBe(true);
  const edit = { file, find: from, replace: to };
  const edited = await importWith<typeof real>(SOURCES, "test/host/healthy-runs.ts", edit);
  if (name in ERRORS) expect(edited[run]).toThrow(ERRORS[name]);
  else expect(edited[run]()).toBe(false);
});
