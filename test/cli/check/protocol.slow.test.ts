/** `quorate check FILE.ts`: invalid files, and the JSON output. */
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { file, quorate } from "../run.ts";

const example = (name: string): string =>
  fileURLToPath(new URL(`../../../examples/protocols/${name}.ts`, import.meta.url));
const [PAXOS, PBFT] = [example("paxos"), example("pbft")];
const always = '{ "is small": { over: "process", holds: (n) => n < 3 } }';
const loop = "function loop() { for (;;); }";
const counter = (adds: number, more = ""): string =>
  `export const protocol = { processes: { a: 0 }, inputs: () => ["add"],
    step: (_, n) => (n < ${adds} ? { next: n + 1 } : null), always: ${always}, ${more} };
  ${loop}`;

describe("quorate check FILE.ts", () => {
  it("ends with 1 where a property is violated, and shows how", async () => {
    const { code, stdout } = await quorate(["check", file("counter.mjs", counter(4))]);
    expect(stdout).toContain("Violated: is small, by 3 steps, within these bounds:\n");
    expect(stdout).toContain("\n  3. a: add  -> 3\n");
    expect(code).toBe(1);
  });

  it("ends with 1 where something never happens that must", async () => {
    const never = 'sometimes: { "is 9": { over: "process", holds: (n) => n === 9 } }';
    const { code, stdout } = await quorate([
      "check",
      file("never.mjs", counter(2, never)),
      "--quiet",
    ]);
    const holds = "every property holds in every reachable state";
    expect(stdout).toBe(`Incomplete: ${holds}, but this never happened: is 9\n`);
    expect(code).toBe(1);
  });

  it("prints its bounds and figures as JSON", async () => {
    const { code, stdout } = await quorate(["check", PAXOS, "--crashes", "1", "--json"]);
    expect(JSON.parse(stdout)).toMatchObject({
      file: PAXOS,
      bounds: { network: "unordered-duplicating", crashes: 1 },
      verdict: "exhausted",
      violation: null,
    });
    expect(code).toBe(0);
  });

  it("names set semantics with the bounds, and only where they ask for it", async () => {
    const merging = `${counter(2)} export const bounds = { mergeEqual: true };`;
    const words = "equal messages in flight count as one";
    expect((await quorate(["check", file("set.mjs", merging)])).stdout).toContain(words);
    expect((await quorate(["check", file("bag.mjs", counter(2))])).stdout).not.toContain(words);
  });

  it("ends with 3 at a limit", async () => {
    const { code, stdout } = await quorate(["check", PBFT, "--max-states", "10", "--quiet"]);
    expect(stdout).toMatch(/^Stopped at the limit of states \(--max-states\): /);
    expect(code).toBe(3);
  });

  it("names the line in which a step throws", async () => {
    const text = counter(1).replace(": null)", ": nothing)");
    const { stdout } = await quorate(["check", file("throws.mjs", text)]);
    expect(stdout).toContain("throws.mjs:2: nothing is not defined\n");
  });

  it("shows the counterexample of a step that returns undefined", async () => {
    const text = counter(4).replace(": null)", ": undefined)");
    const { code, stdout } = await quorate(["check", file("undefined.mjs", text), "--quiet"]);
    expect(stdout).toMatch(/^Violated: /);
    expect(code).toBe(1);
  });

  it.each([
    [
      counter(1).replace("a: 0", "a: new Map()"),
      [],
      /: protocol.processes.a is a Map: use objects/,
    ],
    [
      counter(1).replace('["add"]', "nothing"),
      [],
      /\.mjs:1: inputs of a, called with process 0: nothing is not defined/,
    ],
    ["export const protocl = {};", [], /exports no protocol: export const protocol/],
    ["export const protocol = { processes: {} };", [], /protocol.step is missing/],
    [`${counter(1)} export const bound = {};`, [], /exports bound, which nothing reads/],
    ["export const = 1;", [], /cannot be loaded: SyntaxError: /],
    [
      counter(1).replace("a: 0", "a: []").replace("n < 1", "n.push(1)"),
      [],
      /\.mjs:2: .*it changes what it is given/,
    ],
    [counter(1).replace("n < 1", "loop()"), ["--max-seconds", "1"], /: step of a does not end/],
  ])("refuses %s with %j", async (text, flags, message) => {
    const path = file(`wrong-${Math.random()}.mjs`, text);
    const { code, stderr } = await quorate(["check", path, ...flags]);
    expect(stderr).toMatch(message);
    expect(code).toBe(2);
  });
});
