/** A random mutant of the kernel that harms safety in the main scope is not proved. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { allMutations, diffOf, withMutation } from "../mutants/mutations.ts";
import { newFolder } from "../tools/folders.ts";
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
const drawn = sampled(
  allMutations(sources).filter(({ path }) => FILES.test(path)),
  MUTANTS,
);

/** The folder of a kernel with these sources, and what the main scope says of it. */
function checked(texts: ReadonlyMap<string, string>) {
  const folder = newFolder();
  const kernel = join(folder, "kernel");
  mkdirSync(kernel);
  writeFileSync(join(folder, "package.json"), '{"type":"module"}');
  for (const [path, text] of texts) {
    if (path.startsWith("kernel/")) writeFileSync(join(folder, path), text);
  }
  const flags = ["--properties", "end-to-end", "--max-states", "300000"];
  const result = printed(120, "check", "default", ...flags, "--kernel", join(kernel, "index.ts"));
  return { kernel, verdict: result?.verdict };
}

it("a copy without a mutation is searched", { timeout: 200_000 }, () => {
  expect(checked(sources).verdict).toBeOneOf(["verified", "limit"]);
});

const counted = (words: readonly string[]): string =>
  Object.entries(Object.groupBy(words, (it) => it))
    .map(([word, all]) => `${all?.length} ${word}`)
    .join(", ");

/** An interrupted run goes on after the last share that has passed. */
const SHARES = [0, 1, 2, 3];

it.for(SHARES)("no harmful mutant of share %i is proved", async (share, { annotate }) => {
  const mutants = drawn.filter((_, at) => at % SHARES.length === share);
  const searches: string[] = [];
  const verdicts: string[] = [];
  /** The mutants about which this test says nothing. */
  const unjudged: string[] = [];
  for (const mutation of mutants) {
    const { kernel, verdict: found } = checked(withMutation(sources, mutation));
    searches.push(found ?? "without a verdict");
    if (found === undefined) unjudged.push(diffOf(sources, mutation));
    if (found !== "violated") continue;
    const { verdict } = printed(3000, "prove", "--kernel", kernel, "--steps", "2000000");
    verdicts.push(verdict);
    expect.soft(["refuted", "unknown", "refused"], diffOf(sources, mutation)).toContain(verdict);
  }
  await annotate(`Searches: ${counted(searches)}. Proofs of the violated: ${counted(verdicts)}`);
  for (const diff of unjudged) await annotate(`Without a verdict: ${diff}`);
  expect(unjudged.length).toBeLessThanOrEqual(mutants.length / 10);
  expect(verdicts).toContain("refuted");
});
