/**
 * A server without data cannot tell whether its cluster is new, or its disk is missing. If it
 * guessed, it could found a second cluster beside the one that has the data. So it must be told.
 */

import nodeCluster from "node:cluster";
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { Configuration } from "../../kernel/index.ts";
import type { Start } from "../interfaces/handles.ts";
import { advise, fail } from "./errors.ts";
import { readIdentityFile } from "./peer-registry.ts";
import type { Identity, Meta } from "./records.ts";
import { listSnapshots, snapshotsFolder } from "./snapshot-file.ts";

/** Whether a server is an initial member, and does not wait to be added. */
function isFounder({ server }: Identity, { voters }: Configuration): boolean {
  return voters.includes(server);
}

export function mayStartEmpty(owner: Identity, founding: Configuration, start: Start): boolean {
  // No peer could reach it, so it makes its directory as a database makes its file. But each
  // worker of one application would lead a cluster of its own.
  const isAlone = start.hasAnyPort && founding.voters.length === 1 && !nodeCluster.isWorker;
  return start.create || !isFounder(owner, founding) || isAlone;
}

/**
 * Whether a directory with the log `meta` has anything that its server must not forget. It has
 * nothing after a first start that ended before the server had met its cluster.
 */
export function hasData(directory: string, meta: Meta): boolean {
  return hasMetCluster(directory, meta) || hasPromised(directory);
}

function hasMetCluster(directory: string, meta: Meta): boolean {
  if (meta.sequence > 1 || meta.snapshot.lastIndex > 0) return true;
  const { cluster, backup, id, excluded, peers } = readIdentityFile(directory) ?? {};
  const known = cluster ?? backup ?? id ?? excluded;
  return known !== undefined || Object.keys(peers ?? {}).length > 0;
}

function hasPromised(directory: string): boolean {
  return readIdentityFile(directory)?.promised !== undefined;
}

/**
 * Whether an unfinished first start begins anew, as on an empty directory, because `founding` has
 * other voters. After a promise, the coordinator may have founded the cluster already. So then
 * the new voters must include the coordinator, which would not found a second one.
 */
export function beginsAnew(directory: string, meta: Meta, founding: Configuration): boolean {
  const before = meta.snapshot.configuration.voters.toSorted();
  if (hasMetCluster(directory, meta) || isDeepStrictEqual(before, founding.voters.toSorted()))
    return false;
  const [coordinator = ""] = before;
  return !hasPromised(directory) || founding.voters.includes(coordinator);
}

/** For a directory whose log has no data. A start would take its snapshot for a leftover. */
export function assertNoSnapshot(directory: string): void {
  if (!existsSync(snapshotsFolder(directory)) || listSnapshots(directory).length === 0) return;
  const advice = "if a restore or a copy was interrupted, repeat it into a new directory";
  fail(directory, "it has a snapshot, but no log", advise("wrong-directory", advice));
}

const ADVICE =
  "at the first start of a new cluster, pass `create` (--create). If this server has been " +
  "in a cluster, check the path and mount its disk. If that disk is lost, or the server is new " +
  "to a running cluster, pass `join` (--join), and have a member replace or add it";
const IN_WORKER =
  "this process is a worker of node:cluster or PM2, so make sure that no other worker starts " +
  "the same server. Then, ";

export function refuseEmpty(directory: string): never {
  const advice = (nodeCluster.isWorker ? IN_WORKER : "") + ADVICE;
  return fail(directory, "it has no data", advise("wrong-directory", advice));
}

export function warnOfCreate(directory: string, { log }: Start): void {
  // With a promise its first start is not over, and the other founders may still need `create`.
  const { promised, backup } = readIdentityFile(directory) ?? {};
  if (promised !== undefined && backup === undefined) return;
  const risk = "if its disk is ever missing, that option can found a second cluster";
  log("warn", "needless-create", `has data in ${directory}, so remove \`create\`: ${risk}`);
}
