/** The declarations of all scopes. The matrix tests check them against real runs. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type Bounds, meets, scopeNamed, scopes } from "../../../../../model-checker/index.ts";
import { bugs } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { situations, sometimes } from "../../../../../spec/index.ts";
import { features, meetingsOf } from "../../../../../spec/properties/features.ts";
import { messageKinds, staleInEveryRole } from "../../../../../spec/properties/stale-messages.ts";
import { publishedRows, settingsOf } from "../../../../tools/evidence.ts";

const quick = scopes.filter(({ isLong }) => !isLong);
const namesOf = (items: readonly { name: string }[]) => items.map(({ name }) => name);
const harmful = bugs.filter(({ harms }) => harms === "safety");
const inReach = harmful.filter(({ outOfReach }) => outOfReach === undefined);

test("every scope has witnesses and canaries, and its lost messages free their slot", () => {
  const weak = scopes.filter(
    (it) => !it.witnesses?.length || !it.canaries?.length || !it.bounds.loss,
  );
  expect(namesOf(weak)).toEqual([]);
});

test("the matrix has one row for each scope", () => {
  expect([...publishedRows().keys()]).toEqual(namesOf(scopes));
});

test("the canaries of short scopes are exactly the safety bugs that are not out of reach", () => {
  expect(new Set(quick.flatMap(({ canaries }) => canaries))).toEqual(new Set(namesOf(inReach)));
});

test("the README counts them", () => {
  const readme = readFileSync(new URL("../../../../../README.md", import.meta.url), "utf8");
  expect(readme).toContain(`${inReach.length} of our ${harmful.length} seeded`);
});

test("every situation is required by a short scope", () => {
  const demanded = quick.flatMap(({ bounds, prefix, witnesses = [] }) => [
    ...witnesses,
    ...namesOf(sometimes.filter(({ needs }) => prefix === undefined && meets(bounds, needs))),
  ]);
  expect(namesOf(situations).filter((name) => !demanded.includes(name))).toEqual([]);
});

test("every pair of features meets, and every kind of message arrives stale in every role", () => {
  const witnessed = quick.flatMap(({ witnesses = [] }) => witnesses);
  const demanded = [...meetingsOf(...features), ...staleInEveryRole(messageKinds)];
  expect(demanded).toHaveLength((8 * 7) / 2 + 13 * 4);
  expect(demanded.filter((name) => !witnessed.includes(name))).toEqual([]);
});

test.each<[string, (bounds: Bounds) => boolean]>([
  ["membership changes", (it) => it.changes.length > 0],
  ["learners", (it) => it.learners > 0],
  ["snapshots", (it) => it.snapshots > 0],
  ["reads", (it) => it.reads > 0 && !it.leaseReads],
  ["leases", (it) => it.leaseReads],
  ["transfers", (it) => it.transfers > 0],
  ["sessions", (it) => it.sessions],
  ["late writes", (it) => it.storage === "asynchronous"],
])("%s meet a client's write under the settings that ship", (_, hasFeature) => {
  const found = quick.filter(({ bounds }) => hasFeature(bounds) && bounds.proposals > 0);
  expect(found.map(({ bounds }) => settingsOf(bounds))).toContain("shipped");
});

test.each([
  ["default", "commands compete for an index"],
  ["default", "restart with a command"],
  ["default", "inherited command committed"],
  ["default", "command overwritten"],
  ["snapshot-conflict", "snapshot meets a conflicting entry"],
])("%s must reach from the initial state: %s", (name, witness) => {
  expect(scopeNamed(name)?.witnesses).toContain(witness);
  expect(scopeNamed(name)?.prefix).toBeUndefined();
});
