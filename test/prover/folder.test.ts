/** The prover reads the files that Node would run, or refuses. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { readFolder } from "../../prover/interpreter/folder.ts";
import { Program } from "../../prover/interpreter/program.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { refusalOf } from "../cli/run.ts";
import { newFolder } from "../tools/folders.ts";

const LOG = "export const a = 1;";
const from = (specifier: string) => `export { a } from "${specifier}";`;

function copyWith(files: Record<string, string>): string {
  const folder = join(newFolder(), "copy");
  for (const [path, text] of Object.entries({ "log.ts": LOG, ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

function load(folder: string): readonly string[] {
  const program = new Program(new Execution(), readFolder(folder, "kernel"));
  return program.exportedNames("kernel/index.ts");
}

it("reads subfolders, a plain package.json, and a folder that is given by a link", () => {
  const folder = copyWith({
    "index.ts": 'export * from "./sub/b.ts";',
    "sub/b.ts": from("../log.ts"),
    "package.json": '{ "type": "module" }',
  });
  symlinkSync(folder, `${folder}-link`);
  expect(load(`${folder}-link`)).toEqual(["a"]);
});

it.each([
  ...["../kernel/log.ts", "../copy/log.ts", "./../kernel/log.ts", "../spec/statement/logic.ts"],
  ...["./sub//../log.ts", "./Log.ts", "./log", "./log.js", "./log.ts/", "./log.ts?a"],
  ...["./%6cog.ts", "/log.ts", "#log", "log.ts"],
])("refuses an import of %s", (specifier) => {
  expect(() => load(copyWith({ "index.ts": from(specifier) }))).toThrow("import of");
});

it.each(["log.ts", ".."])("refuses a link to %s", (target) => {
  const folder = copyWith({ "index.ts": LOG });
  symlinkSync(target, join(folder, "other.ts"));
  expect(() => load(folder)).toThrow("kernel/other.ts: a link");
});

it.each(['{ "type": "commonjs" }', '{ "type": "module", "exports": "./log.ts" }', "null"])(
  "refuses the package.json %s",
  (text) => expect(() => load(copyWith({ "package.json": text }))).toThrow("package.json"),
);

it("lets a folder import its neighbour, unless Node would find another", () => {
  const proved = new Map([["kernel/log.ts", LOG]]);
  const read = (files: Record<string, string>) =>
    readFolder(copyWith({ "index.ts": from("../kernel/log.ts"), ...files }), "host", proved);
  expect(read({}).size).toBe(2);
  expect(read({ "../kernel/log.ts": LOG }).size).toBe(2);
  expect(() => read({ "../kernel/log.ts": "" })).toThrow("Node would import another text");
});

it("the command refuses such copies", async () => {
  const prove = (text: string) => refusalOf(["prove", "--kernel", copyWith({ "index.ts": text })]);
  expect(await prove(from("../kernel/log.ts"))).toContain("leaves the folder");
});
