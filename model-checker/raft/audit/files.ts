/** Finds journal files, and streams their lines. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { type RawLine, readLines } from "../../../lib/text/lines.ts";
import { AuditInputError } from "./report.ts";

/** A file of a journal. */
export interface JournalFile {
  readonly path: string;
  readonly server: string;
  readonly run: number;
  readonly file: number;
  readonly bytes: number;
}

export type { RawLine };

const NAME = /^(.+)-(\d{6,})-(\d{4,})\.jsonl$/;

/**
 * The journal files in `directories` and right below them, by server, in order.
 * @throws AuditInputError for a directory that cannot be read, and where there are none.
 */
export function journalFiles(
  directories: readonly string[],
): ReadonlyMap<string, readonly JournalFile[]> {
  const files = directories
    .flatMap((directory) => filesIn(directory))
    .sort((a, b) => compare(a.server, b.server) || a.run - b.run || a.file - b.file);
  const servers = new Map<string, JournalFile[]>();
  for (const file of files) {
    const others = servers.get(file.server) ?? [];
    const last = others.at(-1);
    if (last?.run === file.run && last.file === file.file) {
      throw new AuditInputError(`${last.path} and ${file.path} are the same part of one journal`);
    }
    servers.set(file.server, [...others, file]);
  }
  if (servers.size === 0) {
    throw new AuditInputError(`no journal (SERVER-RUN-FILE.jsonl) in ${directories.join(", ")}`);
  }
  return servers;
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The files in a directory and one level below, where each server may have its own. */
function filesIn(directory: string, isBelow = false): readonly JournalFile[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).flatMap((it) => {
      const path = join(directory, it.name);
      if (it.isDirectory()) return isBelow ? [] : filesIn(path, true);
      const match = NAME.exec(it.name);
      if (match === null || isAppleDouble(it.name, path)) return [];
      const server = serverOf(match[1] ?? "", path);
      const { size } = statSync(path);
      return [{ path, server, run: Number(match[2]), file: Number(match[3]), bytes: size }];
    });
  } catch (error) {
    if (error instanceof AuditInputError) throw error;
    throw new AuditInputError(`cannot read ${directory}: ${(error as Error).message}`);
  }
}

/** macOS keeps the attributes of FILE in `._FILE`. A server may have such a name too. */
function isAppleDouble(name: string, path: string): boolean {
  if (!name.startsWith("._")) return false;
  const [first] = linesOf(path);
  return first?.text.includes('"server":"._') !== true;
}

function serverOf(encoded: string, path: string): string {
  try {
    return decodeURIComponent(encoded);
  } catch {
    throw new AuditInputError(`${path}: ${encoded} is no percent-encoded name of a server`);
  }
}

/** The lines of a file, in order. @throws AuditInputError where it cannot be read. */
export function* linesOf(path: string): Generator<RawLine> {
  try {
    yield* readLines(path);
  } catch (error) {
    throw new AuditInputError(`cannot read ${path}: ${(error as Error).message}`);
  }
}
