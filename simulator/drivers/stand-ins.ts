/** The parts of a bare driver that no schedule controls. They take no time, and never fail. */
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import { StorageError } from "../../shell/base/errors.ts";
import type { DriverIo, DriverOptions, Input } from "../../shell/driver/driver-io.ts";
import { LocalAdmission } from "../../shell/identity/local-admission.ts";
import type { PeerRegistry } from "../../shell/interfaces/store.ts";
import { AddressBook } from "../../shell/members/address-book.ts";

interface Server<S, R> {
  readonly id: ServerId;
  readonly peerRegistry: PeerRegistry;
  readonly snapshots: Map<string, Uint8Array>;
  readonly next: Input<S, R>[];
}

const nothing = (): void => {};

/** The key of a snapshot in `Server.snapshots`. */
export const keyOf = ({ lastIndex, lastTerm }: Snapshot): string => `${lastIndex}-${lastTerm}`;

const indexIn = (key: string): number => Number.parseInt(key, 10);

/** Bare drivers keep their disks, and reach each other by name. */
export function identityOf<S, R>({
  id,
  peerRegistry,
}: Server<S, R>): Pick<DriverOptions<S, R>, "peerRegistry" | "admission" | "addresses"> {
  const admission = new LocalAdmission(id, peerRegistry, nothing);
  const link = { setPeers: nothing, dialsAddresses: false };
  const addresses = new AddressBook({ id, peers: new Map() }, link, admission, peerRegistry);
  return { peerRegistry, admission, addresses };
}

type Scheduled = "send" | "report" | "sendSnapshot" | "write" | "saveSnapshot";

export function instantIoOf<S, R>({ snapshots, next }: Server<S, R>): Omit<DriverIo, Scheduled> {
  return {
    log: nothing,
    quarantine: nothing,
    lostFile: () => null,
    isReadingFor: () => false,
    transferFailures: new Map(),
    pacing: { stopwatch: () => 0, nextSlice: () => void next.push({ kind: "slice" }) },
    readSnapshot: (snapshot) => {
      const result = snapshots.get(keyOf(snapshot)) ?? new StorageError({ message: "it is lost" });
      next.push({ kind: "snapshot-read", snapshot, result });
    },
    snapshotFiles: {
      list: () => [...snapshots.keys()].map(indexIn),
      delete: (index) => {
        for (const key of snapshots.keys()) if (indexIn(key) === index) snapshots.delete(key);
      },
      isGone: () => false,
    },
  };
}
