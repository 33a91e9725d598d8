/** The name of a test file says when it runs. This finds the files that a command line asks for. */
import { globSync } from "node:fs";
import { relative, resolve } from "node:path";
import { ROOT } from "./outcome.ts";

/** `a.test.ts`, `a.slow.test.ts` and `a.nightly.test.ts`. */
export type Tier = "quick" | "slow" | "nightly";

export function tierOf(file: string): Tier {
  if (file.endsWith(".slow.test.ts")) return "slow";
  return file.endsWith(".nightly.test.ts") ? "nightly" : "quick";
}

let found: readonly string[] | undefined;

/** All of them, from the root of the repository. */
export function testFiles(): readonly string[] {
  found ??= globSync("test/**/*.test.ts", { cwd: ROOT })
    .map((file) => file.replaceAll("\\", "/"))
    .sort();
  return found;
}

/**
 * The files whose paths contain `word`, as Vitest reads a filter. Those outside of `tiers` count
 * only if the word names their tier, as `a.slow.test.ts` and `a.slow` do: a folder does not.
 */
export function filesNamed(
  word: string,
  tiers: readonly Tier[],
  files: readonly string[] = testFiles(),
): readonly string[] {
  const filter = word.replace(/:\d+$/, "");
  const path = relative(ROOT, resolve(ROOT, filter)).replaceAll("\\", "/");
  const part = `${path}${filter.endsWith("/") && path !== "" ? "/" : ""}`.toLowerCase();
  const isAsked = (tier: Tier): boolean => tiers.includes(tier) || part.includes(`.${tier}`);
  return files.filter((file) => file.toLowerCase().includes(part) && isAsked(tierOf(file)));
}
