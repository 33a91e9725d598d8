import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { file, quorate } from "../run.ts";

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
    const { stdout } = await quorate(["tla", "prove", join(MODULES, "Mutex.tla")]);
    const [sentence, ...lines] = stdout.split("\n");
    const claim = "TypeOK and Inv hold in every reachable state, for any constants";
    expect(sentence).toBe(`Proved: ${claim}`);
    expect(lines).toContain("  - nobody is no process (ASSUME, line 5)");
    expect(lines).toContain("  - behaviours start in Init and take only steps of Next");
  });
});

describe("quorate tla prove, where an action breaks the invariant", () => {
  it("shows the step as two states in TLC's layout, and exits 1", async () => {
    const module = changed("Mutex", "    /\\ holder = Nobody\n", "");
    const { code, stdout } = await quorate(["tla", "prove", module]);
    expect(stdout).toMatch(/^Not proved: Enter can break MutualExclusion\n/);
    expect(stdout).toContain("\nConstants\n/\\ Process = {p1, p2}\n");
    expect(stdout).toMatch(/\nState 1\n\/\\ state = \(p1 :> "/);
    expect(stdout).toMatch(/\nState 2: <Enter\(p\d\) line 20, col 1 to .* of module Mutex>\n\/\\ /);
    expect(code).toBe(1);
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
    const { code, stdout } = await quorate(["tla", "prove", counting("Starts", units)]);
    expect(stdout).toMatch(/^Not proved: Inv does not hold at first\n/);
    expect(stdout).toContain("\nState 1: <Initial predicate>\n/\\ x = 2\n");
    expect(code).toBe(1);
  });

  it("says that a true formula is too weak to be proved by itself", async () => {
    const path = join(MODULES, "Mutex.tla");
    const args = ["tla", "prove", path, "--invariant", "MutualExclusion"];
    const { code, stdout } = await quorate(args);
    expect(stdout).toMatch(/^Not proved: Enter can break MutualExclusion\n/);
    expect(stdout).toContain("invariant is too weak: add a conjunct that excludes it.");
    expect(code).toBe(1);
  });
});

describe("quorate tla prove, where it cannot decide", () => {
  it("reports that as unknown and exits 3", async () => {
    const units = `TypeOK == x \\in Nat /\\ x > 2
Init == x = 3
Next == \\E y, z \\in Nat : y * y * y + z * z * z = x * x * x /\\ y > 0 /\\ z > 0 /\\ x' = 0`;
    const args = ["tla", "prove", counting("Cubes", units), "--steps", "1000"];
    const { code, stdout } = await quorate(args);
    expect(stdout).toMatch(
      /^Unknown: \d+ of \d+ conditions? proved, and no counterexample found\n/,
    );
    expect(code).toBe(3);
  });
});

describe("quorate tla prove, where the module is outside its subset", () => {
  const system = "TypeOK == x \\in Nat\nInit == x = 0\nNext == x' = x + 1";

  it.each([
    ["an operator", `${system}\nInv == Cardinality({x}) = 1`, /:7:8: .* the operator Cardinality/],
    ["CHOOSE", `${system}\nInv == x = CHOOSE y \\in Nat : y = x`, /:7:12: .* CHOOSE: declare/],
    ["a missing kind of value", "Init == x = 0\nNext == x' = x\nInv == x = 0", /add a conjunct x/],
    ["a variable left open", "TypeOK == x \\in Nat\nInit == x = 0\nNext == TRUE", /what x becomes/],
    [
      "a Spec that lets a variable change freely",
      `${system}\nSpec == Init /\\ [][Next]_<<>>`,
      /:7:1: .* subscript does not list x/,
    ],
    ["no invariant", "Init == x = 0\nNext == x' = x", /--invariant NAME/],
    ["values of two kinds", `${system}\nInv == x = "a"`, /:7:8: .* a number with a string/],
  ])("names %s and its place, and exits 2", async (_what, units, message) => {
    const { code, stdout, stderr } = await quorate(["tla", "prove", counting("Outside", units)]);
    expect(stderr).toMatch(message);
    expect(stdout).toBe("");
    expect(code).toBe(2);
  });
});

describe("quorate tla prove, where a proof would say nothing", () => {
  it.each([
    ["no constants satisfy the assumptions", "ASSUME 1 > 2  Init == x = 0  Next == x' = x"],
    ["no state satisfies Init", "Init == x \\in 1..0  Next == x' = x"],
    ["no action is ever enabled", "Init == x = 0  Next == x < 0 /\\ x' = x"],
  ])("says that %s, and exits 3", async (why, units) => {
    const module = counting("Vacuous", `TypeOK == x \\in Nat\n${units}`);
    const { code, stdout } = await quorate(["tla", "prove", module, "--quiet"]);
    expect([code, stdout]).toEqual([3, `Vacuous: ${why}\n`]);
  });

  it("shows the state in which an expression has no value", async () => {
    const units = "TypeOK == x \\in 0..1\nInit == x = 0\nNext == x' = <<1>>[x]";
    const { code, stdout } = await quorate(["tla", "prove", counting("Partial", units)]);
    expect(stdout).toMatch(/^Not proved: the expression at line 6, col 14 may have no value/);
    expect(stdout).toContain("\nState 1\n/\\ x = 0\n");
    expect(code).toBe(1);
  });
});

describe("quorate tla prove, with a configuration beside the module", () => {
  const units = `Most == 1  TypeOK == x \\in 0..Most  Init == x = 0
Flip == x' = 1 - x  Dead == x = 5 /\\ x' = 0  Next == Flip \\/ Dead  Jump == x' = 2`;

  it.each([
    ["INIT Init NEXT Next", "agrees", /^Proved: .*; never enabled: Dead\n/, 0],
    ["INIT Init NEXT Jump", "violated", /^Not proved: TypeOK is violated in the instance/, 1],
    ["CONSTANT Most = 0 INIT Init NEXT Next", "not checked", /but with another Most/, 0],
  ])("cross-checks %s: %s", async (config, verdict, words, exit) => {
    file("Beside.cfg", config);
    const { code, stdout } = await quorate(["tla", "prove", counting("Beside", units)]);
    expect(stdout).toContain(`Beside.cfg (${verdict})`);
    expect(stdout).toMatch(words);
    expect(code).toBe(exit);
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
    const { code, stdout } = await quorate(["tla", "prove", extension("Next"), ...flags, ...more]);
    expect(stdout).toMatch(
      /^Proved: .* and Grows of every step, .* given what is proved of Even\n/,
    );
    expect(stdout).toContain("`quorate tla prove Even.tla` proves TypeOK, Inv");
    expect(code).toBe(0);
  });

  it("shows a step that the other does not allow", async () => {
    const words = ["tla", "prove", extension("x' = x + 1"), ...flags, "--assume", "Even"];
    const { code, stdout } = await quorate(words);
    expect(stdout).toMatch(/^Not proved: Even may not allow the step \(Step\)\n/);
    expect(stdout).toContain("\nState 2: <Step ");
    expect(code).toBe(1);
  });

  it("refuses to assume a module that is not extended", async () => {
    const words = ["tla", "prove", extension("Next"), ...flags, "--assume", "Odd"];
    const { code, stderr } = await quorate(words);
    expect([code, stderr]).toEqual([2, expect.stringContaining("Odd cannot be assumed")]);
  });

  it("refuses a field of FILE.proof.json that it does not know", async () => {
    file("Misspelt.proof.json", '{ "invariant": "Inv" }');
    const { code, stderr } = await quorate(["tla", "prove", counting("Misspelt", system)]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('wrong field "invariant"')]);
  });
});
