/**
 * Each part of `quorate verify --full` runs in one test, which may demand more of it. So the
 * experiments need no second run of the same searches.
 */
import { expect } from "vitest";
import type { Context, Part } from "../../../cli/verify/part.ts";
import { newFolder } from "../../tools/folders.ts";
import { quorateProcess } from "../run.ts";

/** Runs a part, which must pass. Returns the JSON that its first command printed. */
export async function expectPassed(part: Part) {
  const printed: string[] = [];
  const quorate: Context["quorate"] = async (args) => {
    const { code, stdout, stderr } = await quorateProcess(args);
    expect(stdout, stderr).toMatch(/^\{/);
    printed.push(stdout);
    return { code: code as 0, data: JSON.parse(stdout) };
  };
  const outcome = await part.run({ quorate, folder: newFolder() });
  expect(outcome.result, JSON.stringify(outcome, null, 2)).toBe("passed");
  return JSON.parse(printed[0] as string);
}
