/**
 * Puts each edit of `edits.json` into a copy of the sources, and prints the verdict of
 * `quorate prove`. Arguments select edits by name. The exit code is 1 if one of them is proved.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../cli/common/package-files.ts";

interface Edit {
  readonly name: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** For `--case`. One case that fails denies the theorem, so the others need not run. */
  readonly cases: readonly string[];
}

const FOLDERS = ["kernel", "host", "state-machine"];

function decide(
  { name, file, from, to, cases }: Edit,
  copy: string,
): { verdict: string; summary: string } {
  for (const it of FOLDERS) cpSync(join(ROOT, it), join(copy, it), { recursive: true });
  const parts = readFileSync(join(copy, file), "utf8").split(from);
  if (parts.length !== 2) throw new Error(`${name}: ${file} must have its text exactly once`);
  writeFileSync(join(copy, file), parts.join(to));
  const args = [join(ROOT, "cli/main.ts"), "prove", "--json", "--quiet", "--workers", "1"];
  for (const it of FOLDERS) args.push(`--${it}`, join(copy, it));
  for (const it of cases) args.push("--case", it);
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  const proof = JSON.parse(stdout || "{}");
  if (proof.verdict === undefined) throw new Error(`${name}: no verdict: ${stdout}${stderr}`);
  return proof;
}

const all: readonly Edit[] = JSON.parse(
  readFileSync(new URL("edits.json", import.meta.url), "utf8"),
);
const names = process.argv.slice(2);
const unknown = names.find((name) => !all.some((it) => it.name === name));
if (unknown !== undefined) throw new Error(`no edit has the name ${unknown}`);

const counts = new Map<string, number>();
for (const edit of all.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const copy = mkdtempSync(join(tmpdir(), "quorate-edit-"));
  try {
    const { verdict, summary } = decide(edit, copy);
    counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
    console.log(`${edit.name}: ${summary}`);
  } finally {
    rmSync(copy, { recursive: true });
  }
}
console.log([...counts].map(([verdict, count]) => `${count} ${verdict}`).join(", "));
process.exitCode = counts.has("proved") ? 1 : 0;
