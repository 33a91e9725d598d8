/** Whether a directory counts as empty. The root of a fresh volume always has system files. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { snapshotsFolder } from "./snapshot-file.ts";

/** Names that operating systems, file servers and version control put into an unused directory. */
const SYSTEM_NAMES: ReadonlySet<string> = new Set([
  ...["System Volume Information", "$RECYCLE.BIN", "desktop.ini", "Thumbs.db"],
  ...[".DS_Store", ".fseventsd", ".Spotlight-V100", ".TemporaryItems", ".Trashes"],
  ...[".snapshot", ".snapshots", ".zfs", "aquota.user", "aquota.group", ".gitkeep", ".keep"],
]);

/**
 * The first name in `directory` that stands for data; undefined if there is none. A folder without
 * files does not, such as that of a new journal. The folder of snapshots always does: a restore
 * that failed half-way leaves it.
 */
export function firstDataEntry(
  directory: string,
  mayHold: readonly string[] = [],
): string | undefined {
  const snapshots = basename(snapshotsFolder(directory));
  return readdirSync(directory).find((name) => {
    if (mayHold.includes(name) || SYSTEM_NAMES.has(name)) return false;
    return name === snapshots || holdsFiles(join(directory, name));
  });
}

function holdsFiles(path: string): boolean {
  try {
    const entries = readdirSync(path, { withFileTypes: true });
    return entries.some((it) => !it.isDirectory() || holdsFiles(join(path, it.name)));
  } catch (error) {
    // Only root can read lost+found. Files that fsck has visibly put there may be a lost log.
    const isForbidden = (error as NodeJS.ErrnoException).code === "EACCES";
    return !(isForbidden && basename(path) === "lost+found");
  }
}
