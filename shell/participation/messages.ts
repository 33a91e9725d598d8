/**
 * The texts that tell an operator why a server takes no part in its cluster, and what to do about
 * it. They stand here because several checks report the same condition.
 */
import type { Configuration, ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { isReturning, nameOf } from "../base/names.ts";

/** For a blank server that waits for the bootstrap members in `awaits`. */
export function awaitingBootstrapText(
  id: ServerId,
  awaits: readonly ServerId[],
  isRestored: boolean,
): string {
  if (isRestored) return `${id} ${awaitingRestoredText(awaits)}`;
  const advice = `start ${awaits.join(", ")}, which would know it`;
  return `${id} has not finished its first start, or has lost its data directory: ${advice}`;
}

/** For a blank server that was restarted without `unlisted`, which its first start had listed. */
export function ignoredListText(unlisted: readonly ServerId[]): string {
  const names = unlisted.join(", ");
  const what = `ignores its new \`members\`, since its first start listed ${names} too`;
  const anew = "start all servers on new directories, with `create` and the new list";
  const advice = `if the cluster has never served, ${anew}; otherwise list and start ${names}`;
  return `${what}: ${advice}`;
}

/** The same for a restored server, without its name. */
export function awaitingRestoredText(awaits: readonly ServerId[]): string {
  const start = `start ${awaits.join(", ")}, restored from the same backup`;
  const fewer = "restore into new directories, with only the hosts that exist";
  const lost = `if one is lost and the new cluster has never served, ${fewer}`;
  const late = "if it has served, replace this server by one with an empty directory";
  return `is restored, and its first start needs all members: ${start}; ${lost}; ${late}`;
}

/** For a server that its own configuration does not name. */
export function unjoined(id: ServerId, { voters }: Configuration): Diagnosis {
  const code = "not-a-member";
  if (voters.length > 0) {
    const known = `the cluster that it knows, which is ${voters.join(", ")}`;
    return { code, message: `${id} is not a member of ${known}` };
  }
  const advice = "add it as a member, or mount its disk if it had one";
  return { code, message: `${id} has not joined yet: ${advice}` };
}

/** For a cluster that cannot change its members any more. */
export const RESTORE: string =
  "if no majority is left, back up the newest directory and restore it as a new cluster, " +
  "or restore your last backup";

/** For a server whose data is lost or cannot be trusted. */
export function replaceAdvice(server: string): string {
  return `replace ${server} by a server with an empty directory; ${RESTORE}`;
}

/** For two servers that refuse each other, if both may have acknowledged writes. */
export const TWO_CLUSTERS: string =
  "keep both directories, and start the one that is not of your cluster with its own data " +
  `directory; if that is lost, ${replaceAdvice("only that one")}`;

function returnCall(id: ServerId): string {
  return `call replaceMember("${id}", "${id}", address) on a member`;
}

/** For a server that may be on an empty directory already. */
export function returnAdvice(id: ServerId): string {
  return `replace ${id}: while it runs on an empty directory, ${returnCall(id)}; ${RESTORE}`;
}

/**
 * Why a server is not ready while its lost directory counts as a voter; null for any other. An
 * orchestrator would otherwise take the next voter away, and with it the majority.
 */
export function whyNotBack(id: ServerId, members: Configuration): string | null {
  return isReturning(id, members) ? unfinishedReturnText(nameOf(id)) : null;
}

export function unfinishedReturnText(id: ServerId): string {
  return `the new directory of ${id} does not vote yet: to finish its return, ${returnCall(id)}`;
}
