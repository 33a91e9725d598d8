/** Finds the end of a server's journal: its last run, and the hash of its last whole line. */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from "node:fs";
import { join } from "node:path";
import { fileName, NO_HASH, type RunLink } from "./record.ts";

const NAME = /^(.+)-(\d{6,})-(\d{4,})\.jsonl$/;

/**
 * The last run of `server` in `directory`, and the hash of the last whole line. After a crash that
 * line may be in an earlier file or run. Null if there is no run. Throws what reading throws.
 */
export function previousRun(directory: string, server: string): RunLink | null {
  const name = encodeURIComponent(server);
  const files = readdirSync(directory)
    .map((file) => NAME.exec(file))
    .filter((match) => match !== null)
    .filter((match) => match[1] === name)
    .map((match) => ({ run: Number(match[2]), file: Number(match[3]) }))
    .sort((a, b) => b.run - a.run || b.file - a.file);
  const [last] = files;
  if (last === undefined) return null;
  for (const { run, file } of files) {
    const hash = lastHash(join(directory, fileName(server, run, file)));
    if (hash !== null) return { run: last.run, hash };
  }
  return { run: last.run, hash: NO_HASH };
}

/** The bytes at the end of a file that are read first. Most lines are much shorter. */
const TAIL_BYTES = 64 * 1024;
const END = /"hash":"([0-9a-f]{32})"\}(?:\r\n?|\n)[^\r\n]*$/;

function lastHash(path: string): string | null {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    for (let length = Math.min(size, TAIL_BYTES); ; length = Math.min(size, length * 8)) {
      const bytes = Buffer.alloc(length);
      readSync(file, bytes, 0, length, size - length);
      // Latin-1 has one byte a character, so no character is cut in two.
      const match = END.exec(bytes.toString("latin1"));
      if (match !== null) return match[1] ?? null;
      if (length === size) return null;
    }
  } finally {
    closeSync(file);
  }
}
