/**
 * Backups of an embedded server. Each function takes the options of `startServer`, and reads only
 * those that it names. They are no methods of a server, so that its mocks need none of them.
 */

import { textMachineOf } from "../../state-machine/command-codec.ts";
import {
  type AnyMachine,
  type JsonLike,
  type StateMachine,
  type StoredBytesMachine,
  type StoredMachine,
  snapshotParts,
} from "../../state-machine/index.ts";
import { fieldsToRecord } from "../../state-machine/initial-fields.ts";
import { isImpure } from "../../state-machine/purity.ts";
import { assertCheckSnapshots, SnapshotCheck } from "../../state-machine/snapshot-check.ts";
import { isStoredMachine } from "../../state-machine/stored-machine.ts";
import { versionOf } from "../../state-machine/version.ts";
import { checkSimple, type SimpleOptions } from "../api/options.ts";
import type { PromiseServer } from "../api/promise-server.ts";
import { tagged, tagOfMessage } from "../base/codes.ts";
import { messageOf, unlessThrows } from "../base/error-message.ts";
import { StorageError } from "../base/errors.ts";
import { chunksOfText, dropParts, SnapshotEncoder } from "../base/snapshot-source.ts";
import type { Status } from "../base/status.ts";
import { mapped, promiseOf } from "../base/task.ts";
import { ownerName } from "../interfaces/owner-name.ts";
import type { Restored } from "../machine/apply-entry.ts";
import { emptyLedger } from "../machine/ledger.ts";
import { type Replayed, replayLog } from "../machine/replay.ts";
import { settingsOf } from "../machine/replica-state.ts";
import { isInitial } from "../machine/state-copies.ts";
import type { HasBackupSource, Pin } from "../server/backup-source.ts";
import { BACKUP_SOURCE } from "../server/backup-source.ts";
import { preambleOf, restored, restorerOf, splitPreamble } from "../snapshots/snapshot-contents.ts";
import { advise, Damaged, diagnose, fail } from "../storage/errors.ts";
import { openSnapshot, verifySnapshot } from "../storage/load.ts";
import { absolutePath } from "../storage/paths.ts";
import { readIdentityFile } from "../storage/peer-registry.ts";
import { NoRoom } from "../storage/room.ts";
import { wholeOf } from "../storage/snapshot-file.ts";
import { type OpenedImage, replicaOf, StoredReplica } from "../stored-machine/stored-replica.ts";
import { openBackup, restoreContents, saveBackup } from "./backup-file.ts";
import { differenceIn, type SealOptions, sealCheckOf } from "./backup-seal.ts";
import { replay } from "./replay-stored.ts";
import { readStored, readStoredWith, type Stored } from "./salvage.ts";

/** The options of `startServer`. Each function of a backup takes some of them. */
export type BackupOptions<S, R, I, O extends JsonLike<O>> = SimpleOptions<AnyMachine<S, R, I, O>>;

/** What a backup holds. */
export interface BackupSummary {
  /** It has the log up to this entry. */
  readonly lastIndex: number;
  readonly bytes: number;
  /** The failed commands in the log of a stopped server. */
  readonly failedCommands: number;
  /** With `force`: what is wrong with the directory, and what may be missing or uncommitted. */
  readonly warnings?: readonly string[];
}

const NO_SNAPSHOT = "the machine gives no snapshot that it can restore";
const ITS_MACHINE = advise("wrong-machine", "also check that the cluster runs this machine");

function overText<S, R>(machine: object): StateMachine<S, R> | StoredMachine<R, S> {
  return textMachineOf<S, R>(machine).machine;
}

/** Runs `work`, which calls the machine. If that throws, the error is one about `where`. */
function withMachine<A>(where: string, what: string, work: () => A): A {
  try {
    return work();
  } catch (error) {
    return fail(where, `${what}: ${messageOf(error)}`, ITS_MACHINE);
  }
}

/** Makes a failure of `work`, which calls a stored machine, one about `where`. */
function rethrown(where: string, what: string): (error: unknown) => never {
  return (error) => {
    if (error instanceof StorageError) throw error;
    if (error instanceof Damaged || error instanceof NoRoom) throw new StorageError(tagged(error));
    return fail(where, `${what}: ${messageOf(error)}`, ITS_MACHINE);
  };
}

/** Even the first part is made only when it is read, and so in the form that `Pin` chooses. */
function* lazyParts<S>(machine: StateMachine<S, unknown>, state: S): Generator<string> {
  yield* snapshotParts(machine, state);
}

