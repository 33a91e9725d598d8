/**
 * Puts each edit of this folder into a copy of the sources, and prints the verdict of
 * `quorate prove`. Arguments select edits by name. The exit code is 1 if one of them is proved.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../cli/common/package-files.ts";
import { type Edit, plant } from "../planted-edit.ts";

interface ProofEdit extends Edit {
  readonly name: string;
  /** For `--case`. One case that fails denies the theorem, so the others need not run. */
  readonly cases: readonly string[];
  /** What the prover says, unless it refutes the edit. */
  readonly verdict?: "refused" | "unknown";
}

const FOLDERS = ["kernel", "host", "state-machine"];

function editsIn(file: string): readonly ProofEdit[] {
  return JSON.parse(readFileSync(new URL(file, import.meta.url), "utf8"));
}

/** Those of `aimed.json` were written with the clauses of progress in view, to get past them. */
export const proofEdits: readonly ProofEdit[] = ["edits.json", "aimed.json"].flatMap(editsIn);

export function decide(edit: ProofEdit): { verdict: string; summary: string } {
  const { name, cases } = edit;
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-edit-"));
  const copy = folder.path;
  for (const it of FOLDERS) cpSync(join(ROOT, it), join(copy, it), { recursive: true });
  plant(copy, edit);
  const args = [join(ROOT, "cli/main.ts"), "prove", "--json", "--quiet", "--workers", "1"];
  for (const it of FOLDERS) args.push(`--${it}`, join(copy, it));
  for (const it of cases) args.push("--case", it);
  const options = { encoding: "utf8", maxBuffer: Infinity } as const;
  const { stdout, stderr } = spawnSync(process.execPath, args, options);
  const proof = JSON.parse(stdout || "{}");
  if (proof.verdict === undefined) throw new Error(`${name}: no verdict: ${stdout}${stderr}`);
  return proof;
}

if (import.meta.main) {
  const names = process.argv.slice(2);
  const unknown = names.find((name) => !proofEdits.some((it) => it.name === name));
  if (unknown !== undefined) throw new Error(`no edit has the name ${unknown}`);
  const counts = new Map<string, number>();
  for (const edit of proofEdits.filter(({ name }) => names.length === 0 || names.includes(name))) {
    const { verdict, summary } = decide(edit);
    counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
    console.log(`${edit.name}: ${summary}`);
  }
  console.log([...counts].map(([verdict, count]) => `${count} ${verdict}`).join(", "));
  process.exitCode = counts.has("proved") ? 1 : 0;
}
