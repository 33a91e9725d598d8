/** A random mutant of the kernel that harms safety in the main scope is not proved. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { kernelSources } from "../../model-checker/raft/bugs/load.ts";
import { allMutations, diffOf, withMutation } from "../mutants/mutations.ts";
import { sampled } from "../tools/seed.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
/** The rules that the main scope exercises. Most mutants of other files cannot harm it. */
const FILES = /^kernel\/(append-entries|campaign|commit|durability|election|log|quorum|term)\.ts$/;
const MUTANTS = Number(process.env["QUORATE_MUTANTS"] ?? 200);

/** Null if the command does not end, or prints no JSON, as for a mutant that is no program. */
function printed(seconds: number, ...args: string[]) {
  const command = [join(ROOT, "cli/main.ts"), ...args, "--json", "--quiet"];
  const options = { timeout: 1000 * seconds, killSignal: "SIGKILL", maxBuffer: 1 << 28 } as const;
  const stdout = `${spawnSync(process.execPath, command, options).stdout}`;
  return stdout.startsWith("{") ? JSON.parse(stdout) : null;
}

const sources = kernelSources();
const mutants = sampled(
  allMutations(sources).filter(({ path }) => FILES.test(path)),
  MUTANTS,
);
const verdicts: string[] = [];

it.each(mutants)("$path at $start", { timeout: 3_600_000 }, (mutation) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-mutant-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const kernel = join(folder, "kernel");
  cpSync(join(ROOT, "kernel"), kernel, { recursive: true });
  writeFileSync(join(folder, "package.json"), '{"type":"module"}');
  writeFileSync(
    join(folder, mutation.path),
    withMutation(sources, mutation).get(mutation.path) ?? "",
  );
  const flags = ["--properties", "end-to-end", "--max-states", "300000"];
  const checked = printed(120, "check", "default", ...flags, "--kernel", join(kernel, "index.ts"));
  if (checked?.verdict !== "violated") return;
  const { verdict } = printed(3000, "prove", "--kernel", kernel, "--steps", "2000000");
  verdicts.push(verdict);
  expect(["refuted", "unknown", "refused"], diffOf(sources, mutation)).toContain(verdict);
});

it("some mutants were harmful", ({ annotate }) => {
  expect(verdicts).toContain("refuted");
  const counts = Object.entries(Object.groupBy(verdicts, (it) => it)).map(
    ([it, all]) => `${all?.length} ${it}`,
  );
  return annotate(`Of ${mutants.length} mutants: ${counts.join(", ")}`);
});
