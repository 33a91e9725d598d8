import { describe, expect, it } from "vitest";
import { file, quorate } from "../run.ts";

const KERNEL = new URL("../../../kernel/index.ts", import.meta.url).href;

function moduleOf(name: string, text: string): string {
  return file(`${name}.mjs`, `import * as real from "${KERNEL}";\n${text}\n`);
}

const same = moduleOf("same", "export default { step: real.step };");
const forgetful = moduleOf(
  "forgetful",
  "export const step = (c, s, e) => real.step(c, { ...s, votedFor: null }, e);",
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
    expect(found.stdout).toContain(`From ${forgetful}: step.`);
    expect(found.stdout).toMatch(/reproduce: npx quorate replay .* --kernel .*\n$/);
    const again = await quorate(["replay", trace, "--kernel", forgetful]);
    const real = await quorate(["replay", trace]);
    expect([found.code, again.code, real.code]).toEqual([1, 1, 2]);
  });

  it("passes a correct kernel, and names it", async () => {
    const { code, stdout } = await quorate(["check", ...tiny, ...mode, "--kernel", same, "--json"]);
    expect([code, JSON.parse(stdout).kernel]).toEqual([0, { file: same, exports: ["step"] }]);
  });
});

it.each([
  [[moduleOf("none", "export const stepp = real.step;")], "exports no kernel"],
  [[moduleOf("typo", "export const { recover, step: stepp } = real;")], "did you mean step?"],
  [[moduleOf("number", "export const step = 1;")], "step is no function"],
  [[moduleOf("broken", "export const = ;")], "does not load"],
  [[moduleOf("two", "export const step = real.step; export default real;")], "two kernels"],
  [[file("absent.ts")], "absent.ts"],
  [[same, "--bug", "vote-twice"], "does not go with"],
  [[same, "--checkpoint", file("c")], "does not go with"],
  [[same, "--canaries"], "--kernel"],
  [[same, "--all"], "--kernel"],
])("check --kernel refuses %j", async (words, message) => {
  const { code, stderr } = await quorate(["check", "--kernel", ...words]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});
