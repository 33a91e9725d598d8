/**
 * The quarantine marker, written when a quorum contradicts a committed entry. After a restart the
 * server would replace its entries by that leader's, and destroy the evidence.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { replaceAdvice } from "../participation/messages.ts";
import { advise, fail } from "./errors.ts";
import { syncPath } from "./files.ts";

function markerPath(directory: string): string {
  return join(directory, "condemned");
}

export function quarantine(directory: string, why: string): void {
  writeFileSync(markerPath(directory), `${why}\n`, { mode: 0o600, flush: true });
  syncPath(directory);
}

export function checkQuarantine(directory: string): void {
  const path = markerPath(directory);
  if (!existsSync(path)) return;
  const advice = `compare its data with the other servers', then ${replaceAdvice("it")}`;
  fail(path, readFileSync(path, "utf8").trim(), advise("conflicting-logs", advice));
}
