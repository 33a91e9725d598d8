import { describe, expect, it } from "vitest";
import { file, quorate, refusalTable, steady } from "../run.ts";

const KERNEL = new URL("../../../kernel/index.ts", import.meta.url).href;

function moduleOf(name: string, text: string): string {
  return file(`${name}.mjs`, `import * as real from "${KERNEL}";\n${text}\n`);
}

const same = moduleOf("same", "export default { step: real.step };");
const forgetful = moduleOf(
  "forgetful",
  "export const step = (c, s, e) => real.step(c, { ...s, votedFor: null }, e);",
);
/** Election priorities: n1 never votes for n3. That is safe, but not our design. */
const choosy = moduleOf(
  "choosy",
  `export function step(c, s, e) {
    const isRefused = c.id === "n1" && e.message?.kind === "request-vote-request" && e.message.from === "n3";
    return isRefused ? { state: s, effects: [] } : real.step(c, s, e);
  }`,
);
const tiny = ["--terms", "1", "--proposals", "0", "--crashes", "0", "--log", "1"];

describe.each([[[]], [["--unbounded"]]])("check --kernel %j", (mode) => {
  it("finds a bug, whose trace replays with that kernel only", async () => {
    const trace = file("a.trace");
    const found = await quorate([
      "check",
      ...tiny,
      ...mode,
      "--kernel",
      forgetful,
      "--trace",
      trace,
    ]);
    expect(steady(found.stdout).split("\n")[0]).toMatchSnapshot();
    expect(found.stdout).toMatch(/npx quorate replay .* --kernel .*\n$/);
    const again = await quorate(["replay", trace, "--kernel", forgetful]);
    const real = await quorate(["replay", trace]);
    expect([found.code, again.code, real.code]).toEqual([1, 1, 2]);
  });

  it("names the option with which a correct fork passes, but not if clients are harmed", async () => {
    const run = (kernel: string, ...flags: string[]) =>
      quorate(["check", ...tiny, ...mode, "--kernel", kernel, ...flags]);
    const endToEnd = ["--properties", "end-to-end"];
    expect(await run(choosy)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("add --properties end-to-end"),
    });
    expect((await run(choosy, ...endToEnd)).code).toBe(0);
    const { code, stdout } = await run(forgetful, ...endToEnd);
    expect([code, stdout.includes("on purpose")]).toEqual([1, false]);
  });

  it("passes a correct kernel, and names it", async () => {
    const { code, stdout } = await quorate(["check", ...tiny, ...mode, "--kernel", same, "--json"]);
    expect([code, JSON.parse(stdout).kernel]).toEqual([0, { file: same, exports: ["step"] }]);
  });
});

it("check and replay blame the file if its kernel does not start", async () => {
  const [trace, fails] = [file("b.trace"), moduleOf("fails", "export const recover = () => boom;")];
  await quorate(["check", ...tiny, "--kernel", forgetful, "--trace", trace]);
  for (const command of [
    ["check", ...tiny],
    ["replay", trace],
  ]) {
    const { code, stderr } = await quorate([...command, "--kernel", fails]);
    expect(stderr).toMatch(/fails\.mjs: .* new server n1: boom is not defined\n$/);
    expect(code).toBe(2);
  }
});

it("check blames the file if its kernel returns other than plain data", async () => {
  const dated = moduleOf(
    "dated",
    "export const initialDurable = (it) => ({ ...real.initialDurable(it), at: new Date(0) });",
  );
  const { code, stderr } = await quorate(["check", ...tiny, "--kernel", dated]);
  expect(stderr).toMatch(/dated\.mjs: A kernel must keep the types .* found a Date/);
  expect(code).toBe(2);
});

it("check says so if its bounds do not run the user's withSessions", async () => {
  const throws = moduleOf("sessions", "export const withSessions = () => boom;");
  const small = ["check", "--servers", "1", "--terms", "1", "--log", "2", "--kernel", throws];
  const [without, given] = [await quorate(small), await quorate([...small, "--sessions"])];
  expect(without.stdout).toContain("Only a check with --sessions runs withSessions.");
  expect(given.stdout).not.toContain("Only a check");
  expect(given.stdout + given.stderr).toContain("boom is not defined");
});

it("check --kernel refuses a file that is no kernel, and flags that need the real one", async () => {
  const table = await refusalTable(
    ["check", "--kernel"],
    [
      [moduleOf("none", "export const stepp = real.step;")],
      [moduleOf("typo", "export const { recover, step: stepp } = real;")],
      [moduleOf("number", "export const step = 1;")],
      [moduleOf("broken", "export const = ;")],
      [moduleOf("two", "export const step = real.step; export default real;")],
      [file("absent.ts")],
      [same, "--bug", "vote-twice"],
      [same, "--checkpoint", file("c")],
      [same, "--canaries"],
      [same, "--all"],
    ],
  );
  expect(table).toMatchSnapshot();
});
