/** For tests that open thousands of directories, where the command `flock` would take the time. */
import childProcess from "node:child_process";
import { syncBuiltinESMExports } from "node:module";
import { beforeAll } from "vitest";

/** In this test file, that command succeeds without running. SQLite's lock stays. */
export function skipFlock(): void {
  beforeAll(() => {
    const { spawnSync } = childProcess;
    const skipping = (...given: Parameters<typeof spawnSync>) =>
      given[0] === "flock" ? { status: 0 } : spawnSync(...given);
    const use = (chosen: unknown): void => {
      Object.assign(childProcess, { spawnSync: chosen });
      syncBuiltinESMExports();
    };
    use(skipping);
    return () => use(spawnSync);
  });
}
