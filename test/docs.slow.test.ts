/** The programs of the pages compile, and print what the pages show. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { ROOT, texts } from "./tools/all-pages.ts";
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

/** What a page tells its reader to pass at the first run. */
const ARGUMENTS: Record<string, string[]> = { "docs/portable.md-1": ["--create"] };

describe.concurrent("the programs of the pages", () => {
  it("have no type errors", async () => {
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
