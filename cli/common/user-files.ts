/** Files that a user names. */

import { accessSync, constants, existsSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { readText } from "../../lib/text/read.ts";
import { UsageError } from "./exit-codes.ts";

/** @throws UsageError if it cannot be read. `namedBy` is the flag that named the file. */
export function readUserFile(file: string, namedBy?: string, maxBytes?: number): string {
  try {
    return readText(file, maxBytes);
  } catch (error) {
    const message = `cannot read ${file}: ${(error as Error).message}`;
    throw new UsageError(namedBy === undefined ? message : `${namedBy}: ${message}`);
  }
}

/** Fails before long work, and not after it. @throws UsageError if `file` is not writable. */
export function assertWritable(file: string): void {
  try {
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch (error) {
    throw new UsageError(`cannot write to ${file}: ${(error as Error).message}`);
  }
}

/** Writes a file. @throws UsageError if that fails. */
export function writeUserFile(file: string, text: string): void {
  assertWritable(file);
  writeFileSync(file, text);
}
