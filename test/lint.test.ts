/** Each architectural rule of `biome.json` fails on a seeded violation in a temporary tree. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { suiteFolder } from "./tools/folders.ts";
import { PRODUCT } from "./tools/tidy.ts";

const ROOT = join(import.meta.dirname, "..");

/** A function of this many lines, its first and last included. */
const lines = (count: number, head = "export function f() {", end = "}") =>
  [head, ...Array(count - 2).fill("  String(1);"), end].join("\n");

/** A folder, the text of a file in it, and the rule that it violates, or null. */
type Case = readonly [folder: string, text: string, rule: string | null];

const IMPURE: Readonly<Record<string, readonly string[]>> = {
  noRestrictedGlobals: [
    "Date.now();",
    "performance.now();",
    "process.exit();",
    "setTimeout(String, 1);",
    "setInterval(String, 1);",
    "queueMicrotask(String);",
    "crypto.randomUUID();",
    "globalThis.x = 1;",
    "console.log(1);",
    'fetch("/");',
    "new Promise(String);",
    "new Intl.Collator();",
    'new Function("");',
  ],
  noJsRestrictedProperties: ["Math.random();", "Math?.random();", '"a".localeCompare("b");'],
  plugin: [
    "export async function f(): never {}",
    "export const f = async (x: number): never => x;",
    "export const o = { async f() {} };",
    "await 1;",
    "String(import.meta.url);",
  ],
};

const CASES: readonly Case[] = [
  ...Object.entries(IMPURE).flatMap(([rule, texts]) =>
    texts.flatMap((text): Case[] => [
      ["kernel", text, rule],
      ["shell", text, null],
    ]),
  ),
  ["kernel", '// Date, Math.random, async\nexport const text = "await the Date";', null],
  ...["kernel", "host", "state-machine", "spec", "lib/tables", "linearizability"].flatMap(
    (folder): Case[] => [
      [folder, 'import "node:fs";', "noRestrictedImports"],
      [folder, 'export * from "effect/Schema";', "noRestrictedImports"],
      [folder, 'import type { A } from "effect";\nexport type B = A[];', "noRestrictedImports"],
      [folder, 'import("effect");', "noRestrictedImports"],
      [folder, 'import "../kernel/leaf.ts";', null],
    ],
  ),
  ["shell", 'import "effect/Schema";', null],
  ["shell", 'import "not-declared";', "noUndeclaredDependencies"],
  ["kernel", 'import "./leaf";', "useImportExtensions"],
  ["kernel", 'import "./leaf.js";', "useImportExtensions"],
  ...PRODUCT.map((folder): Case => [folder, lines(71), "noExcessiveLinesPerFunction"]),
  ["spec", lines(71, "String(() => {", "});"), "noExcessiveLinesPerFunction"],
  ["spec", lines(70), null],
  ["test", lines(71), null],
  ["shell", 'mkdirSync("a", { recursive: true });', "plugin"],
  ["cli", 'await fs.mkdir(\n  "a",\n  { recursive },\n);', "plugin"],
  ["shell", 'mkdirSync("a");\nrmSync("b", { recursive: true });', null],
  ["test", 'mkdirSync("a", { recursive: true });', null],
  // A test that does not await `fc.assert`, or a helper that calls it, ends before its verdict.
  ["test", "async function holds() {}\nholds();", "noFloatingPromises"],
  ["test", "async function holds() {}\nawait holds();", null],
];
const FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(CASES.map(([folder, text], at) => [`${folder}/${at}.ts`, text])),
  "kernel/leaf.ts": "export const leaf = 1;",
  "spec/a.ts": 'import type { B } from "./b.ts";\nexport type A = B[];',
  "spec/b.ts": 'import type { A } from "./a.ts";\nexport type B = { a: A };',
};

interface Diagnostic {
  readonly category: string;
  readonly location: { readonly path: string };
}
let diagnostics: readonly Diagnostic[] = [];

const tree = suiteFolder();

beforeAll(() => {
  for (const name of ["biome.json", "package.json", "test/tools/lint"]) {
    cpSync(join(ROOT, name), join(tree, name), { recursive: true });
  }
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), text);
  }
  const biome = join(ROOT, "node_modules/@biomejs/biome/bin/biome");
  const flags = ["--vcs-enabled=false", "--reporter=json", "--max-diagnostics=none"];
  const { stdout } = spawnSync(process.execPath, [biome, "lint", ...flags], {
    cwd: tree,
    encoding: "utf8",
  });
  ({ diagnostics } = JSON.parse(stdout));
});

function rulesViolatedBy(path: string) {
  const found = diagnostics.filter(({ location }) => location.path === path);
  return [...new Set(found.map(({ category }) => category.split("/").at(-1)))];
}

it.each(CASES.map(([folder, text, rule], at) => ({ folder, text, rule, at })))(
  "in $folder, $text violates $rule",
  ({ folder, rule, at }) => {
    expect(rulesViolatedBy(`${folder}/${at}.ts`)).toEqual(rule === null ? [] : [rule]);
  },
);

it("an import cycle is an error, even of types only", () => {
  expect(rulesViolatedBy("spec/a.ts")).toEqual(["noImportCycles"]);
});
