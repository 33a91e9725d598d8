/** A file whose properties check less than they seem to does not pass. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { OPTIONAL_FIELDS } from "../../../model-checker/raft/model/own-properties.ts";
import { IN_PACKAGE, suiteFolder } from "../../tools/folders.ts";
import { quorate } from "../run.ts";

const folder = suiteFolder(IN_PACKAGE);
let files = 0;

function fileOf(text: string): string {
  const file = join(folder, `${files++}.mjs`);
  writeFileSync(file, text);
  return file;
}

const SMALL = "--servers 2 --terms 1 --crashes 0 --proposals 0 --messages 2 --properties own";

it.for([SMALL, "--random --runs 20"])("a question reads real fields, with %s", async (flags) => {
  const asking = (holds: string) => {
    const file = fileOf(`import { lastIndex } from "quorate/kernel";
      import { invariant } from "quorate/spec";
      export const it = invariant("step", "Mine", "", (_, { before, after, event }) => ${holds});`);
    return quorate(["check", "--with", file, ...flags.split(" ")]);
  };
  const sound = "(after.leasePromise !== -1 && lastIndex(after.log) >= 0) || event.force === 1";
  expect(await asking(sound)).toMatchObject({ stderr: "" });
  expect(await asking("before.term === after.term")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("step.before.term, which is always undefined"),
  });
});

it("knows every optional field of the kernel", () => {
  const kernel = join(import.meta.dirname, "../../../kernel");
  const sources = readdirSync(kernel).filter((name) => name.endsWith(".ts"));
  const text = sources.map((name) => readFileSync(join(kernel, name), "utf8")).join();
  const fields = [...text.matchAll(/readonly (?!brand)(\w+)\?:/g)].map(([, name]) => name);
  expect([...new Set(fields)].sort()).toEqual(OPTIONAL_FIELDS);
});

it("a property that only another export of a protocol's file has is a gap", async () => {
  const checking = (variant: string) =>
    quorate([
      "check",
      fileOf(`export const protocol = {
        processes: { a: 0 },
        inputs: (_, count) => (count < 2 ? ["add"] : []),
        step: (_, count) => ({ next: count + 1 }),
        always: { small: { over: "process", holds: (count) => count < 3 } },
      };
      export const variant = { ...protocol, ${variant} };`),
    ]);
  expect(await checking("processes: { a: 5 }")).toMatchObject({ code: 0 });
  expect(
    await checking('eventually: { ends: { over: "process", holds: (n) => n > 2 } }'),
  ).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('"ends" of the export variant is not checked'),
  });
});
