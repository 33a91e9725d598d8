import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import {
  file,
  quorate,
  quorateJson,
  quorateProcess,
  refusalOf,
  refusalTable,
  reportOf,
  TERMINAL,
} from "../run.ts";

const MODELS = fileURLToPath(new URL("../../tla-checker/modules", import.meta.url));

/** A module of the corners, with its own configuration or another. */
function corner(module: string, config = module): readonly string[] {
  const path = join(MODELS, `${module}.tla`);
  return ["tla", "check", path, "--config", join(MODELS, `${config}.cfg`)];
}

/** A new module with its configuration; both are named after it. */
function written(name: string, units: string, config: string): string {
  file(`${name}.cfg`, config);
  const text = `---- MODULE ${name} ----\nEXTENDS Naturals\n${units}\n====\n`;
  return file(`${name}.tla`, text);
}

const COUNTER = "VARIABLES x, y\nInit == x = 0 /\\ y = {}\nUp(n) == x' = x + n /\\ y' = {x}";

/** Counts without end. */
function endless(): string {
  const next = `${COUNTER}\nNext == Up(1)`;
  return written("Endless", next, "INIT Init NEXT Next");
}

describe("quorate tla check, where everything holds", () => {
  it.each([[[]], [["--quiet"]]])("gives TLC's figures, with %j", async (flags) => {
    expect(await reportOf([...corner("Messages"), ...flags])).toMatchSnapshot();
  });

  it("takes the configuration of the same name where none is given", async () => {
    const result = await quorateJson(["tla", "check", join(MODELS, "Counter.tla")]);
    expect(result).toMatchObject({ code: 0, config: join(MODELS, "Counter.cfg") });
  });

  it("prints one JSON object with --json, its names those of check", async () => {
    const { code, stdout } = await quorate([...corner("Messages"), "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toEqual({
      verdict: "exhausted",
      gaps: [],
      unchecked: ["DebugOneLeaderInv"],
      liveness: null,
      loop: null,
      witnesses: [],
      stoppedBy: null,
      module: join(MODELS, "Messages.tla"),
      config: join(MODELS, "Messages.cfg"),
      distinct: 277,
      generated: 809,
      depth: 10,
      queue: 0,
      seconds: expect.any(Number),
      expectedCollisions: expect.any(Number),
      peakMemoryBytes: expect.any(Number),
      actions: expect.arrayContaining([
        { name: "Timeout", generated: expect.any(Number), distinct: expect.any(Number) },
      ]),
      properties: [
        { name: "TypeInv", kind: "invariant", result: "holds" },
        { name: "OneLeaderInv", kind: "invariant", result: "holds" },
        { name: "TermProp", kind: "property", result: "holds" },
        { name: "GrowProp", kind: "property", result: "holds" },
      ],
      leftOut: [],
      violation: null,
      trace: null,
    });
  });

  it("finds modules in the folder of the module and in each --library", async () => {
    const units =
      "Base == INSTANCE LayersBase\nVARIABLE x\nInit == x = 0\nNext == x' = IF x = 0 THEN 1 ELSE 0";
    const module = written("Libraries", units, "INIT Init NEXT Next");
    expect(await refusalOf(["tla", "check", module])).toMatch(/LayersBase .*FOLDER/);
    const words = ["tla", "check", module, "--library", "/", "--library", MODELS];
    expect(await quorateJson(words)).toMatchObject({ code: 0, verdict: "exhausted" });
  });
});

