/** A machine on disk keeps the name of the log that it follows, and opens for no other. */

import { randomUUID } from "node:crypto";

/** The name by which a machine knows its server's log. */
export function ownerName(server: string, cluster?: string, incarnation?: string): string {
  const of = cluster === undefined ? "" : ` of cluster "${cluster}"`;
  const place = incarnation === undefined ? "" : ` (data directory ${incarnation})`;
  return `server "${server}"${of}${place}`;
}

const IMPORTED = "imported-";

/** A new incarnation, for a data directory that `importStorage` writes. */
export function importedIncarnation(): string {
  return IMPORTED + randomUUID();
}

/**
 * Whether the log of `owner` was imported, and had the name `known` before. A machine keeps its
 * first owner, and a program's own storage had no data directory, and perhaps no cluster, to name.
 */
export function isNameBeforeImport(known: string, owner: string): boolean {
  return owner.includes(` (data directory ${IMPORTED}`) && owner.startsWith(`${known} `);
}
