/** Refuses output files that would lose the result of a check, or the user's own code. */
import { existsSync, realpathSync, statSync } from "node:fs";
import { UsageError } from "../common/exit-codes.ts";
import { flagOf } from "../common/flags.ts";
import type { Input } from "./flags.ts";

const OUTPUTS = ["trace", "svg", "certificate"] as const;

/** @throws UsageError if an output is a folder, or a program that the check is to load. */
export function assertOutputFiles(input: Input): void {
  const programs = [input.scope, input.with, input.kernel].flatMap((it) =>
    typeof it === "string" && isFile(it) ? [realpathSync(it)] : [],
  );
  for (const name of OUTPUTS) {
    const file = input[name];
    if (file === undefined || !existsSync(file)) continue;
    if (statSync(file).isDirectory()) {
      throw new UsageError(`cannot write to ${file}: it is a folder`);
    }
    if (isFile(file) && programs.includes(realpathSync(file))) {
      throw new UsageError(`${flagOf(name)} would overwrite your code in ${file}`);
    }
  }
}

/** A pipe, such as /dev/stdout, may have no real path. */
function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