/** Streams the parts of a snapshot to `file`. If making them throws, no file is left. */
async function save(
  file: string,
  cluster: string,
  { ledger, snapshot }: Pick<Replayed<unknown>, "ledger" | "snapshot">,
  fields: readonly string[],
  makeParts: () => Iterable<string>,
  onNoSnapshot: (error: unknown) => void = () => {},
): Promise<Omit<BackupSummary, "failedCommands">> {
  const calling = <A>(work: () => A): A =>
    withMachine(file, NO_SNAPSHOT, () => {
      try {
        return work();
      } catch (error) {
        onNoSnapshot(error);
        throw error;
      }
    });
  const parts = calling(makeParts);
  const rules = { ...emptyLedger, version: ledger.version };
  const encoder = new SnapshotEncoder(parts, preambleOf(rules, undefined, { fields }));
  const chunks = encoder.chunks();
  const next = (): Uint8Array | undefined => calling(() => chunks.next().value);
  const all = async function* (): AsyncGenerator<Uint8Array> {
    for (let chunk = next(); chunk !== undefined; chunk = next()) yield chunk;
  };
  try {
    await saveBackup(file, cluster, snapshot, all());
  } finally {
    dropParts(parts);
  }
  return { lastIndex: snapshot.lastIndex, bytes: encoder.bytes };
}

/**
 * Writes the state of a running server to the new `file`. It has every command that was answered
 * before this call. Rejects as `read` does, and with StorageError if no backup can be written.
 */
export async function backupServer<S, R, I, O extends JsonLike<O>>(
  file: string,
  server: Pick<PromiseServer<S, R, never>, "read" | "stale" | "status">,
  {
    cluster,
    machine: given,
    checkSnapshots = true,
  }: Pick<BackupOptions<S, R, I, O>, "cluster" | "machine" | "checkSnapshots">,
): Promise<BackupSummary> {
  if (typeof cluster !== "string" || cluster === "")
    throw new TypeError("cluster: expected a text");
  assertCheckSnapshots(checkSnapshots);
  file = absolutePath(file);
  const machine = overText<S, R>(given);
  const own = (server as Partial<HasBackupSource>)[BACKUP_SOURCE];
  if (own ? own.stored !== replicaOf(machine) : isForeign(machine, server)) {
    const what = replicaOf(machine)
      ? "another server runs this machine"
      : "no server has opened this object";
    fail(file, what, "give the very machine that this server runs");
  }
  // It fixes the state before its first `await`, so that the index is that of the state.
  const begin = async (
    pin: Pin,
    onNoSnapshot?: (error: unknown) => void,
  ): Promise<BackupSummary> => {
    const { appliedIndex, term, configuration, machineVersion: version = 0 } = server.status();
    const snapshot = { lastIndex: appliedIndex, lastTerm: term, configuration };
    const state = server.stale();
    const fields = isStoredMachine(machine) ? [] : fieldsToRecord(machine, state, own?.fields());
    const at = { ledger: { ...emptyLedger, version }, snapshot };
    const saved = isStoredMachine(machine)
      ? saveImage(file, cluster, machine, at).catch(rethrown(file, "the machine gives no image"))
      : save(file, cluster, at, fields, () => pin(lazyParts(machine, state)), onNoSnapshot);
    return { ...(await saved), failedCommands: 0 };
  };
  const check =
    checkSnapshots === false || isStoredMachine(machine)
      ? undefined
      : new SnapshotCheck(machine, checkSnapshots);
  const checked: Pin = (parts) => check?.parts(server.stale(), parts) ?? parts;
  if (own !== undefined) {
    // The server checks the parts as it checks its own snapshots.
    const needsMore = checkSnapshots === "round-trip" && !own.checksRoundTrip;
    // A round trip that only this backup makes does not keep the server from taking snapshots.
    const raise = (error: unknown): void => {
      if (!check?.hasFailedRoundTrip) own.snapshotFailed(error);
    };
    const pin: Pin = needsMore ? (parts) => own.pin(checked(parts)) : own.pin;
    return promiseOf(mapped(own.read, () => begin(pin, raise)));
  }
  // Nothing holds back the commands of a server that a program has wrapped.
  await server.read();
  return begin((parts) =>
    isStoredMachine(machine) || machine.isImmutable ? checked(parts) : [...checked(parts)],
  );
}