describe("quorate tla check, where something is violated", () => {
  it("prints the trace in TLC's layout, and its coverage with --verbose", async () => {
    // A process of its own: strings are ordered by when they were first seen.
    const words = [...corner("Messages", "Messages-debug"), "--verbose"];
    expect(await reportOf(words, quorateProcess)).toMatchSnapshot();
  });

  it("gives the trace as data with --json", async () => {
    const { code, stdout } = await quorate([...corner("Deadlock"), "--json"]);
    expect(code).toBe(1);
    const { verdict, violation, trace } = JSON.parse(stdout);
    expect(verdict).toBe("violated");
    expect(violation).toEqual({ kind: "deadlock", name: "deadlock" });
    expect(trace).toHaveLength(4);
    expect(trace[0]).toMatchObject({ action: null, at: null });
    expect(trace[1].at).toMatch(/^line \d+, col \d+ to line \d+, col \d+ of module Deadlock$/);
  });

  it.each([
    ["a deadlock", corner("Deadlock")],
    ["a property", corner("Subscripts", "Subscripts-falls")],
    ["an assumption", corner("Assumptions", "Assumptions-false")],
  ])("tells %s", async (_what, args) => {
    expect(await reportOf([...args, "--quiet"])).toMatchSnapshot();
  });

  it("prints the behaviour that leads to a failed Assert, and exits 1", async () => {
    const units =
      "VARIABLE x\nInit == x = 0\nT == INSTANCE TLC\nNext == x' = x + 1 /\\ T!Assert(x < 2, 7)";
    const module = written("Asserting", units, "INIT Init NEXT Next");
    expect(await reportOf(["tla", "check", module])).toMatchSnapshot();
  });

  it("prints the behaviour that leads to an expression without a value, and exits 2", async () => {
    const units = "VARIABLE x\nInit == x = 0\nNext == x' = x + <<1, 1>>[x + 1]";
    const module = written("Outside", units, "INIT Init NEXT Next");
    expect(await reportOf(["tla", "check", module])).toMatchSnapshot();
    const data = JSON.parse((await quorate(["tla", "check", module, "--json"])).stdout);
    expect(data.violation).toMatchObject({ kind: "error", at: expect.stringMatching(/^line 5, /) });
    expect(data.trace).toHaveLength(3);
  });

  it("lets behaviours end with --no-deadlock", async () => {
    const result = await quorateJson([...corner("Deadlock"), "--no-deadlock"]);
    const gaps = ["the configuration has no INVARIANT or PROPERTY"];
    expect(result).toMatchObject({ violation: null, verdict: "exhausted", gaps });
  });

  it("shows what the ALIAS of the configuration makes of a state", async () => {
    const units = `${COUNTER}\nNext == Up(2)\nSmall == x < 3\nShown == [before |-> x, next |-> x']`;
    const module = written("Aliased", units, "INIT Init NEXT Next INVARIANT Small ALIAS Shown");
    const { stdout } = await quorate(["tla", "check", module]);
    const lines = ["/\\ before = 2", "/\\ next = 4"];
    for (const line of lines) expect(stdout.split("\n")).toContain(line);
    expect(stdout).not.toContain("y = ");
  });
});

describe("quorate tla check, on liveness", () => {
  const wheel = (name: string, config: string) =>
    written(
      name,
      "VARIABLE x\nNext == x' \\in {1, x + 1} \\ {x}\nSmall == x < 3\nLazy == x = 0 /\\ [][Next]_x\n" +
        "Fair == Lazy /\\ WF_x(Next)\nLeaves == <>(x = 1)\nRests == <>[](x = 1)\n" +
        "Rising == Fair /\\ <>(x = 5)",
      `${config} CONSTRAINT Small`,
    );

  it("prints a lasso in TLC's layout", async () => {
    const module = wheel("Lasso", "SPECIFICATION Fair PROPERTY Rests");
    expect(await reportOf(["tla", "check", module])).toMatchSnapshot();
    const { loop } = JSON.parse((await quorate(["tla", "check", module, "--json"])).stdout);
    expect(loop).toMatchObject({ backTo: 2, action: "Next", isUpToView: false });
  });

  it("says what a finite counterexample assumes", async () => {
    const units = "VARIABLE x\nNext == x' = x + 1\nSpec == x = 0 /\\ [][Next]_x /\\ WF_x(Next)";
    const more = "Small == x < 3\nStays == x = 0 => [](x < 2)";
    const config = "SPECIFICATION Spec PROPERTY Stays CONSTRAINT Small";
    const words = ["tla", "check", written("Closed", `${units}\n${more}`, config)];
    expect(await reportOf([...words, "--quiet"])).toMatchSnapshot();
    const { violation } = JSON.parse((await quorate([...words, "--json"])).stdout);
    expect(violation).toEqual({ kind: "property", name: "Stays", mayBeUnfair: true });
  });

  it("says why a behaviour may stutter", async () => {
    const module = wheel("Stutter", "SPECIFICATION Lazy PROPERTY Leaves");
    expect(await reportOf(["tla", "check", module])).toMatchSnapshot();
  });

  it("calls a property vacuous if no behaviour is fair", async () => {
    const { code, stdout } = await quorate([
      "tla",
      "check",
      wheel("Vacuous", "SPECIFICATION Rising PROPERTY Rests"),
      "--json",
    ]);
    expect(JSON.parse(stdout).properties).toEqual([
      { name: "Rests", kind: "property", result: "vacuous" },
    ]);
    expect(code).toBe(1);
  });

  it("says what a constraint cut off", async () => {
    const module = wheel("Cut", "SPECIFICATION Fair PROPERTY Leaves");
    expect(await reportOf(["tla", "check", module, "--quiet"])).toMatchSnapshot();
  });
});

