/** `quorate check FILE.ts`: invalid files, and the JSON output. */
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { file, quorate, quorateJson, refusalTable, reportOf } from "../run.ts";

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
  const never = 'sometimes: { "is 9": { over: "process", holds: (n) => n === 9 } }';

  it.each([
    ["a violation", counter(4)],
    ["an unreached witness", counter(2, never)],
    ["a pass with set semantics", `${counter(2)} export const bounds = { mergeEqual: true };`],
    ["the line in which a step throws", counter(1).replace(": null)", ": nothing)")],
  ])("reports %s", async (kind, text) => {
    const path = file(`${kind.replaceAll(" ", "-")}.mjs`, text);
    expect(await reportOf(["check", path])).toMatchSnapshot();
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

  it("makes random runs, and names what they did not evaluate", async () => {
    const { code, stdout } = await quorate([
      "check",
      example("outbox"),
      "--random",
      "--runs",
      "20",
    ]);
    expect(stdout).toMatch(/^Tested: .* 20 random runs.*Not evaluated: "every order is charged"/s);
    expect(code).toBe(0);
  });

  it("saves a counterexample with bigints, and replays it", async () => {
    const text = counter(4).replace("a: 0", "a: 0n").replace("n + 1", "n + 1n");
    const [broken, trace] = [file("big.mjs", text), file("trace.json")];
    const found = await quorateJson(["check", broken, "--random", "--trace", trace]);
    expect(found).toMatchObject({ code: 1, verdict: "violated" });
    expect(await reportOf(["check", broken, "--replay", trace])).toMatch(/a: 3n.*exit code 1/s);
    const fixed = file("fixed.mjs", text.replace("n + 1n", "1n"));
    expect(await reportOf(["check", fixed, "--replay", trace])).toMatch(/^Replayed.*exit code 0/s);
  });

  it("ends with 3 at a limit", async () => {
    const result = await quorateJson(["check", PBFT, "--max-states", "10"]);
    expect(result).toMatchObject({ code: 3, stoppedBy: "states" });
  });

  it("prints at a limit the command for random runs within the same bounds", async () => {
    const { stdout } = await quorate(["check", PBFT, "--max-states", "10", "--crashes", "1"]);
    const [, command = ""] = /random runs: npx quorate (.*)/.exec(stdout) ?? [];
    expect(command).toBe(`check ${PBFT} --random --crashes 1`);
    const { bounds } = await quorateJson([...command.split(" "), "--runs", "1"]);
    expect(bounds).toMatchObject({ crashes: 1 });
  });

  it("shows the counterexample of a step that returns undefined", async () => {
    const path = file("undefined.mjs", counter(4).replace(": null)", ": undefined)"));
    expect(await quorateJson(["check", path])).toMatchObject({ code: 1, verdict: "violated" });
  });

  it("refuses an invalid protocol, with the place of its error", async () => {
    const table = await refusalTable(
      ["check"],
      [
        [file("map.mjs", counter(1).replace("a: 0", "a: new WeakMap()"))],
        [file("throws.mjs", counter(1).replace('["add"]', "nothing"))],
        [file("misspelt.mjs", "export const protocl = {};")],
        [file("no-step.mjs", "export const protocol = { processes: {} };")],
        [file("stray.mjs", `${counter(1)} export const bound = {};`)],
        [file("kept.mjs", `${counter(1)}\nconst bounds = {};`)],
        [file("syntax.mjs", "export const = 1;")],
        [file("loops.mjs", counter(1).replace("n < 1", "loop()")), "--max-seconds", "1"],
      ],
    );
    expect(table).toMatchSnapshot();
  });
});
