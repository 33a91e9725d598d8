import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { file, quorate, quorateJson, refusalOf, refusalTable, reportOf } from "../run.ts";

const MODULES = fileURLToPath(new URL("../../tla-checker/proofs", import.meta.url));

function textOf(module: string): string {
  return readFileSync(join(MODULES, `${module}.tla`), "utf8");
}

/** A module of `proofs` with one thing changed, in a new file. */
function changed(module: string, from: string, to: string): string {
  const parts = textOf(module).split(from);
  expect(parts).toHaveLength(2);
  return file(`${module}.tla`, parts.join(to));
}

/** A module with one variable that counts. */
function counting(name: string, units: string): string {
  const text = `---- MODULE ${name} ----\nEXTENDS Integers, FiniteSets\nVARIABLE x\n${units}\n====\n`;
  return file(`${name}.tla`, text);
}

/** The report of a proof, without the version of the solver. */
async function proofReport(...args: readonly string[]): Promise<string> {
  return (await reportOf(["tla", "prove", ...args])).replace(/Z3 [^,]*\d\.\d+/, "Z3");
}

describe("quorate tla prove, where the invariant always holds", () => {
  it.each([
    ["a lock, whatever the number of processes", "Mutex", 11],
    ["two-phase commit, with messages of different fields", "Commit", 21],
    ["a token ring of any size", "Ring", 5],
    ["a queue of any length", "Queue", 9],
    ["ballots, with quorums that are only assumed to meet", "Ballots", 7],
  ])("proves %s", async (_what, module, count) => {
    const { code, stdout } = await quorate([
      "tla",
      "prove",
      join(MODULES, `${module}.tla`),
      "--json",
    ]);
    const { verdict, conditions } = JSON.parse(stdout);
    expect(verdict).toBe("proved");
    const kinds: string[] = conditions.map(({ kind }: { kind: string }) => kind);
    expect(kinds.filter((kind) => kind !== "definedness")).toHaveLength(count);
    expect(code).toBe(0);
  });

  it("says what the proof rests on, in words", async () => {
    expect(await proofReport(join(MODULES, "Mutex.tla"))).toMatchSnapshot();
  });
});

describe("quorate tla prove, where an action breaks the invariant", () => {
  it("shows the step as two states in TLC's layout, and exits 1", async () => {
    const module = changed("Mutex", "    /\\ holder = Nobody\n", "");
    expect(await proofReport(module)).toMatchSnapshot();
  });

  it("gives the step as data with --json", async () => {
    const module = changed("Ring", "token = n /\\ isBusy'", "isBusy'");
    const { code, stdout } = await quorate(["tla", "prove", module, "--json"]);
    const { verdict, counterexample } = JSON.parse(stdout);
    expect(verdict).toBe("refuted");
    expect(counterexample).toMatchObject({
      breaks: "Inv",
      action: expect.stringMatching(/^Begin/),
    });
    expect(Object.keys(counterexample.after)).toEqual(["token", "isBusy"]);
    expect(code).toBe(1);
  });

  it("shows an initial state that is wrong", async () => {
    const units = "TypeOK == x \\in Nat\nInit == x \\in Nat\nNext == x' = x\nInv == x < 2";
    expect(await proofReport(counting("Starts", units))).toMatchSnapshot();
  });

  it("refutes a true formula that is too weak to be proved by itself", async () => {
    const path = join(MODULES, "Mutex.tla");
    const args = ["tla", "prove", path, "--invariant", "MutualExclusion"];
    expect(await quorateJson(args)).toMatchObject({
      code: 1,
      verdict: "refuted",
      counterexample: { breaks: "MutualExclusion", action: expect.stringMatching(/^Enter/) },
    });
  });
});

describe("quorate tla prove, where it cannot decide", () => {
  it("reports that as unknown and exits 3", async () => {
    const units = `TypeOK == x \\in Nat /\\ x > 2
Init == x = 3
Next == \\E y, z \\in Nat : y * y * y + z * z * z = x * x * x /\\ y > 0 /\\ z > 0 /\\ x' = 0`;
    expect(await proofReport(counting("Cubes", units), "--steps", "1000")).toMatchSnapshot();
  });
});

