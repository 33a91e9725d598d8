/**
 * The trusted files, and the tables of their page. A file is trusted if a statement, the rule or
 * the verdict imports it, unless a reason below excludes it.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join, matchesGlob, posix } from "node:path";
import { expect } from "vitest";
import { PINNED } from "../../prover/cluster/pinned.ts";
import { parseModule } from "../../prover/interpreter/syntax.ts";
import { ROOT } from "../tools/root.ts";

export const PAGE = "spec/statement/trusted.md";
export const TABLES = /<!-- count -->.*<!-- end of count -->/s;

export const read = (path: string) => readFileSync(join(ROOT, path), "utf8");
export const filesOf = (patterns: string | string[]) =>
  globSync(patterns, { cwd: ROOT })
    .map((it) => it.replaceAll("\\", "/"))
    .sort();

const ROOTS = [
  ...filesOf("spec/statement/**/*.ts"),
  "prover/induction/rule.ts",
  "cli/prove/prove.ts",
  "cli/main.ts",
  "cli/run.ts",
];
/** They put the premises and goals of the contract around the real calls of `host/`. */
const AROUND_HOST = ["host-lemmas", "host-protocol"].map((it) => `spec/contract/host/${it}.ts`);

export const EXCLUDED: Record<string, string> = {
  "{kernel/index,host/*,state-machine/{sessions,server-sessions,retry-rule}}.ts":
    "This is the code that is proved",
  "spec/{contract,progress}/**":
    "The cases prove whatever the contracts and the duties say, and the induction fails if that is too little",
  "prover/lemmas/{session,server-session}-cases.ts":
    "The statements take nothing from these cases and their formulas",
  "{prover/inputs,prover/lemmas/replay,prover/smt/{expansion,search},prover/symbolic/concrete,prover/interpreter/round-limit,spec/properties/calls}.ts":
    "They look for a refutation or a sample input, which can only withhold a proof",
  "cli/prove/{broken-clauses,confirm,confirm-report,explain,modules,refutation,second-solver,smt-*,value-rows}.ts":
    "Other modes of the command, and the text of a refutation",
  "{cli/check/seeded-bugs,model-checker/raft/catalog/bugs/patch}.ts": "Only for `--bug`",
  "{cli/common/build-record,shell/version}.ts":
    "The refusal of an outdated build, and the number of the version",
};

const PARTS: Record<string, string> = {
  "The statements, in code and in words":
    "{spec/statement/!(quorum-words).ts,cli/prove/theorem.ts}",
  "The statement of progress, in code and in words":
    "{spec/statement/progress/*,cli/prove/progress-bounds.ts}",
  "The rule": "prover/induction/*",
  "Quorums and pins": "{prover/cluster/*,spec/statement/quorum-words.ts}",
  "The kernel's cases, and the vector": "{prover/raft,kernel}/*",
  "The cases of `host/`": "{prover/lemmas/*,spec/contract/**,host/*}",
  "What is modelled of sessions: their tables, and their values as text": "state-machine/*",
  "The model of JavaScript": "prover/{smt,symbolic,interpreter}/*",
  "Flags, workers and printing": "{cli/*,cli/common/*,lib/text/*}",
  "The solver and the verdict": "**",
};

/** The parser drops the imports of types. */
export const importsOf = (file: string) =>
  parseModule(file, read(file)).body.flatMap((node) => {
    const specifier = "source" in node ? `${node.source?.value}` : "";
    return specifier.startsWith(".") ? posix.join(file, "..", specifier) : [];
  });

export const trusted = new Set(ROOTS);
export const usedReasons = new Set<string>();
for (const file of trusted) {
  for (const imported of importsOf(file)) {
    const excluding = Object.keys(EXCLUDED).find((it) => matchesGlob(imported, it));
    if (excluding === undefined) trusted.add(imported);
    else usedReasons.add(excluding);
  }
}

for (const file of [...AROUND_HOST, ...Object.keys(PINNED)]) trusted.add(file);

/** The figure for `files`, which are one file, a part or the sum. `name` is the path or the title. */
type SizeOf = (name: string, files: readonly string[]) => string;

export function tablesOf(sizeOf: SizeOf): string {
  const partOf = (file: string) => Object.keys(PARTS).find((it) => matchesGlob(file, PARTS[it]!));
  const rows = Object.keys(PARTS).map((part) => {
    const files = [...trusted].filter((it) => partOf(it) === part).sort();
    const folders = [...Map.groupBy(files, (it) => posix.dirname(it))].map(([folder, own]) => {
      const sizes = own.map((it) => `${posix.basename(it, ".ts")} ${sizeOf(it, [it])}`);
      return `\`${folder}/\`: ${sizes.join(", ")}`;
    });
    return `| ${part} | ${sizeOf(part, files)} | ${folders.join(". ")} |`;
  });
  return [
    "<!-- count -->\n",
    "| Part | Lines | Files, with their lines |\n| --- | ---: | --- |",
    ...rows,
    `| Sum | ${sizeOf("Sum", [...trusted])} | |\n`,
    "| Not counted, unless it is listed above | Why |\n| --- | --- |",
    ...Object.entries(EXCLUDED).map(([files, why]) => `| \`${files}\` | ${why} |`),
    "\n<!-- end of count -->",
  ].join("\n");
}

/** The lines of `files`, to the nearest multiple of `unit`. */
export function linesIn(files: Iterable<string>, unit: number): string {
  const lines = [...files].map(read).join("").split("\n").length - 1;
  return (Math.round(lines / unit) * unit).toLocaleString("en-US");
}

export const presentSize: SizeOf = (_, files) => linesIn(files, files.length === 1 ? 10 : 100);

/** Expects `page` to be `text`, which `QUORATE_REWRITE` writes first. */
export function expectPage(page: string, text: string): void {
  if (process.env["QUORATE_REWRITE"]) writeFileSync(join(ROOT, page), text);
  expect(read(page)).toBe(text);
}
