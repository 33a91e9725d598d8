/**
 * A backup as the API sends it: a header line of JSON, then the snapshot of the
 * keys. Sessions are left out, because they belong to clients of the cluster that was backed up.
 *
 *     {"format":"quorate backup 1","cluster":"books","index":7,"term":2,"configuration":{...},...}
 *     {"revision":5,"items":[["key","value",5]]}
 */

import type { Snapshot } from "../kernel/index.ts";
import type { Backup } from "../shell/backups/backup-file.ts";
import { parsedJson } from "../shell/base/error-message.ts";
import { chunksOfText } from "../shell/base/snapshot-source.ts";
import type { Status } from "../shell/base/status.ts";
import { parseSessionCommand, SnapshotError, snapshotParts } from "../state-machine/index.ts";
import { serviceMachine } from "./machine.ts";
import type { ClusterState } from "./machines/cluster.ts";
import { Cursor } from "./machines/cursor.ts";
import { keyValueLimits, parseKeyValueCommand } from "./machines/key-value-command.ts";
import { type KeyValueState, partsOfKeys, readKeys } from "./machines/key-value-snapshot.ts";

const FORMAT = "quorate backup 1";

interface Head {
  readonly format: string;
  /** A stored backup may lack it. */
  readonly cluster?: string;
  readonly index: number;
  readonly term: number;
  readonly configuration: Snapshot["configuration"];
}

/** Whether the service can have proposed `text`. It checks a command on keys before it does. */
export function isOfService(text: string): boolean {
  if (text.startsWith("address ")) return "id" in Object(parsedJson(text.slice(8)));
  const ofSession = parseSessionCommand(text);
  if (ofSession.kind === "open") return true;
  const bare = text.startsWith("bare ") ? text.slice(5) : null;
  const inner = ofSession.kind === "command" ? ofSession.command : bare;
  return inner !== null && parseKeyValueCommand(inner, keyValueLimits).command !== null;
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
  yield* partsOfKeys(state.sessions.machine);
  yield "\n";
}

/**
 * The snapshot from which a new cluster starts with the keys of a backup.
 * Throws SnapshotError if the text, which may come in parts, is not a backup.
 */
export function snapshotOfBackup(given: string | Iterable<string>): Backup {
  const text = new Cursor(typeof given === "string" ? [given] : given);
  const head = parsedJson(text.upTo("\n")) as Head | null | undefined;
  if (head?.format !== FORMAT) throw new SnapshotError("the text is not a backup");
  const { cluster = "" } = head;
  if (typeof cluster !== "string") throw new SnapshotError("line 1: cluster: expected a text");
  for (const name of ["index", "term"] as const) {
    if (Number.isSafeInteger(head[name]) && head[name] >= 0) continue;
    throw new SnapshotError(`line 1: ${name}: expected a whole number`);
  }
  const machine = serviceMachine();
  const { addresses, sessions } = machine.initial;
  const keys = readKeys(text, keyValueLimits, "padded");
  const state = { addresses, sessions: { ...sessions, machine: keys } };
  const { index: lastIndex, term: lastTerm, configuration } = head;
  const data = Buffer.concat([...chunksOfText(snapshotParts(machine, state))]);
  return { cluster, snapshot: { lastIndex, lastTerm, configuration }, data };
}