/**
 * Writes the state of a stopped server to the new `file`, for a cluster that has lost its majority.
 * It may lack the latest commands, and may have some that no client was told of. Rejects with
 * StorageError if the server runs, its directory is damaged, or `machine` is plainly not its own.
 */
export async function backupDirectory<S, R, I, O extends JsonLike<O>>(
  file: string,
  options: Pick<
    BackupOptions<S, R, I, O>,
    "dataDir" | "machine" | "checkSnapshots" | "digest" | "rewriteHistory"
  > & {
    /** Leave out each command at which `machine` throws, even an acknowledged one. */
    readonly skipThrowing?: boolean;
    /** Also take what is whole of a directory that is damaged, quarantined or seems foreign. */
    readonly force?: boolean;
    /** With a stored `machine`: a second, empty one, in which the backup is put together. */
    readonly scratch?: StoredMachine<R, S> | StoredBytesMachine<R, S>;
  },
): Promise<BackupSummary> {
  const { skipThrowing = false, checkSnapshots = true } = options;
  const dataDir = absolutePath(options.dataDir);
  file = absolutePath(file);
  assertCheckSnapshots(checkSnapshots);
  const machine = overText<S, R>(options.machine);
  const scratch = options.scratch && overText<S, R>(options.scratch);
  const trust = (warnings: readonly string[] | undefined): void => {
    if (warnings === undefined || options.force === true) return;
    const code = warnings.map(tagOfMessage).find(Boolean);
    const advice = "back up another server's, or give `force: true` if no better one is left";
    fail(dataDir, `it cannot be trusted (${warnings.join("; ")})`, {
      message: advice,
      code,
    });
  };
  if (isStoredMachine(machine)) {
    if (!isStoredMachine(scratch) || scratch === machine) {
      throw new TypeError("scratch: expected a second stored machine, with files of its own");
    }
    const saved = backupStoredDirectory(file, dataDir, { machine, scratch }, trust, skipThrowing);
    return saved.catch(rethrown(dataDir, "it cannot be replayed"));
  }
  const { cluster, durable, data, ...found } = await readStored(dataDir);
  const warnings = warningsOf(found);
  trust(warnings);
  const check = sealCheckOf(dataDir, machine, options as SealOptions<S>, durable);
  // Before the replay, because `restore` may overwrite the machine's own fields.
  const isMisread = withMachine(
    dataDir,
    "it cannot be replayed",
    () => options.force !== true && misreadsSnapshot(machine, { durable, data }),
  );
  const replayed = withMachine(dataDir, "it cannot be replayed", () =>
    replay(machine, durable, data, skipThrowing, checkSnapshots !== false, check),
  );
  const { snapshot, commands, failures } = replayed;
  if (snapshot.lastIndex === 0) fail(dataDir, "its log is empty", "use that of another server");
  if (data === null && commands > 0 && failures.length === commands) {
    fail(dataDir, `every command of its log fails: ${failures[0]?.message}`, ITS_MACHINE);
  }
  const mismatch = isMisread
    ? "the machine makes another snapshot of the stored one"
    : logMismatch(machine, data, replayed);
  const fields = fieldsToRecord(machine, replayed.state, replayed.fields);
  // This comes after all other uses of the state, because `restore` may close or overwrite it.
  const text = withMachine(file, NO_SNAPSHOT, () =>
    restorableText(machine, replayed.state, checkSnapshots !== false),
  );
  if (mismatch !== null && options.force !== true)
    fail(
      dataDir,
      mismatch,
      advise("wrong-machine", `${ITS_MACHINE.message}, or \`force: true\` if it is`),
    );
  // A command that was left out explains any difference.
  const difference = skipThrowing && failures.length > 0 ? undefined : differenceIn(check);
  if (difference && options.force !== true) fail(dataDir, difference.what, difference.wayOut);
  const doubts = difference ? [...(warnings ?? []), difference.what] : warnings;
  const failedCommands = failures.length + replayed.recorded;
  return {
    ...(await save(file, cluster, replayed, fields, () => [text])),
    failedCommands,
    ...(doubts && { warnings: doubts }),
  };
}

/**
 * Makes the `dataDir` of one server of a new cluster from a backup. Call it for each of `members`
 * with the same file, and then `startServer`. Rejects with StorageError if the backup is damaged or
 * of another machine, if `cluster` is the old name, if the directory is not empty, or if the clock
 * is plainly wrong.
 */
