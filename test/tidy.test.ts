/** The lint rules that Biome lacks hold, and each fails on a seeded violation. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import {
  CHECKS,
  citesThesis,
  FOLDERS,
  importDirection,
  lineWidth,
  nothingUnfinished,
  plainCalls,
  specifiersOf,
} from "./tools/tidy.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

function sourcesOf(folder: string) {
  const start = join(ROOT, folder);
  if (!existsSync(start)) return [];
  return readdirSync(start, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
    .filter((entry) => !entry.parentPath.includes("node_modules"))
    .map((entry) => {
      const file = join(entry.parentPath, entry.name);
      const path = relative(ROOT, file).split(sep).join("/");
      return { path, text: readFileSync(file, "utf8") };
    });
}

const sources = FOLDERS.flatMap(sourcesOf);

describe("the sources", () => {
  it("are found, with their imports", () => {
    const kernel = sources.filter(({ path }) => path.startsWith("kernel/"));
    expect(kernel.length).toBeGreaterThan(15);
    const imports = kernel.flatMap(({ text }) => specifiersOf(text));
    expect(imports.length).toBeGreaterThan(50);
  });

  it.each(Object.entries(CHECKS))("%s", (_rule, check) => {
    expect(sources.flatMap(({ path, text }) => check(path, text))).toEqual([]);
  });
});

describe("imports go in one direction", () => {
  it.each([
    ["kernel/a.ts", "../spec/index.ts"],
    ["kernel/deep/a.ts", "../../test/kernel/build.ts"],
    ["kernel/a.ts", "../host/index.ts"],
    ["host/a.ts", "../state-machine/index.ts"],
    ["spec/a.ts", "../model-checker/raft/model/world.ts"],
    ["model-checker/a.ts", "../shell/driver.ts"],
    ["model-checker/engine/a.ts", "../../cli/main.ts"],
    ["model-checker/engine/a.ts", "../../kernel/index.ts"],
    ["model-checker/protocol/a.ts", "../raft/model/world.ts"],
    ["model-checker/raft/model/a.ts", "../catalog/scopes.ts"],
    ["cli/common/a.ts", "../check/check.ts"],
    ["cli/new/a.ts", "../common/table.ts"],
    ["model-checker/protocol/a.ts", "../engine/search.ts"],
    ["model-checker/search/a.ts", "../protocol/protocol.ts"],
    ["model-checker/engine/a.ts", "../protocol-check/plan.ts"],
    ["model-checker/engine/a.ts", "../unbounded/search.ts"],
    ["model-checker/unbounded/a.ts", "../protocol-check/plan.ts"],
    ["model-checker/unbounded/a.ts", "../../kernel/index.ts"],
    ["model-checker/a.ts", "../test/tools/tidy.ts"],
    ["tla-checker/values/a.ts", "../evaluator/context.ts"],
    ["shell/a.ts", "../model-checker/raft/model/world.ts"],
    ["shell/a.ts", "../spec/index.ts"],
    ["cli/main.ts", "../bench/run.ts"],
    ["cli/main.ts", "../package.json"],
  ])("%s must not import %s", (path, specifier) => {
    for (const text of [
      `import { x } from "${specifier}";`,
      `import {\n  x,\n  type Y,\n} from "${specifier}";`,
      `import "${specifier}";`,
      `export * from "${specifier}";`,
      `export type { X } from '${specifier}';`,
      `const x = await import("${specifier}");`,
      `type X = typeof import("${specifier}");`,
      `/** "quoted" */\nimport type { X } from "${specifier}";`,
    ]) {
      expect(importDirection(path, text), text).toHaveLength(1);
    }
  });

  it.each([
    ["kernel/a.ts", "./log.ts"],
    ["kernel/deep/a.ts", "../log.ts"],
    ["spec/a.ts", "../kernel/index.ts"],
    ["model-checker/engine/a.ts", "../protocol/protocol.ts"],
    ["model-checker/raft/model/a.ts", "../../../kernel/index.ts"],
    ["model-checker/unbounded/a.ts", "../engine/search.ts"],
    ["model-checker/protocol-check/a.ts", "../unbounded/search.ts"],
    ["model-checker/a.ts", "node:worker_threads"],
    ["tla-checker/evaluator/a.ts", "../values/index.ts"],
    ["tla-checker/index.ts", "./exploration/explore.ts"],
    ["shell/a.ts", "effect/Schema"],
    ["cli/commands/a.ts", "../../shell/index.ts"],
    ["test/a.test.ts", "../cli/main.ts"],
    ["bench/run.ts", "../test/tools/tidy.ts"],
    ["examples/a.ts", "../shell/index.ts"],
  ])("%s may import %s", (path, specifier) => {
    expect(importDirection(path, `import { x } from "${specifier}";`)).toEqual([]);
  });

  it("a computed specifier is refused in the product", () => {
    const text = "const it = await import(name);";
    expect(importDirection("cli/main.ts", text)).toHaveLength(1);
    expect(importDirection("cli/main.ts", "await import(`./a.ts`);")).toHaveLength(1);
    expect(importDirection("test/a.ts", text)).toEqual([]);
  });

  it("a comment imports nothing", () => {
    expect(specifiersOf('// import "../spec/index.ts";\n/*\nimport "node:fs";\n*/')).toEqual([]);
  });
});

it("the path of a call may import only Effect's Schema", () => {
  const errors = (path: string, name: string) => plainCalls(path, `import * as x from "${name}";`);
  expect(errors("shell/calls/a.ts", "effect/Effect")).toHaveLength(1);
  expect(errors("shell/server/plain-server.ts", "effect")).toHaveLength(1);
  expect(errors("shell/base/a.ts", "effect/Schema")).toEqual([]);
  expect(errors("shell/transport/dial.ts", "effect/Effect")).toEqual([]);
});

describe("every kernel file cites a section of the thesis", () => {
  it("one that does not is an error, except the index", () => {
    expect(citesThesis("kernel/a.ts", "/** Elections. */")).toHaveLength(1);
    expect(citesThesis("kernel/a.ts", "/** Elections. Thesis §3.4. */")).toEqual([]);
    expect(citesThesis("kernel/index.ts", "/** All. */")).toEqual([]);
    expect(citesThesis("shell/a.ts", "/** Disk. */")).toEqual([]);
  });
});

describe("no line is longer than 100 columns", () => {
  it("101 are, 100 are not, whatever the characters", () => {
    expect(lineWidth("cli/a.ts", `\n${"x".repeat(101)}`)).toEqual([
      "cli/a.ts:2: 101 columns, at most 100",
    ]);
    expect(lineWidth("cli/a.ts", "x".repeat(100))).toEqual([]);
    expect(lineWidth("cli/a.ts", "\u{1F600}".repeat(100))).toEqual([]);
  });
});

describe("nothing is left unfinished", () => {
  it.each([["TO", "DO"].join(""), ["FIX", "ME"].join("")])("%s", (word) => {
    expect(nothingUnfinished("test/a.ts", `x();\n// ${word}: later`)).toHaveLength(1);
    expect(nothingUnfinished("test/a.ts", `// ${word}S`)).toEqual([]);
  });
});
