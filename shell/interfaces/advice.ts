/** The ways out that messages name. `docs/operating.md` lists the states in which they apply. */

/** For a cluster that cannot change its members any more. */
export const RESTORE: string =
  "if no majority is left, back up the newest directory and restore it as a new cluster, " +
  "or restore your last backup";

/** For a server whose data is lost or cannot be trusted. */
export function replaceAdvice(server: string): string {
  return `replace ${server} by a server with a new name and an empty directory; ${RESTORE}`;
}
