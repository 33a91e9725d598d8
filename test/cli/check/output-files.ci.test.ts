/** The files that `quorate check` refuses to write. */
import { readFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { expect, it } from "vitest";
import { file, refusalOf } from "../run.ts";

const CODE = `export const protocol = { processes: { a: 0 }, step: () => null,
  always: { "is false": { over: "process", holds: () => false } } };`;

it.each([
  "CODE --trace",
  "CODE --random --trace",
  "CODE --unbounded --certificate",
  "smoke --with CODE --trace",
  "smoke --kernel CODE --svg",
])("check %s does not overwrite the code, under another path either", async (words) => {
  const path = file("code.mjs", CODE);
  const args = words.split(" ").map((it) => (it === "CODE" ? path : it));
  const refusal = await refusalOf(["check", ...args, relative(".", path)]);
  expect(refusal).toContain(`${args.at(-1)} would overwrite your code`);
  expect(readFileSync(path, "utf8")).toBe(CODE);
});

it("refuses a folder before the search", async () => {
  const path = file("code.mjs", CODE);
  expect(await refusalOf(["check", path, "--trace", dirname(path)])).toContain("it is a folder");
});