describe("quorate tla prove, where the module is outside its subset", () => {
  const system = "TypeOK == x \\in Nat\nInit == x = 0\nNext == x' = x + 1";

  it("names the construct and its place, and exits 2", async () => {
    const modules = {
      Operator: `${system}\nInv == Cardinality({x}) = 1`,
      Choose: `${system}\nInv == x = CHOOSE y \\in Nat : y = x`,
      Untyped: "Init == x = 0\nNext == x' = x\nInv == x = 0",
      Unassigned: "TypeOK == x \\in Nat\nInit == x = 0\nNext == TRUE",
      Subscript: `${system}\nSpec == Init /\\ [][Next]_<<>>`,
      NoInvariant: "Init == x = 0\nNext == x' = x",
      TwoKinds: `${system}\nInv == x = "a"`,
    };
    const rows = Object.entries(modules).map(([name, units]) => [counting(name, units)]);
    expect(await refusalTable(["tla", "prove"], rows)).toMatchSnapshot();
  });
});

describe("quorate tla prove, where a proof would say nothing", () => {
  it.each([
    ["no constants satisfy the assumptions", "ASSUME 1 > 2  Init == x = 0  Next == x' = x"],
    ["no state satisfies Init", "Init == x \\in 1..0  Next == x' = x"],
    ["no action is ever enabled", "Init == x = 0  Next == x < 0 /\\ x' = x"],
  ])("says that %s, and exits 3", async (_why, units) => {
    const module = counting("Vacuous", `TypeOK == x \\in Nat\n${units}`);
    expect(await proofReport(module, "--quiet")).toMatchSnapshot();
  });

  it("shows the state in which an expression has no value", async () => {
    const units = "TypeOK == x \\in 0..1\nInit == x = 0\nNext == x' = <<1>>[x]";
    expect(await proofReport(counting("Partial", units))).toMatchSnapshot();
  });
});

describe("quorate tla prove, with a configuration beside the module", () => {
  const units = `Most == 1  TypeOK == x \\in 0..Most  Init == x = 0
Flip == x' = 1 - x  Dead == x = 5 /\\ x' = 0  Next == Flip \\/ Dead  Jump == x' = 2`;

  function beside(config: string): string {
    file("Beside.cfg", config);
    return counting("Beside", units);
  }

  it("says that the instance agrees, and which action is never enabled", async () => {
    expect(await proofReport(beside("INIT Init NEXT Next"))).toMatchSnapshot();
  });

  it("proves nothing that the instance violates", async () => {
    expect(await proofReport(beside("INIT Init NEXT Jump"), "--quiet")).toMatchSnapshot();
  });

  it("does not compare an instance that replaces a definition", async () => {
    const module = beside("CONSTANT Most = 0 INIT Init NEXT Next");
    expect(await quorateJson(["tla", "prove", module])).toMatchObject({
      code: 0,
      crossCheck: { verdict: "not checked", detail: expect.stringContaining("Most") },
    });
  });
});

describe("quorate tla prove, where the module extends a proved one", () => {
  const system = "TypeOK == x \\in Nat  Init == x = 0  Next == x' = x + 2  Inv == x % 2 = 0";
  const extension = (next: string) => {
    counting("Even", system);
    const units = `VARIABLE y  Start == Init /\\ y = 0  Step == ${next} /\\ y' = x
Old == y \\in Nat /\\ y # 1  NotOne == x # 1  Grows == x' > x`;
    return file("Late.tla", `---- MODULE Late ----\nEXTENDS Even\n${units}\n====\n`);
  };
  const flags = "--init Start --next Step --invariant Old --lemmas NotOne".split(" ");

  it("takes the other's invariant for granted, and says so", async () => {
    const more = ["--assume", "Even", "--step-properties", "Grows"];
    expect(await proofReport(extension("Next"), ...flags, ...more)).toMatchSnapshot();
  });

  it("shows a step that the other does not allow", async () => {
    const module = extension("x' = x + 1");
    expect(await proofReport(module, ...flags, "--assume", "Even")).toMatchSnapshot();
  });

  it("refuses to assume a module that is not extended", async () => {
    const words = ["tla", "prove", extension("Next"), ...flags, "--assume", "Odd"];
    expect(await refusalOf(words)).toMatchSnapshot();
  });

  it("refuses a field of FILE.proof.json that it does not know", async () => {
    file("Misspelt.proof.json", '{ "invariant": "Inv" }');
    expect(await refusalOf(["tla", "prove", counting("Misspelt", system)])).toMatchSnapshot();
  });
});
