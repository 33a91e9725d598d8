/** Backups of a server whose machine is on disk. They stream, whatever their size. */

import type { StoredMachine } from "../../state-machine/index.ts";
import { internals } from "../interfaces/internals.ts";
import type { Status } from "../interfaces/server.ts";
import { emptyLedger } from "../outcomes/ledger.ts";
import { settingsOf } from "../outcomes/replica-state.ts";
import { type Replayed, replayLog } from "../replica/replay.ts";
import { ownerName, replicaOf, StoredReplica } from "../replica/stored-replica.ts";
import { saveBackup } from "../storage/backup.ts";
import { readStoredWith } from "../storage/inspect.ts";
import { openSnapshot } from "../storage/load.ts";
import { readIdentityFile } from "../storage/peer-registry.ts";

type Saved = { readonly lastIndex: number; readonly bytes: number };
type Machine = StoredMachine<unknown, unknown>;

/** Whether `machine` is that of another server than this one. */
export function isForeign(
  machine: object,
  server: { readonly read: object; status(): Status },
): boolean {
  const replica = replicaOf(machine);
  const own = internals.get(server.read);
  if (own !== undefined) return own.stored !== replica;
  // A server that a program has wrapped is known only by what it says.
  const said = server.status();
  const known = replica?.status?.() ?? said;
  return (["id", "clusterId", "role", "appliedIndex"] as const).some(
    (it) => known[it] !== said[it],
  );
}

/** Writes the image that `machine` has at this moment, which is that after `snapshot`. */
export async function saveImage(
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

/**
 * Copies `machine` into `scratch`, and applies the rest of the log there: it may have entries that
 * were never committed, which the server's own machine must not get. `trust` sees the warnings.
 */
export async function backupStoredDirectory(
  file: string,
  dataDir: string,
  { machine, scratch }: { readonly machine: Machine; readonly scratch: Machine },
  trust: (warnings: readonly string[] | undefined) => void,
  skipsThrowing: boolean,
): Promise<Saved & { readonly failedCommands: number }> {
  const { cluster, server, durable, data, warnings } = await readStoredWith(dataDir, openSnapshot);
  const [own, copy] = [new StoredReplica(machine), new StoredReplica(scratch)];
  try {
    trust(warnings);
    const owner = ownerName(server, cluster, readIdentityFile(dataDir)?.directory);
    const at = await own.resume(owner, durable, data && (await own.opened(data.read(0))));
    await copy.resume(
      "a backup",
      { snapshot: { ...durable.snapshot, lastIndex: 0 }, entries: [] },
      null,
    );
    await copy.install(durable.snapshot, await copy.opened(own.capture(at.ledger)));
    const settings = settingsOf(copy.machine, true);
    const replayed = replayLog(
      { machine: copy.machine, settings, begin: () => at, skipsThrowing },
      durable,
    );
    if (replayed.snapshot.lastIndex === 0) throw new Error("its log is empty");
    const failedCommands = replayed.failures.length + replayed.recorded;
    return { ...(await saveImage(file, cluster, scratch, replayed)), failedCommands };
  } finally {
    await data?.[Symbol.asyncDispose]();
    await Promise.all([own.close(), copy.close()]);
  }
}