describe("quorate tla check --without-liveness", () => {
  it("says in the verdict which properties were not checked", async () => {
    const units = "VARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nP == <>(x = 2)\nQ == [](x < 2)";
    const module = written("Future", units, "INIT Init NEXT Next PROPERTIES P Q");
    const words = ["tla", "check", module, "--without-liveness", "--quiet"];
    expect(await reportOf(words)).toMatchSnapshot();
  });
});

describe("quorate tla check, cut short", () => {
  it("exits 3 at a limit", async () => {
    const words = ["tla", "check", endless(), "--max-states", "100", "--quiet"];
    expect(await reportOf(words)).toMatchSnapshot();
    const timed = await quorate(["tla", "check", endless(), "--max-seconds", "0.1", "--json"]);
    expect(JSON.parse(timed.stdout)).toMatchObject({ verdict: "limit", stoppedBy: "seconds" });
    expect(timed.code).toBe(3);
  });

  it("says at SIGINT what was covered and exits 130", async () => {
    const words = ["tla", "check", endless(), "--json"];
    const ran = await quorate(words, { preload: TERMINAL, signal: "SIGINT" });
    expect(ran.stderr.split("\r\u001b[2K")[1]).toMatch(/^[\d,]+ states {2}depth \d+ /);
    expect(JSON.parse(ran.stdout)).toMatchObject({ stoppedBy: "interrupted", violation: null });
    expect(ran.code).toBe(130);
  });
});

describe("quorate tla check, where the input is wrong", () => {
  const faulty = (name: string, units: string, config = "INIT Init NEXT Next"): string =>
    written(name, `${COUNTER}\n${units}`, config);

  it("tells the error and its place, shows the line with carets, and exits 2", async () => {
    const rows = [
      [faulty("Unread", "Next == Up(1")],
      [faulty("Unknown", "Next == Down(1)")],
      [faulty("Wrong", 'Next == Up(1)\nASSUME 1 + "a" = 2')],
      [faulty("Configured", "Next == Up(1)", "INIT Init\nNEXXT Next")],
      [faulty("Shown", "Next == /\\ Up(1)\n        /\\ Down(x, y)")],
      ["/nowhere/at/all.tla"],
    ];
    expect(await refusalTable(["tla", "check"], rows)).toMatchSnapshot();
  });

  it("refuses bad usage", async () => {
    const rows = [["check"], ["chekc"], ["check", "x.tla", "--max-states", "0"]];
    expect(await refusalTable(["tla"], rows)).toMatchSnapshot();
  });
});

describe("quorate tla check --help", () => {
  it("explains itself, and what depth means", async () => {
    const { code, stdout } = await quorate(["tla", "check", "--help"]);
    for (const part of ["--config FILE", "--library DIR", "--without-liveness", "EXIT CODES"]) {
      expect(stdout).toContain(part);
    }
    expect(stdout).toContain("the number of states, the first included");
    expect(code).toBe(0);
  });
});
