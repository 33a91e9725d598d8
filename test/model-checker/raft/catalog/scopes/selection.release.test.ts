/** The representative scopes reach every witness, and a release catches every canary. */
import { expect, test } from "vitest";
import { check, scopeNamed, scopeOptions, scopes } from "../../../../../model-checker/index.ts";
import { judgeCanary } from "../../../../../model-checker/raft/check/canary.ts";
import { IN_RELEASE, REPRESENTATIVE } from "./selection.ts";

/** Witnesses that a scope reaches, although it does not declare them. */
const ALSO_REACHED: Record<string, string[]> = {
  progress: [
    "recovered with a log",
    "pre-vote won",
    "leader keeps its quorum",
    "leader steps down by CheckQuorum",
    "leader backtracked",
  ],
  snapshot: ["snapshot replaces entries"],
  "snapshot-members": ["snapshot during a change", "vote for a stranger"],
};

test("a release exhausts every scope on progress, of which only parts are proved", () => {
  const unproved = scopes.filter(({ progress, fair }) => progress || fair);
  expect(unproved.length).toBeGreaterThan(1);
  expect(unproved.filter((it) => !IN_RELEASE.includes(it)).map(({ name }) => name)).toEqual([]);
});

test("a representative scope has each witness of the others", () => {
  const reached = REPRESENTATIVE.flatMap((it) => [
    ...(it.witnesses ?? []),
    ...(ALSO_REACHED[it.name] ?? []),
  ]);
  const all = scopes.flatMap(({ witnesses = [] }) => witnesses);
  expect(all.filter((it) => !reached.includes(it))).toEqual([]);
});

test.each(Object.entries(ALSO_REACHED))("%s also reaches %j", async (name, witnesses) => {
  const short = { witnesses, conform: false, progress: false, maxStates: 100_000, threads: 1 };
  const { unreached } = await check({ ...scopeOptions(scopeNamed(name)!), ...short });
  expect(witnesses.filter((it) => unreached.includes(it))).toEqual([]);
});

const caught = IN_RELEASE.flatMap(({ canaries = [] }) => canaries);
const others = [...REPRESENTATIVE, ...scopes]
  .flatMap((scope) => (scope.canaries ?? []).map((bug) => ({ scope, bug })))
  .filter((it, _, all) => !caught.includes(it.bug) && it === all.find(({ bug }) => bug === it.bug));

test.each(others)(
  "$scope.name catches $bug, which no scope of a release has",
  async ({ scope, bug }) => {
    const { status } = await judgeCanary({ ...scopeOptions(scope), threads: 1 }, bug);
    expect(status).toBe("caught");
  },
);
