/** Temporary folders that remove themselves. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";

/** For programs that import the package by its name. */
export const IN_PACKAGE = join(import.meta.dirname, "../../.tmp");

function removedBy(hook: (remove: () => void) => void, within: string): string {
  mkdirSync(within, { recursive: true });
  const folder = mkdtempSync(join(within, "quorate-"));
  hook(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A folder that is removed after the running test. */
export function newFolder(within = tmpdir()): string {
  return removedBy(onTestFinished, within);
}

/** A folder that is removed after the tests of the file, or of the `describe`, that asks for it. */
export function suiteFolder(within = tmpdir()): string {
  return removedBy(afterAll, within);
}
