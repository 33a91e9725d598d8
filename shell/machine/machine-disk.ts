/** What the driver needs of a state machine that keeps its state on disk. */

import type { ServerId, Snapshot } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { StorageError } from "../base/errors.ts";
import type { Restored } from "./apply-entry.ts";

/** What keeps a server from giving or taking images. */
export interface ImageHealth {
  readonly alarms: readonly Diagnosis[];
  /** The machine gives no images, so a peer that needs one needs another leader. */
  readonly isBroken: boolean;
  /** Whether `peer` may get an image now. If not, the log need not be kept for that peer. */
  mayServe(peer: ServerId): boolean;
  /** Renews `alarms`. Returns whether the room of the stored image is needed. */
  look(): boolean;
}

/** The I/O of a machine that keeps its state on disk. */
export interface MachineDisk<S> {
  /** The log may be compacted behind a snapshot without an image. */
  readonly canSkipImage: boolean;
  /** The machine promises that a command that throws leaves its stored index unchanged. */
  readonly storesOnlySuccesses: boolean;
  readonly images: ImageHealth;
  /** As `StoredMachine.lostFile`. */
  readonly lostFile: () => string | null;
  readonly view: () => S;
  /** In the place of `DriverIo.saveSnapshot`. The machine is `at` that snapshot, or ahead of it. */
  readonly save: (snapshot: Snapshot, at: Restored<S>, isForPeer: boolean) => void;
  readonly install: (snapshot: Snapshot) => void;
}

/** `MachineDisk.install` has ended. */
export interface Installed<S> {
  readonly kind: "installed";
  readonly snapshot: Snapshot;
  readonly result: Restored<S> | StorageError;
}
