/**
 * Which releases a server works with. Each report names the release of its sender, and the later of
 * two servers decides. So a release needs code only for the one before it.
 */
import type { ReplicaReport } from "../interfaces/replica-report.ts";

/** Raise it with each release, to the release before. */
const OLDEST_PEER = "0.10.0";

/** 0.10.0 demands these fields in a report. Delete them when `OLDEST_PEER` rises. */
export const FOR_OLDEST_PEER: object = {
  ...{ ledgerFormat: 3, dropsUndefined: true, anyResponse: true },
  ...{ failures: [], votes: [], digests: [] },
};

/** What follows the name of a peer that is too old. */
export const TOO_OLD: string =
  `runs a release before ${OLDEST_PEER}: ` +
  `stop all servers and upgrade them together, or first upgrade each to ${OLDEST_PEER}`;

export function isTooOld({ release, anyResponse }: ReplicaReport): boolean {
  // 0.10.0 names no release. Only 0.9.0, whose messages are the same, also has this field.
  if (release === undefined) return anyResponse !== true;
  return release.localeCompare(OLDEST_PEER, "en", { numeric: true }) < 0;
}
