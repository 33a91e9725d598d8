/**
 * Backups of an embedded server. Each function takes the options of `startServer`, and reads only
 * those that it names. They are no methods of a server, so that its mocks need none of them.
 */
import {
  type Json,
  type StateMachine,
  snapshotParts,
  type TypedMachineOptions,
} from "../../state-machine/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { SnapshotEncoder } from "../interfaces/snapshot-chunks.ts";
import { emptyLedger } from "../replica/ledger.ts";
import { type Replayed, replay } from "../replica/replay.ts";
import { preambleOf, restored } from "../replica/snapshot-contents.ts";
import { readBackup, restoreContents, saveBackup } from "../storage/backup.ts";
import { fail } from "../storage/errors.ts";
import { readStored } from "../storage/inspect.ts";
import { machineMismatch } from "./machine-mismatch.ts";
import { checkSimple, encodingMachine, type SimpleOptions } from "./options.ts";
import type { PromiseServer } from "./start-server.ts";

/** The options of `startServer`. Each function of a backup takes some of them. */
export type BackupOptions<S, R, I, O extends Json> = SimpleOptions<
  StateMachine<S, R> | TypedMachineOptions<S, R, I, O>
>;

/** What a backup holds. */
export interface BackupSummary {
  /** It has the log up to this entry. */
  readonly lastIndex: number;
  readonly bytes: number;
  /** The failed commands in the log of a stopped server. */
  readonly failedCommands: number;
}

const ITS_MACHINE = "give the machine that the cluster runs";

/** Runs `work`, which calls the machine. If that throws, the error is one about `where`. */
function withMachine<A>(where: string, what: string, work: () => A): A {
  try {
    return work();
  } catch (error) {
    return fail(where, `${what}: ${messageOf(error)}`, ITS_MACHINE);
  }
}

/** Writes no file that the machine cannot read again. */
async function save<S, R>(
  file: string,
  cluster: string,
  machine: StateMachine<S, R>,
  { state, version, snapshot }: Pick<Replayed<S>, "state" | "version" | "snapshot">,
): Promise<Omit<BackupSummary, "failedCommands">> {
  const data = withMachine(file, "the machine gives no snapshot that it can restore", () => {
    const preamble = preambleOf({ ...emptyLedger, version });
    const bytes = Buffer.concat([
      ...new SnapshotEncoder(snapshotParts(machine, state), preamble).chunks(),
    ]);
    restored(machine, snapshot, bytes);
    return bytes;
  });
  await saveBackup(file, cluster, snapshot, data);
  return { lastIndex: snapshot.lastIndex, bytes: data.length };
}

/**
 * Writes the state of a running server to the new `file`. It has every command that was answered
 * before this call. Rejects as `read` does, and with StorageError if no backup can be written.
 */
export async function backupServer<S, R, I, O extends Json>(
  file: string,
  server: Pick<PromiseServer<S, R, never>, "read" | "stale" | "status">,
  { cluster, machine }: Pick<BackupOptions<S, R, I, O>, "cluster" | "machine">,
): Promise<BackupSummary> {
  if (typeof cluster !== "string" || cluster === "")
    throw new TypeError("cluster: expected a text");
  await server.read();
  // In one turn of the event loop, so that the index is that of the state.
  const [state, status] = [server.stale(), server.status()];
  const { appliedIndex, term, configuration, machineVersion: version = 0 } = status;
  const snapshot = { lastIndex: appliedIndex, lastTerm: term, configuration };
  const saved = await save(file, cluster, encodingMachine(machine).machine, {
    state,
    version,
    snapshot,
  });
  return { ...saved, failedCommands: 0 };
}

/**
 * Writes the state of a stopped server to the new `file`, for a cluster that has lost its majority.
 * It may lack the latest commands, and may have some that no client was told of. Rejects with
 * StorageError if the server runs, its directory is damaged, or `machine` is plainly not its own.
 */
export async function backupDirectory<S, R, I, O extends Json>(
  file: string,
  options: Pick<BackupOptions<S, R, I, O>, "dataDir" | "machine"> & {
    /** Also take a directory that is known to have lost writes, is quarantined or seems foreign. */
    readonly force?: boolean;
  },
): Promise<BackupSummary> {
  const [{ dataDir }, { machine }] = [options, encodingMachine(options.machine)];
  const { cluster, durable, data, warnings } = await readStored(dataDir);
  if (warnings !== undefined && options.force !== true) {
    const advice = "back up another server's, or give `force: true` if no better one is left";
    fail(dataDir, `it cannot be trusted (${warnings.join("; ")})`, advice);
  }
  const replayed = withMachine(dataDir, "it cannot be replayed", () =>
    replay(machine, durable, data),
  );
  const { snapshot, commands, failures } = replayed;
  if (snapshot.lastIndex === 0) fail(dataDir, "its log is empty", "use that of another server");
  if (data === null && commands > 0 && failures.length === commands) {
    fail(dataDir, `every command of its log fails: ${failures[0]?.message}`, ITS_MACHINE);
  }
  const mismatch = withMachine(dataDir, "it cannot be replayed", () =>
    options.force === true ? null : machineMismatch(machine, { durable, data }, replayed),
  );
  if (mismatch !== null) fail(dataDir, mismatch, `${ITS_MACHINE}, or \`force: true\` if it is`);
  return { ...(await save(file, cluster, machine, replayed)), failedCommands: failures.length };
}

/**
 * Makes the `dataDir` of one server of a new cluster from a backup. Call it for each of `members`
 * with the same file, and then `startServer`. Rejects with StorageError if the backup is damaged or
 * of another machine, if `cluster` is the old name, or if the directory is not empty.
 */
export async function restoreDirectory<S, R, I, O extends Json>(
  file: string,
  options: Pick<BackupOptions<S, R, I, O>, "id" | "cluster" | "members" | "dataDir" | "machine">,
): Promise<void> {
  checkSimple(options);
  const { id, cluster, members, dataDir, machine } = options;
  const voters = Object.keys(members);
  if (!voters.includes(id)) throw new RangeError(`members: expected ${id}, this server`);
  const { header, data } = await readBackup(file);
  withMachine(file, "the machine cannot restore it", () =>
    restored(encodingMachine(machine).machine, header.snapshot, data),
  );
  const founding = { voters, outgoingVoters: [], learners: [] };
  await restoreContents(
    file,
    { ...header, data },
    { directory: dataDir, cluster, server: id, founding },
  );
}
