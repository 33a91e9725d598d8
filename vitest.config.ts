import { join } from "node:path";
import { defineConfig } from "vitest/config";

const SLOW = "test/**/*.slow.test.ts";
const NIGHTLY = "test/**/*.nightly.test.ts";
/** Strings of TLA+ are ordered by when they were first seen, as in TLC: each file needs its own process. */
const TLA = "test/tla-checker/**/*.test.ts";

// Workers, and the programs that tests start, keep what they compiled: that is most of a start.
// Coverage of cached code is less exact.
if (process.env["NODE_V8_COVERAGE"] === undefined) {
  process.env["NODE_COMPILE_CACHE"] ??= join(import.meta.dirname, "node_modules/.cache/node");
}

/** Ends what hangs. Far beyond what a test takes: none may fail because a machine is busy. */
function givingUpAfter(minutes: number): { testTimeout: number; hookTimeout: number } {
  return { testTimeout: minutes * 60_000, hookTimeout: minutes * 60_000 };
}

/**
 * The name of a test file says when it runs: `a.test.ts` in `npm test`, `a.slow.test.ts` in
 * `npm run test:all`, `a.nightly.test.ts` in `npm run test:nightly`.
 */
export default defineConfig({
  test: {
    watch: false,
    allowOnly: false,
    // One a core: by default one core is left idle.
    maxWorkers: "100%",
    ...givingUpAfter(10),
    slowTestThreshold: 60_000,
    setupFiles: ["test/tools/setup.ts"],
    // Examples import the package by its name: here that means its sources.
    execArgv: ["--conditions=quorate-source"],
    // Node runs the sources itself and keeps every position: V8's coverage then maps exactly.
    experimental: { viteModuleRunner: false },
    projects: [
      // These share processes: to start one and load its modules takes longer than most files.
      {
        extends: true,
        test: {
          name: "quick",
          include: ["test/**/*.test.ts"],
          exclude: [TLA, SLOW, NIGHTLY],
          isolate: false,
        },
      },
      { extends: true, test: { name: "tla", include: [TLA], exclude: [SLOW, NIGHTLY] } },
      { extends: true, test: { name: "slow", include: [SLOW], ...givingUpAfter(30) } },
      { extends: true, test: { name: "nightly", include: [NIGHTLY], ...givingUpAfter(180) } },
    ],
  },
});
