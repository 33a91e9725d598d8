/** Files that a user names. */

import { accessSync, constants, existsSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { readText } from "../../text/read.ts";
import { UsageError } from "./exit-codes.ts";

/** The text of a file. @throws UsageError where it cannot be read, after what named the file. */
export function readGiven(file: string, namedBy?: string, maxBytes?: number): string {
  try {
    return readText(file, maxBytes);
  } catch (error) {
    const fault = `cannot read ${file}: ${(error as Error).message}`;
    throw new UsageError(namedBy === undefined ? fault : `${namedBy}: ${fault}`);
  }
}

/** Finds out before long work, not after it. @throws UsageError where `file` cannot be written. */
export function demandWritable(file: string): void {
  try {
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch (error) {
    throw new UsageError(`cannot write to ${file}: ${(error as Error).message}`);
  }
}

/** Writes a file. @throws UsageError where that fails. */
export function writeGiven(file: string, text: string): void {
  demandWritable(file);
  writeFileSync(file, text);
}