export async function restoreDirectory<S, R, I, O extends JsonLike<O>>(
  file: string,
  options: Pick<
    BackupOptions<S, R, I, O>,
    "id" | "cluster" | "members" | "dataDir" | "machine" | "join"
  >,
): Promise<void> {
  checkSimple(options);
  const { id, cluster, members } = options;
  const dataDir = absolutePath(options.dataDir);
  const machine = overText<S, R>(options.machine);
  const voters = Object.keys(members);
  if (!voters.includes(id)) throw new RangeError(`members: expected ${id}, this server`);
  if (options.join && voters.length === 1) {
    const cure = "list all members of the new cluster, or leave out `join` if it is the only one";
    throw new RangeError(`members: ${id} would be restored as a cluster of its own: ${cure}`);
  }
  await using backup = await openBackup(file);
  const { header, read } = backup;
  const data = isStoredMachine(machine) ? read(0) : await wholeOf(backup);
  const what = "the machine cannot restore it";
  if (isStoredMachine(machine)) {
    await new StoredReplica(machine).opened(read(0)).catch(rethrown(file, what));
    // A damaged file must not leave half a directory.
    for await (const _ of read(0));
  } else {
    withMachine(file, what, () => restored(machine, header.snapshot, data as Uint8Array));
  }
  const founding = { voters, outgoingVoters: [], learners: [] };
  await restoreContents(
    file,
    { ...header, data },
    { directory: dataDir, cluster, server: id, founding },
  );
}

function warningsOf({ warnings, loss }: Pick<Stored, "warnings" | "loss">): Stored["warnings"] {
  return warnings?.concat(loss ?? []);
}

type Saved = { readonly lastIndex: number; readonly bytes: number };
type Machine = StoredMachine<unknown, unknown>;

/** Whether `machine` is of another server. If a program has wrapped it, its status tells. */
function isForeign(machine: object, server: { status(): Status }): boolean {
  const replica = replicaOf(machine);
  const said = server.status();
  const known = replica?.status?.() ?? said;
  return (["id", "clusterId", "role", "appliedIndex"] as const).some(
    (it) => known[it] !== said[it],
  );
}

/** Writes the image that `machine` has at this moment, which is that after `snapshot`. */
async function saveImage(
  file: string,
  cluster: string,
  machine: Machine,
  { snapshot, ledger: { version } }: Pick<Replayed<unknown>, "snapshot" | "ledger">,
): Promise<Saved> {
  const image = replicaOf(machine)?.capture({ ...emptyLedger, version });
  if (image === undefined) throw new Error("no server has opened this object");
  let bytes = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of image) {
      bytes += chunk.length;
      yield chunk;
    }
  };
  try {
    await saveBackup(file, cluster, snapshot, counted());
  } finally {
    await image.return?.();
  }
  return { lastIndex: snapshot.lastIndex, bytes };
}

/** Writes the image of a `machine` that has `applied` more than is left of its log. */
async function saveAheadOfLog(
  file: string,
  machine: Machine,
  applied: number,
  { cluster, durable }: Pick<Stored, "cluster" | "durable">,
  warnings: readonly string[] = [],
): Promise<BackupSummary> {
  const lastTerm = Math.max(1, durable.currentTerm);
  const snapshot = { ...durable.snapshot, lastIndex: applied, lastTerm };
  const ledger = { ...emptyLedger, version: versionOf(machine) };
  const saved = await saveImage(file, cluster, machine, { snapshot, ledger });
  const more = `the machine has more, so only commands after entry ${applied} may be missing`;
  return { ...saved, failedCommands: 0, warnings: [...warnings, more] };
}

/**
 * Copies `machine` into `scratch`, and applies the rest of the log there: it may have entries that
 * were never committed, which the server's own machine must not get. `trust` sees the warnings.
 */
