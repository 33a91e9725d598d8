/** `--with FILE` in `check` and `replay`. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { IN_PACKAGE, suiteFolder } from "../../tools/folders.ts";
import { quorate, quorateJson, quorateProcess, refusalOf } from "../run.ts";

const folder = suiteFolder(IN_PACKAGE);
const BOUNDS = "--servers 2 --terms 1 --log 3 --proposals 2 --crashes 0 --messages 2 --loss";
const check = ["check", ...BOUNDS.split(" "), "--no-conform"];

function moduleOf(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, `import { invariant, reachable, SERVER } from "quorate/spec";\n${text}`);
  return file;
}

const atMost = (most: number) =>
  `invariant("server", "Short Logs", "Logs are short.", (fail, { durable: { entries } }) =>
    entries.length <= ${most} || fail\`\${SERVER} has stored \${entries.length} entries\`)`;
const goal = (name: string, length: number) =>
  `reachable("server", "${name}", "", ({ durable }) => durable.entries.length === ${length})`;

it("a violation is shown, saved and replayed, and each goal has its own files", async () => {
  const goals = `{ one: ${goal("One!", 1)}, more: [${goal("one?", 2)}, ${goal("Nine", 9)}] }`;
  const file = moduleOf("tight.ts", `export const a = ${atMost(2)};\nexport default ${goals};`);
  const [trace, svg] = [join(folder, "run.trace"), join(folder, "run.svg")];
  const { code, stdout } = await quorate([
    ...check,
    "--with",
    file,
    "--trace",
    trace,
    "--svg",
    svg,
  ]);
  expect(code).toBe(1);
  expect(stdout).toMatch(/Violated: Short Logs, by 5 actions.*n1 has stored 3 entries/s);
  expect(stdout).toContain("before it had decided these goals: Nine.");
  expect(
    readdirSync(folder)
      .filter((it) => /^run.*trace$/.test(it))
      .sort(),
  ).toEqual(["run.one-2.trace", "run.one.trace", "run.trace"]);
  expect(readFileSync(join(folder, "run.one.svg"), "utf8")).toContain("One! is reached");

  const again = await quorate(["replay", trace, "--with", file]);
  expect([again.code, again.stdout]).toEqual([1, expect.stringContaining("not reach Nine")]);
  expect(await refusalOf(["replay", trace])).toContain('invariant "Short Logs": add --with FILE');
});

it("a true invariant holds, and a goal that no run reaches leaves the check incomplete", async () => {
  const file = moduleOf("wide.ts", `export const all = [${atMost(3)}, ${goal("Nine", 9)}];`);
  const result = await quorateJson([...check, "--with", file]);
  expect(result).toMatchObject({ code: 1, verdict: "exhausted", runs: [], unreached: ["Nine"] });
  expect(result.properties).toContainEqual({ name: "Short Logs", kind: "always", result: "holds" });
  expect((await quorate([...check, "--with", file])).stdout).toContain('no run reaches "Nine"');
});

it.for([
  ["export const limit = 3;", "exports no property"],
  ["export const a = { over: 'server', holds: () => true };", "is no property"],
  [`export const a = [${atMost(1)}, ${atMost(2)}];`, 'the name "Short Logs" already'],
  ["export const a = invariant('server', 'A', () => true);", 'does not load: "A" needs a function'],
  ["export const a = invariant('server', 'A', '', (_, it) => it.stat.x);", '.ts: the property "A"'],
])("the module %s is refused", async ([text = "", message = ""], { task }) => {
  const file = moduleOf(`bad${task.id}.ts`, text);
  expect(await refusalOf([...check, "--with", file])).toContain(message);
});

it.for([
  ["the time limit", "", ["--max-seconds", "1"]],
  ["a signal", 'process.kill(process.pid, "SIGTERM");', []],
] as const)("%s ends a property that loops, and names it", async ([, first, flags], { task }) => {
  const loops = `reachable("server", "Loops", "", () => { ${first} for (;;); })`;
  const file = moduleOf(`loops${task.id}.ts`, `export const all = [${atMost(3)}, ${loops}];`);
  expect(await quorateProcess([...check, "--with", file, ...flags])).toEqual({
    code: 2,
    stdout: "",
    stderr: `quorate check: ${file}: the property "Loops" does not end\n`,
  });
});

it("a property that ends the process gets no verdict", async () => {
  const exits = 'export const a = reachable("server", "A", "", () => process.exit(0));';
  expect(await quorateProcess([...check, "--with", moduleOf("exits.ts", exits)])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("Does it call process.exit?"),
  });
});

it.for([["--unbounded"], ["--all"], ["--canaries"], ["--checkpoint", join(folder, "saved")]])(
  "%s refuses the properties",
  async (flags) => {
    const file = moduleOf("some.ts", `export const a = ${atMost(3)};`);
    expect(await refusalOf(["check", "--with", file, ...flags])).toContain("--with");
  },
);
