/** The counts of lines on the pages. Most edits change them, so they are renewed for a release. */
import { expect, it } from "vitest";
import { VECTOR } from "../prover/raft/sources.ts";
import {
  expectPage,
  filesOf,
  importsOf,
  linesIn,
  PAGE,
  presentSize,
  read,
  TABLES,
  tablesOf,
  trusted,
} from "./prover/trusted-files.ts";
import { rowsUnder } from "./tools/pages.ts";

/** What the list of trusted files calls proved, and all of the kernel that the prover reads. */
const [, ofProof] = /^\| `(.+)` \| This is the code that is proved/m.exec(read(PAGE))!;
const proved = filesOf([ofProof!, "kernel/*.ts"]).filter((it) => it !== VECTOR);

/** The files that these import, directly or not. */
function withImports(files: readonly string[]): string[] {
  const all = new Set(files);
  for (const file of all) for (const imported of importsOf(file)) all.add(imported);
  return [...all];
}

/** The groups of the README that are no whole folders. */
const BY_FILE: Record<string, string[]> = {
  "The proved code": proved,
  "What else the portable server imports": withImports(filesOf("portable/**/*.ts")).filter(
    (it) => !it.startsWith("portable/") && !proved.includes(it),
  ),
};

it("README.md counts the lines of each group of the source", () => {
  let page = read("README.md");
  const rows = rowsUnder(page, "Group");
  expect(rows.map(([group]) => group)).toEqual(expect.arrayContaining(Object.keys(BY_FILE)));
  for (const [group = "", folders = "", stated = ""] of rows) {
    const patterns = [...folders.matchAll(/`(.+?)`/g)].map(([, it]) => `${it}**/*.{ts,tla}`);
    const lines = linesIn(BY_FILE[group] ?? filesOf(patterns), 100);
    expect(page).toContain(`| ${folders} | ${stated} |`);
    page = page.replace(`| ${folders} | ${stated} |`, `| ${folders} | ${lines} |`);
  }
  expectPage("README.md", page);
});

it("the list of trusted files has their sizes", () => {
  expectPage(PAGE, read(PAGE).replace(TABLES, tablesOf(presentSize)));
});

it.each(["README.md", "docs/evidence.md"])("%s has the sum of the trusted lines", (page) => {
  const sum = /about [\d,]+ lines(?=\]\(\S*trusted\.md)/;
  expect(read(page)).toMatch(sum);
  expectPage(page, read(page).replace(sum, `about ${linesIn(trusted, 1000)} lines`));
});