async function backupStoredDirectory(
  file: string,
  dataDir: string,
  { machine, scratch }: { readonly machine: Machine; readonly scratch: Machine },
  trust: (warnings: readonly string[] | undefined) => void,
  skipsThrowing: boolean,
): Promise<BackupSummary> {
  const { cluster, server, durable, data, damage, ...found } = await readStoredWith(
    dataDir,
    (...where) => verifySnapshot(...where).then(() => openSnapshot(...where)),
  );
  const incarnation = unlessThrows(() => readIdentityFile(dataDir)?.directory);
  const doubt = `its peers.json is damaged or missing, so the machine may belong to another log`;
  let warnings = incarnation ? warningsOf(found) : [...(warningsOf(found) ?? []), doubt];
  const [own, copy] = [new StoredReplica(machine), new StoredReplica(scratch)];
  const end = durable.snapshot.lastIndex + durable.entries.length;
  try {
    trust(warnings);
    const noLog = { snapshot: { ...durable.snapshot, lastIndex: 0 }, entries: [] };
    await copy.resume("a backup", noLog, null);
    const base = async (): Promise<OpenedImage | null> => data && (await copy.opened(data.read(0)));
    let at: Restored<unknown>;
    try {
      const owner = ownerName(server, cluster, incarnation);
      // A damaged directory may know only a part of that name.
      const part = server === "" ? (incarnation ?? owner) : owner;
      const applied = await own.open(owner, (known) => known.includes(part));
      if (damage && applied === 0 && end === 0) throw damage;
      if (damage && applied > end)
        return await saveAheadOfLog(file, machine, applied, { cluster, durable }, warnings);
      at = await own.resume(owner, durable, await base());
      await copy.install(durable.snapshot, await copy.opened(own.capture(at.ledger)));
    } catch (error) {
      // An image, or a log from the first entry, can stand in for a damaged machine.
      const fault = diagnose(error);
      if (fault.code !== "damaged-data" || end === 0) throw error;
      const start = await base();
      if (start?.image.hasBytes === false) throw error;
      warnings = [tagged(fault).message, ...(warnings ?? [])];
      trust(warnings);
      at = await copy.resume("a backup", durable, start);
    }
    const settings = settingsOf(copy.machine, true);
    const replayed = replayLog(
      { machine: copy.machine, settings, begin: () => at, skipsThrowing },
      durable,
    );
    if (replayed.snapshot.lastIndex === 0) throw new Error("its log is empty");
    const failedCommands = replayed.failures.length + replayed.recorded;
    return {
      ...(await saveImage(file, cluster, scratch, replayed)),
      failedCommands,
      ...(warnings && { warnings }),
    };
  } finally {
    await data?.[Symbol.asyncDispose]();
    await Promise.all([own.close(), copy.close()]);
  }
}

/**
 * The snapshot of `state`. No server runs this machine, so `restore` can be tried without harm.
 * Throws if `restore` does, and with `compares` also if the restored state has lost something.
 */
function restorableText<S, R>(machine: StateMachine<S, R>, state: S, compares: boolean): string {
  const parts = [...snapshotParts(machine, state)];
  if (!compares) {
    const text = Buffer.concat([...chunksOfText(parts)]).toString();
    machine.restore(text);
    return text;
  }
  try {
    const check = new SnapshotCheck(machine, "round-trip");
    // The servers have stored such snapshots all along, and the text has each date.
    check.allowsTextDates = true;
    return [...check.parts(state, parts)].join("");
  } catch (error) {
    const advice = "If your program does not need what is lost, pass `checkSnapshots: false`";
    throw new Error(`${messageOf(error)}. ${advice}`);
  }
}

/** How often each byte occurs. Equal states may have snapshots with keys in another order. */
function histogramOf(bytes: Uint8Array): string {
  const counts = new Float64Array(256);
  for (const byte of bytes) counts[byte] = (counts[byte] ?? 0) + 1;
  return counts.join();
}

/** A directory does not name its machine, and a wrong one may take all of it without an error. */
function misreadsSnapshot<S, R>(
  machine: StateMachine<S, R>,
  { durable, data }: Pick<Stored, "durable" | "data">,
): boolean {
  if (data === null) return false;
  const state = restorerOf(machine, durable.snapshot, data)("as-written").state;
  const again = (): Buffer => Buffer.from([...snapshotParts(machine, state)].join(""));
  if (histogramOf(again()) === histogramOf(data.subarray(splitPreamble(data).start))) return false;
  // A snapshot that contains the time or a random id is never the same twice.
  return !isImpure(again);
}

/** Why `machine` seems not to have written the log after the snapshot `data`, or null. */
function logMismatch<S, R>(
  machine: StateMachine<S, R>,
  data: Stored["data"],
  { state, commands, failures }: Replayed<S>,
): string | null {
  if (failures.length * 2 > commands) return `${failures.length} of ${commands} commands fail`;
  const isUntouched = data === null && commands > 0 && isInitial(machine, state);
  return isUntouched ? `its ${commands} commands leave the machine in its initial state` : null;
}
