/**
 * The programs of the pages compile, and print what the pages show. The examples in doc comments
 * compile too, in the same run of the compiler.
 */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { ROOT, read, texts } from "./tools/all-pages.ts";
import { allExamples, examplesOf } from "./tools/doc-examples.ts";
import { IN_PACKAGE, suiteFolder } from "./tools/folders.ts";
import { programsOf } from "./tools/pages.ts";

const run = promisify(execFile);
const programs = texts.flatMap(({ path, text }) =>
  programsOf(text).map((program, at) => ({ path: `${path}-${at + 1}`, ...program })),
);

// Inside the package, so that `quorate/kernel` is what it is for users, from these sources.
const folder = suiteFolder(IN_PACKAGE);
const fileOf = (path: string): string => join(folder, `${path.replaceAll("/", "-")}.ts`);
for (const { path, source } of programs) writeFileSync(fileOf(path), source);
const examples = allExamples();
for (const [at, { file, line, source }] of examples.entries()) {
  writeFileSync(fileOf(`example-${at + 1}-${file}-line-${line}`), source);
}

/** What a page tells its reader to pass at the first run. */
const ARGUMENTS: Record<string, string[]> = { "docs/portable.md-1": ["--create"] };

describe.concurrent("the programs of the pages", () => {
  it("have no type errors, nor have the examples in doc comments", async () => {
    const config = {
      extends: "../../tsconfig.json",
      compilerOptions: { noUnusedLocals: false, noUnusedParameters: false },
      include: ["*.ts"],
      exclude: [],
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
    const { stdout } = await run(process.execPath, [
      compiler,
      "--singleThreaded",
      "-p",
      folder,
    ]).catch((it) => it);
    expect(stdout).toBe("");
  });

  it.for(programs.filter(({ output }) => output !== null))(
    "$path prints what it shows",
    async ({ path, output }) => {
      const words = ["--conditions=quorate-source", fileOf(path), ...(ARGUMENTS[path] ?? [])];
      const { stdout, stderr } = await run(process.execPath, words, { cwd: folder }).catch(
        (it) => it,
      );
      expect(stdout + stderr).toBe(output);
    },
  );
});

describe("the examples in doc comments", () => {
  const { exports } = JSON.parse(read("package.json") ?? "");
  const entries = Object.keys(exports).filter((entry) => exports[entry]["quorate-source"]);
  const load = (file: string) => import(pathToFileURL(join(ROOT, file)).href);

  it.for(entries)("show how to use the package entry %s", async (entry) => {
    // Values are compared, because several entries export different functions under one name.
    const exported = Object.values(await load(exports[entry]["quorate-source"]));
    const shown = await Promise.all(
      examples.map(async ({ file, name }) => name && (await load(file))[name]),
    );
    expect(shown.some((value) => value && exported.includes(value))).toBe(true);
  });

  it("are refused without a block that the compiler gets", () => {
    const text = "\n/**\n * @example\n * f();\n */\nexport function f() {}";
    expect(() => examplesOf("a.ts", text)).toThrow("a.ts:2: @example needs a ts block");
  });
});
