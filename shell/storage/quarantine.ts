/**
 * A note that a server leaves when its leader contradicts what is committed here. If it started
 * again, it would replace its entries by those of that leader, and the traces would be gone.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fail } from "./errors.ts";
import { syncDirectory } from "./files.ts";

function notePath(directory: string): string {
  return join(directory, "condemned");
}

/** Notes why no server may start on `directory`. */
export function condemn(directory: string, why: string): void {
  writeFileSync(notePath(directory), `${why}\n`, { mode: 0o600, flush: true });
  syncDirectory(directory);
}

/** Throws if a server has left a note in `directory`. */
export function checkCondemned(directory: string): void {
  const path = notePath(directory);
  if (!existsSync(path)) return;
  const advice = "compare its data with the other servers', then replace it under a new name";
  fail(path, readFileSync(path, "utf8").trim(), advice);
}
