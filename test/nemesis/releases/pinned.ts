/** The sources of the release of quorate that the nemesis rolls back to, from git's history. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { git, REPOSITORY } from "../../compatibility/clone.ts";
import { LATEST_RELEASE } from "../../compatibility/releases.ts";

/** Returns their folder, below `directory`. They get today's dependencies and today's machine. */
export function exportPinned(directory: string): string {
  const [root, archive] = [join(directory, "sources"), join(directory, "sources.tar")];
  mkdirSync(root, { recursive: true });
  git(REPOSITORY, "archive", "--output", archive, LATEST_RELEASE);
  execFileSync("tar", ["-xf", archive, "-C", root]);
  symlinkSync(join(REPOSITORY, "node_modules"), join(root, "node_modules"));
  cpSync(import.meta.dirname, join(root, "test/nemesis/releases"), { recursive: true });
  return realpathSync(root);
}
