/**
 * A backup as the API sends it: a header line of JSON, then the snapshot of the
 * keys. Sessions are left out, because they belong to clients of the cluster that was backed up.
 *
 *     {"format":"quorate backup 1","cluster":"books","index":7,"term":2,"configuration":{...},...}
 *     {"revision":5,"items":[["key","value",5]]}
 */

import { open, readFile } from "node:fs/promises";
import type { Snapshot } from "../kernel/index.ts";
import { isReserved } from "../shell/identity/record.ts";
import { messageOf, parsedJson } from "../shell/interfaces/error-message.ts";
import type { Status } from "../shell/interfaces/server.ts";
import { replay } from "../shell/replica/replay.ts";
import { type Backup, readBackup, restoreContents } from "../shell/storage/backup.ts";
import { fail, storageError } from "../shell/storage/errors.ts";
import type { Stored } from "../shell/storage/inspect.ts";
import type { StorageOptions } from "../shell/storage/store.ts";
import { parseSessionCommand, SnapshotError, snapshotParts } from "../state-machine/index.ts";
import { serviceMachine } from "./machine.ts";
import type { ClusterState } from "./machines/cluster.ts";
import { type KeyValueState, keyValueMachine } from "./machines/key-value.ts";
import { keyValueLimits, parseKeyValueCommand } from "./machines/key-value-command.ts";

const FORMAT = "quorate backup 1";

interface Head {
  readonly format: string;
  /** The first release did not write it. */
  readonly cluster?: string;
  readonly index: number;
  readonly term: number;
  readonly configuration: Snapshot["configuration"];
}

/** Whether the service can have proposed `text`. It checks a command on keys before it does. */
function isOfService(text: string): boolean {
  if (text.startsWith("address ")) return "id" in Object(parsedJson(text.slice(8)));
  const ofSession = parseSessionCommand(text);
  if (ofSession.kind === "open") return true;
  const bare = text.startsWith("bare ") ? text.slice(5) : null;
  const inner = ofSession.kind === "command" ? ofSession.command : bare;
  return inner !== null && parseKeyValueCommand(inner, keyValueLimits).command !== null;
}

/**
 * The backup of a server that does not run, from its whole log: see `replay`. Throws StorageError
 * if it has anything that the service does not write, because the backup would lack that.
 */
export function backupOfStored({ cluster, server, durable, data }: Stored): string {
  const refuse = (what: string): never =>
    fail(
      `server ${server} of cluster ${cluster}`,
      `${what}, so it has another state machine than quorate serve`,
      "a program backs up its own with backupDirectory of quorate/shell",
    );
  const foreign = durable.entries.find(
    ({ payload }) =>
      payload.kind === "command" && !isReserved(payload.command) && !isOfService(payload.command),
  );
  if (foreign !== undefined) refuse(`entry ${foreign.index} is no command on keys`);
  try {
    const { state, snapshot } = replay(serviceMachine(), durable, data);
    const { lastIndex: appliedIndex, lastTerm: term, configuration } = snapshot;
    return [...backupOf(cluster, state, { appliedIndex, term, configuration })].join("");
  } catch (error) {
    if (!(error instanceof SnapshotError)) throw error;
    return refuse(`its snapshot is not one of keys (${error.message})`);
  }
}

/**
 * The backup of the `state` of a cluster, which the server has at the moment `at`. In parts, each
 * made when needed.
 */
export function* backupOf(
  cluster: string,
  state: ClusterState<KeyValueState>,
  at: Pick<Status, "appliedIndex" | "term" | "configuration">,
): Generator<string> {
  const { appliedIndex: index, term, configuration } = at;
  const addresses = [...state.addresses].map(([id, address]) => ({ id, ...address }));
  const head = { format: FORMAT, cluster, index, term, configuration, addresses };
  yield `${JSON.stringify(head)}\n`;
  yield* snapshotParts(keyValueMachine(), state.sessions.machine);
  yield "\n";
}

export type { Backup };

/**
 * The snapshot from which a new cluster starts with the keys of a backup.
 * Throws SnapshotError if the text is not a backup.
 */
export function snapshotOfBackup(text: string): Backup {
  const end = text.indexOf("\n");
  const head = parsedJson(text.slice(0, Math.max(0, end))) as Head | null | undefined;
  if (head?.format !== FORMAT) throw new SnapshotError("the text is not a backup");
  const { cluster = "" } = head;
  if (typeof cluster !== "string") throw new SnapshotError("line 1: cluster: expected a text");
  for (const name of ["index", "term"] as const) {
    if (Number.isSafeInteger(head[name]) && head[name] >= 0) continue;
    throw new SnapshotError(`line 1: ${name}: expected a whole number`);
  }
  const machine = serviceMachine();
  const { addresses, sessions } = machine.initial;
  const keys = keyValueMachine().restore(text.slice(end + 1).trimEnd());
  const state = { addresses, sessions: { ...sessions, machine: keys } };
  const { index: lastIndex, term: lastTerm, configuration } = head;
  const data = new TextEncoder().encode(machine.snapshot(state));
  return { cluster, snapshot: { lastIndex, lastTerm, configuration }, data };
}

/**
 * As `restoreBackup`. `file` is one of `quorate backup`, or a saved response of `GET /v1/backup`.
 */
export async function restoreServiceBackup(
  file: string,
  options: StorageOptions,
): Promise<Snapshot> {
  if (!(await beginsAsJson(file)))
    return restoreContents(file, await readServiceBackup(file), options);
  const bytes = await readFile(file).catch((error) => Promise.reject(storageError(file, error)));
  let backup: Backup;
  try {
    backup = snapshotOfBackup(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (error) {
    const what = `it is no whole response of GET /v1/backup: ${messageOf(error)}`;
    fail(file, what, "use another backup");
  }
  return restoreContents(file, backup, options);
}

/** Reads a backup file. Rejects with StorageError if the service cannot start from it. */
async function readServiceBackup(file: string): Promise<Backup> {
  const { header, data } = await readBackup(file);
  try {
    const start = { currentTerm: header.snapshot.lastTerm, votedFor: null, entries: [] };
    replay(serviceMachine(), { ...start, snapshot: header.snapshot }, data);
  } catch (error) {
    const what = `it is of another state machine than quorate serve (${messageOf(error)})`;
    fail(file, what, "a program restores its own with restoreDirectory of quorate/shell");
  }
  return { cluster: header.cluster, snapshot: header.snapshot, data };
}

/** False also if the file cannot be read: `readBackup` says why. */
async function beginsAsJson(file: string): Promise<boolean> {
  try {
    await using handle = await open(file, "r");
    const { buffer } = await handle.read(Buffer.alloc(4), 0, 4, 0);
    // The decoder drops a byte order mark, which some Windows programs add.
    return new TextDecoder().decode(buffer).startsWith("{");
  } catch {
    return false;
  }
}
