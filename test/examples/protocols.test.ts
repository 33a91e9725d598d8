/** The protocols of `examples/protocols`: their states are counted, and their bugs are found. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import * as paxos from "../../examples/protocols/paxos.ts";
import * as byzantine from "../../examples/protocols/pbft.ts";
import * as twoPhaseCommit from "../../examples/protocols/two-phase-commit.ts";
import { checkProtocol } from "../../model-checker/index.ts";
import { quorate } from "../cli/run.ts";
import { blocksOf } from "../tools/pages.ts";
import { expectSameCount } from "../tools/protocols.ts";

describe("two-phase commit", () => {
  const { protocol, bounds } = twoPhaseCommit;

  it("has the 288 states of its specification", async () => {
    expect(await expectSameCount(protocol, bounds, "TwoPhaseCommit")).toBe(288);
  });

  it("survives crashes, because everything is on disk before it is told", async () => {
    const found = await checkProtocol(protocol, { ...bounds, crashes: 2 });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it("breaks if a participant forgets in a crash that it is prepared", async () => {
    const { restart: _, ...forgetful } = protocol;
    const found = await checkProtocol(forgetful, { ...bounds, crashes: 1 });
    expect(found.violation?.property).toBe("all decide alike");
    expect(found.violation?.steps).toHaveLength(9);
  });
});

describe("Paxos", () => {
  const { protocol, bounds } = paxos;

  it("has the 14,265 states of its specification", async () => {
    expect(await expectSameCount(protocol, bounds, "Paxos")).toBe(14_265);
  });

  it("chooses one value, with three proposers and a crash", async () => {
    const found = await checkProtocol(paxos.paxos(["x", "y", "z"]), { ...bounds, crashes: 1 });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it.each<[string, typeof protocol, number]>([
    [
      "a proposer ignores what acceptors have accepted",
      {
        ...protocol,
        step: (name, process, event) =>
          event.kind === "message" && event.message.kind === "promise"
            ? protocol.step(name, process, {
                ...event,
                message: { kind: "promise", accepted: null },
              })
            : protocol.step(name, process, event),
      },
      0,
    ],
    [
      "an acceptor breaks its promise",
      {
        ...protocol,
        step: (name, process, event) =>
          event.kind === "message" && event.message.kind === "accept"
            ? protocol.step(name, { ...process, promised: 0 } as typeof process, event)
            : protocol.step(name, process, event),
      },
      0,
    ],
    [
      "an acceptor forgets its promise in a crash",
      { ...protocol, restart: (name) => protocol.processes[name] as paxos.Process },
      1,
    ],
  ])("chooses two values if %s", async (_, broken, crashes) => {
    const found = await checkProtocol(broken, { ...bounds, crashes });
    expect(found.violation?.property).toBe("only one value is chosen");
  });
});

describe("PBFT with one Byzantine replica", () => {
  const { bounds, pbft } = byzantine;
  const ruleBroken = "no two replicas execute different requests";

  it("agrees with 4 replicas", async () => {
    const found = await checkProtocol(pbft(4), bounds);
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it.each(["r1", "r2"])("does not agree with 3 if %s is Byzantine", async (faulty) => {
    const found = await checkProtocol(pbft(3), { ...bounds, byzantine: [faulty] });
    expect(found.violation?.property).toBe(ruleBroken);
  });

  it("does not agree with 3: the primary equivocates", async () => {
    const found = await checkProtocol(pbft(3), bounds);
    expect(found.violation?.steps.map(({ action }) => action.kind)).toEqual(Array(4).fill("lie"));
  });

  it.each<[string, byzantine.PbftBugs]>([
    ["r0", { skipsCommits: true }],
    ["r0", { trustsClaims: true }],
    ["r1", { trustsPrimary: true }],
  ])("does not agree with 4 if %s is Byzantine and a rule is left out: %j", async (faulty, bug) => {
    const found = await checkProtocol(pbft(4, bug), { ...bounds, byzantine: [faulty] });
    expect(found.violation?.property).toBe(ruleBroken);
  });
});

describe("the tutorial", () => {
  const root = fileURLToPath(new URL("../..", import.meta.url));
  const file = join(root, "docs/your-protocol.md");
  const example = readFileSync(join(root, "examples/protocols/two-phase-commit.ts"), "utf8");
  const withoutTime = (text: string): string => text.replace(/in [\d.]+ s\b/, "in 0.1 s");

  it("shows the example, and what the command says of it", async () => {
    const page = readFileSync(file, "utf8");
    const blocks = blocksOf(page);
    let program = blocks.find(({ info }) => info === "ts")?.text ?? "";
    let renewed = page;
    mkdirSync(join(root, ".tmp"), { recursive: true });
    const folder = mkdtempSync(join(root, ".tmp/tutorial-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const [i, { info, text }] of blocks.entries()) {
      if (info === "diff")
        program = program.replace("  always:", `${text.replace(/^\+/gm, "")}  always:`);
      const [, flags] = /^npx quorate check two-phase-commit.ts(.*)\n$/.exec(text) ?? [];
      if (flags === undefined) continue;
      const path = join(folder, `${i}.ts`);
      writeFileSync(path, program);
      const words = flags.split(" ").filter(Boolean);
      const { stdout, stderr } = await quorate(["check", path, ...words]);
      expect(stderr).toBe("");
      const shown = `${text}\`\`\`\n\n\`\`\`text\n`;
      const at = renewed.indexOf(shown, renewed.indexOf(blocks[i - 1]?.text ?? "")) + shown.length;
      const end = renewed.indexOf("```", at);
      renewed = renewed.slice(0, at) + withoutTime(stdout) + renewed.slice(end);
    }
    if (process.env["QUORATE_REWRITE"]) writeFileSync(file, renewed);
    else expect(page, "renew it with QUORATE_REWRITE=1").toBe(renewed);
    expect(program).toBe(example);
  });
});
