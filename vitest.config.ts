import { join } from "node:path";
import { defineConfig, type ViteUserConfig } from "vitest/config";
import type { ProjectConfig } from "vitest/node";
import { SHORT_RUN_FLAGS } from "./cli/common/short-run.ts";
import { filesNamed, type Tier, testFiles, tierOf } from "./test/tools/tiers.ts";

const SLOW = "test/**/*.slow.test.ts";
const NIGHTLY = "test/**/*.nightly.test.ts";
/** Strings of TLA+ are ordered by when they were first seen, as in TLC: each file needs its own process. */
const TLA = "test/tla-checker/**/*.test.ts";

// Workers, and the programs that tests start, keep what they compiled: that is most of a start.
// Coverage of cached code is less exact.
if (process.env["NODE_V8_COVERAGE"] === undefined) {
  process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/node");
}

/** Node runs the sources itself and keeps every position: V8's coverage then maps exactly. */
const NATIVE = { viteModuleRunner: false };

/** A project inherits nothing: if it had a `maxWorkers` of its own, the flag would be ignored. */
function project(name: string, minutes: number, own: ProjectConfig): { test: ProjectConfig } {
  return {
    test: {
      name,
      allowOnly: false,
      // Ends what hangs. Far beyond what a test takes: none may fail because a machine is busy.
      testTimeout: minutes * 60_000,
      hookTimeout: minutes * 60_000,
      setupFiles: ["test/tools/setup.ts"],
      // Examples import the package by its name: here that means its sources.
      execArgv: ["--conditions=quorate-source", ...SHORT_RUN_FLAGS],
      experimental: NATIVE,
      ...own,
    },
  };
}

/**
 * The configuration for a command line. The slow and the nightly project are empty, but for the
 * files that `words` name. With `--project`, which chooses among them, all are whole.
 */
export function configFor(words: readonly string[]): ViteUserConfig {
  const files = testFiles();
  const named = words.flatMap((word) => filesNamed(word, [], files));
  const isWhole = words.some((word) => /^--project(?:=|$)/.test(word));
  const asked = (tier: Tier, all: string): string[] =>
    isWhole ? [all] : named.filter((file) => tierOf(file) === tier);
  return {
    test: {
      watch: false,
      // Snapshots are renewed like every other generated text.
      update: Boolean(process.env["QUORATE_REWRITE"]),
      allowOnly: false,
      // One a core: by default one core is left idle.
      maxWorkers: "100%",
      slowTestThreshold: 60_000,
      experimental: NATIVE,
      projects: [
        // These share processes: to start one and load its modules takes longer than most files.
        project("quick", 10, {
          include: ["test/**/*.test.ts"],
          exclude: [TLA, SLOW, NIGHTLY],
          isolate: false,
        }),
        project("tla", 10, { include: [TLA], exclude: [SLOW, NIGHTLY] }),
        project("slow", 15, { include: asked("slow", SLOW) }),
        project("nightly", 180, { include: asked("nightly", NIGHTLY) }),
      ],
    },
  };
}

// `npm test` chooses its files itself, among all.
export default defineConfig(({ mode }) =>
  configFor(mode === "all" ? ["--project"] : process.argv.slice(2)),
);
