/** The host of docs/hosts.md, built as the page says, and variants of it. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import {
  type HostRule,
  type HostWithOutcomes,
  hostFaultKinds,
  type StrictHostEnvironment,
  simulateHost,
} from "../../../simulator/index.ts";
import { IN_PACKAGE, newFolder } from "../../tools/folders.ts";
import { blocksOf } from "../../tools/pages.ts";

type Edit = readonly [find: string, replace: string];
type Start = (env: StrictHostEnvironment) => HostWithOutcomes;

const ROOT = join(import.meta.dirname, "../../..");
const page = readFileSync(join(ROOT, "docs/hosts.md"), "utf8");
const listing = blocksOf(page).find(({ text }) => text.includes("function start(env"))?.text ?? "";
const STEP = /(After|Before|Replace) `([^`]+)`:\n\n {3}```ts\n([^`]+)```/g;
const COMPACTION = [...page.matchAll(STEP)].map(([, how, place = "", code]): Edit => {
  return [place, `${how === "After" ? place : ""}${code}${how === "Before" ? place : ""}`];
});
const USUAL = { seed: 1, shrink: false };
const STRICT = { ...USUAL, strict: true };

function fileWith(edits: readonly Edit[]): string {
  let source = listing;
  for (const [find, replace] of edits) {
    expect(source.split(find), find).toHaveLength(2);
    source = source.replace(find, replace);
  }
  const file = join(newFolder(IN_PACKAGE), "host.ts");
  writeFileSync(file, `${source}\nexport { start, simulateHost };`);
  return file;
}

async function hostWith(...edits: readonly Edit[]): Promise<Start> {
  return (await import(pathToFileURL(fileWith(edits)).href)).start;
}

describe("after the steps of Compact the log, the host", () => {
  it("has no type errors", () => {
    expect(COMPACTION).toHaveLength(page.match(/^ {3}```ts/gm)?.length ?? -1);
    const config = join(fileWith(COMPACTION), "../tsconfig.json");
    writeFileSync(
      config,
      JSON.stringify({ extends: "../../tsconfig.json", include: ["*.ts"], exclude: [] }),
    );
    execFileSync(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc"), "-p", config], {
      stdio: "inherit",
    });
  });

  it("passes with every fault", async () => {
    const transfer =
      'transferLeadership: (to) => handle({ kind: "transfer-leadership", to, ticket() {} }),';
    const start = await hostWith(...COMPACTION, ["changeMembers:", `${transfer} changeMembers:`]);
    const { counts } = simulateHost(start, { ...STRICT, runs: 25 });
    const effects = ["failed sends", "failed writes", "hung writes", "slow transfers", "stops"];
    const requests = ["changes of members", "leadership transfers"];
    expect(Object.keys(counts)).toEqual(
      expect.arrayContaining([...Object.keys(hostFaultKinds), ...effects, ...requests]),
    );
  });

  it.each<[string, HostRule, ...Edit]>([
    ["send-error", "Applies What Is Committed", "return stop(error);", "throw error;"],
    [
      "write-error",
      "Persisted Means Durable",
      "}), stop);",
      '}), () => handle({ kind: "written" }));',
    ],
    ["write-error", "Progress", "env.stop(error);", ""],
    ["write-error", "Servers Run", "env.stop(error);", 'env.stop(new Error("another cause"));'],
    ["hung-write", "A Hung Leader Is Replaced", " && env.now() < hangsAt", ""],
    ["distant-follower", "No Flood Of Snapshots", "!lags", "true"],
    [
      "slow-snapshot new-server",
      "No Flood Of Snapshots",
      "env.sendSnapshot(",
      "((it, bytes, done) => (env.send(it, bytes), env.after(1, () => done(true))))(",
    ],
    [
      "partition",
      "Requests End",
      "reply({ kind: answer.kind ===",
      'answer.kind !== "unknown" && reply({ kind: answer.kind ===',
    ],
    [
      "new-server",
      "Servers Run",
      "(env.bootstrap)",
      "(env.bootstrap.voters[0].length && env.bootstrap)",
    ],
  ])("under %s breaks %s without %s", async (faults, rule, ...edit) => {
    const start = await hostWith(...COMPACTION, edit);
    // These faults have runs of their own, which need no luck.
    const size = /hung|distant|send/.test(faults) ? { runs: 1, length: 1 } : {};
    expect(() => simulateHost(start, { ...STRICT, ...size, faults: faults.split(" ") })).toThrow(
      `${rule}: `,
    );
  });
});

describe("with the default faults, a host", () => {
  it("fails if it takes its members from its settings at each start", async () => {
    const reset = "durable.snapshot.configuration = env.bootstrap;";
    const start = await hostWith(...COMPACTION, ["let host =", `${reset} let host =`]);
    expect(() => simulateHost(start, USUAL)).toThrow("Restart Recovers What Was Persisted: ");
  });

  it("fails if it garbles text beyond ASCII", async () => {
    const garbled = 'JSON.parse(Buffer.from(JSON.stringify(action.message)).toString("latin1"))';
    const start = await hostWith(["env.send(action.message)", `env.send(${garbled})`]);
    expect(() => simulateHost(start, USUAL)).toThrow("Sends What The Kernel Asked: ");
  });

  it("fails if its messages lose the learners, although only the trial run changes members", async () => {
    const lossy = '(key, value) => (key === "learners" ? [] : value)';
    const sent = `env.send(JSON.parse(JSON.stringify(action.message, ${lossy})))`;
    const start = await hostWith(["env.send(action.message)", sent]);
    expect(() => simulateHost(start, { ...USUAL, runs: 1 })).toThrow("Sends What The Kernel Asked");
  });

  it("fails if it throws at a configuration that its changeMembers has proposed", async () => {
    const refusal = `if (action.message.entries?.some((it) => it.payload.kind === "configuration"))
      throw new Error("no codec for configurations"); else env.send(action.message)`;
    const start = await hostWith(["env.send(action.message)", `{ ${refusal} }`]);
    expect(() => simulateHost(start, { ...USUAL, runs: 1 })).toThrow(/Servers Run: .*no codec/);
  });

  it("passes if its changeMembers has other parameters", async () => {
    const start = await hostWith([
      "(voters, learners) =>",
      "({ voters: [...voters], learners }) =>",
    ]);
    const { counts } = simulateHost(start, { ...USUAL, runs: 5 });
    expect(counts).not.toHaveProperty("member-change");
  });
});

describe("a state machine on disk", () => {
  const ON_DISK: readonly Edit[] = [
    [
      "let appliedIndex = 0;",
      `let appliedIndex;
      [appliedIndex, commands] = JSON.parse(env.disk.read("machine") ?? "[0, []]");`,
    ],
    [
      "appliedIndex = index;",
      `appliedIndex = Math.max(appliedIndex, index);
      env.disk.write("machine", JSON.stringify([appliedIndex, commands]), () => {});`,
    ],
  ];
  const SKIP: Edit = ['=== "command"', '=== "command" && index > appliedIndex'];

  it.each([1, 3])("passes on %i servers if it skips the entries that it has", async (servers) => {
    const { counts } = simulateHost(await hostWith(...ON_DISK, SKIP), {
      ...STRICT,
      runs: 6,
      servers,
    });
    expect(counts).toHaveProperty("crash");
  });

  it("fails if it would apply them again, even in runs without a crash", async () => {
    const start = await hostWith(...ON_DISK);
    expect(() => simulateHost(start, { ...USUAL, faults: [] })).toThrow(
      "Applies What Is Committed: ",
    );
  });
});
