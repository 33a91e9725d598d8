/**
 * Each method checks the kernel with all the switches of our servers at once, on a host whose
 * heartbeat responses overtake writes. The switches are read from the servers. So if a server turns
 * one on or off, these tests fail until every method follows.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type KernelConfig, kernelConfig } from "../../../kernel/index.ts";
import type { Bounds } from "../../../model-checker/index.ts";
import { kernelConfigOf, serverSettings } from "../../../model-checker/raft/model/bounds.ts";
import { settingsOf } from "../../../portable/settings.ts";
import { kernelDefaults } from "../../../shell/server/server-options.ts";
import { settingsOf as settingsOfHostRun } from "../../host/random-run.ts";
import {
  boundsOfSchedules,
  INSTANCES,
  isPairRead,
  overtakesAWrite,
  randomSteps,
  SCOPES,
} from "../../tools/methods.ts";
import { FOLDERS } from "../../tools/tla-cases.ts";
import { expectPublished, featureTable } from "./feature-table.ts";

const switchesOf = (config: Partial<KernelConfig>) =>
  Object.entries(config)
    .flatMap(([name, value]) => (value === true ? [name] : []))
    .sort()
    .join();

/** Pair reads and overtaking both need a read or a heartbeat to show. */
const switchesIn = (all: readonly Bounds[]) =>
  all
    .filter(({ reads, storage }) => reads > 0 && storage === "overtaking")
    .map((bounds) => switchesOf(kernelConfigOf(bounds, "n1")));

const requestsIn = (text: string): readonly string[] =>
  /Requests (?:=|\\subseteq) \{([^}]*)\}/.exec(text)?.[1]?.match(/\w+/g) ?? [];

const unused = () => expect.unreachable();
const store = { load: unused, append: unused, replace: unused };
const portable = settingsOf({ id: "n1", cluster: "c", store, send: unused } as never).host.config;
const shell = kernelConfig("n1", kernelDefaults);
const steps = await randomSteps();

describe.each([
  ["quorate/shell", shell],
  ["quorate/portable", portable],
])("the settings of %s are those of", (_, config) => {
  const switches = switchesOf(config);

  it("a scope that CI exhausts, and compares with tla/Raft.tla", () => {
    const inCi = SCOPES.filter(({ runner }) => runner === "CI");
    expect(switchesIn(inCi.map(({ bounds }) => bounds))).toContain(switches);
    expect(serverSettings.window).toBeGreaterThanOrEqual(config.maxInFlight);
    expect(serverSettings.batch).toBeGreaterThanOrEqual(config.maxEntriesPerMessage);
  });

  it.each<[string, (bounds: Bounds) => boolean]>([
    ["snapshots", (it) => it.snapshots > 0],
    ["a change of members", (it) => it.changes.length > 0],
    ["a transfer", (it) => it.transfers > 0],
    ["leases", (it) => it.leaseReads],
  ])("a scope with %s that each release exhausts", (feature, hasFeature) => {
    const released = SCOPES.filter(({ runner }) => runner !== "experiment").map((it) => it.bounds);
    const expected = switchesOf({ ...config, ...(feature === "leases" && { leaseReads: true }) });
    expect(switchesIn(released.filter(hasFeature))).toContain(expected);
  });

  it("an instance of tla/Raft.tla that each release checks", () => {
    const found = INSTANCES.filter(({ runner }) => runner !== "experiment")
      .filter(({ text }) => requestsIn(text).includes("overtake") && /Query = \{\w/.test(text))
      .map(({ text }) =>
        switchesOf({
          preVote: text.includes("PreVoteEnabled = TRUE"),
          checkQuorum: text.includes("CheckQuorumEnabled = TRUE"),
          leaseReads: text.includes("LeaseReads = TRUE"),
          pairReads: requestsIn(text).includes("pair"),
        }),
      );
    expect(found).toContain(switches);
  });

  it("a tenth or more of the random schedules", async () => {
    const all = await boundsOfSchedules();
    expect(switchesIn(all).filter((it) => it === switches).length).toBeGreaterThan(all.length / 10);
  });

  it("random steps, in which a read is answered at once and a write is overtaken", () => {
    expect(steps.filter(isPairRead).map((it) => switchesOf(it.config))).toContain(switches);
    expect(steps.filter(overtakesAWrite).map((it) => switchesOf(it.config))).toContain(switches);
  });

  it("some random runs of host/", () => {
    const drawn = Array.from({ length: 10 }, (_, seed) => switchesOf(settingsOfHostRun(seed + 1)));
    expect(drawn).toContain(switches);
  });
});

it("some instance of tla/Raft.tla sets each word of Requests", () => {
  const all = requestsIn(readFileSync(join(FOLDERS.raft, "Raft.tla"), "utf8"));
  expect(all).toContain("pair");
  expect(new Set(INSTANCES.flatMap(({ text }) => requestsIn(text)))).toEqual(new Set(all));
});

it("docs/evidence.md says which method covers which feature", async () => {
  expectPublished(await featureTable(steps));
});
