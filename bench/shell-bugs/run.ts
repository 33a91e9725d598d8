/**
 * `npm run bench:shell-bugs -- [--minutes N] [--seed S] [NAME...]`: how soon `quorate simulate`
 * finds each harmful edit of the shell. A name is that of an edit or of its file. Each edit is made
 * in a copy of the sources, where failures are not shrunk.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Edit, edited, ROOT, type ShellBug, shellBugs } from "./bugs.ts";

const NO_SHRINKING: Edit = { file: "simulator/shrink.ts", from: "= 400;", to: "= 0;" };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: "string", default: "5" }, seed: { type: "string", default: "1" } },
});

function change(tree: string, edit: Edit): void {
  const path = join(tree, edit.file);
  writeFileSync(path, edited(readFileSync(path, "utf8"), edit));
}

/** Returns whether the bug was found. */
function tryBug(tree: string, { name, edits }: ShellBug): boolean {
  const originals = new Map(edits.map(({ file }) => [file, readFileSync(join(tree, file))]));
  for (const edit of edits) change(tree, edit);
  const flags = ["--json", "--quiet", "--minutes", values.minutes, "--seed", values.seed];
  const words = ["cli/main.ts", "simulate", ...flags];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: tree, encoding: "utf8" });
  for (const [file, bytes] of originals) writeFileSync(join(tree, file), bytes);
  const { found, seconds = 0, runs = 0 } = JSON.parse(stdout || "{}");
  const [what] = found?.block?.failure.story.split("\n") ?? [`NOT FOUND ${stderr}`];
  console.log(`${name}: ${Math.round(seconds)} s, ${runs} runs: ${what}`);
  return found?.kind === "failure";
}

const isNamed = (bug: ShellBug, name: string): boolean => name === bug.name || name === bug.set;
const unknown = positionals.find((name) => !shellBugs.some((bug) => isNamed(bug, name)));
if (unknown !== undefined) throw new RangeError(`there is no edit ${unknown}`);
const chosen = shellBugs.filter(
  (bug) => positionals.length === 0 || positionals.some((name) => isNamed(bug, name)),
);
const tree = mkdtempSync(join(tmpdir(), "quorate-shell-bugs-"));
try {
  const listing = ["ls-files", "-co", "--exclude-standard", ":!test"];
  const files = execFileSync("git", listing, { cwd: ROOT, encoding: "utf8" }).trim().split("\n");
  for (const file of files) cpSync(join(ROOT, file), join(tree, file));
  symlinkSync(join(ROOT, "node_modules"), join(tree, "node_modules"));
  change(tree, NO_SHRINKING);
  console.log(`found ${chosen.filter((bug) => tryBug(tree, bug)).length} of ${chosen.length}`);
} finally {
  rmSync(tree, { recursive: true });
}
