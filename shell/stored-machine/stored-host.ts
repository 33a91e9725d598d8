/**
 * The I/O of a server whose machine is on disk. Snapshots stream between the machine, the store
 * and the link.
 */

import type { Durable, InstallSnapshotRequest, Snapshot } from "../../kernel/index.ts";
import type { StoredMachine } from "../../state-machine/index.ts";
import { MachineFailed, StorageError, TransportError } from "../base/errors.ts";
import type { Lifetime } from "../base/lifetime.ts";
import { noSnapshotText, type SnapshotSource, untilAborted } from "../base/snapshot-source.ts";
import type { Status } from "../base/status.ts";
import type { Link } from "../interfaces/link.ts";
import type { Store } from "../interfaces/store.ts";
import type { Restored } from "../machine/apply-entry.ts";
import type { Ledger } from "../machine/ledger.ts";
import type { Installed, MachineDisk } from "../machine/machine-disk.ts";
import type { ImageInfo } from "../snapshots/snapshot-contents.ts";
import type { SnapshotInput } from "../snapshots/snapshot-scheduler.ts";
import type { Reading } from "../snapshots/snapshot-sending.ts";
import type { Opened } from "../snapshots/snapshot-storing.ts";
import { asStorageError, diagnose } from "../storage/errors.ts";
import {
  assertRoomInEach,
  freeBytes,
  NoRoom,
  reserveFor,
  TOO_LITTLE_ROOM,
} from "../storage/room.ts";
import { ImageWatch } from "./image-watch.ts";
import type { OpenedImage } from "./stored-replica.ts";
import { StoredReplica } from "./stored-replica.ts";

export interface StoredIoHost<V> {
  readonly lifetime: Lifetime;
  readonly status: () => Status;
  readonly offer: (input: SnapshotInput) => void;
  /** Gives the driver the input that `work` leads to. A rejection stops the server. */
  readonly whenDone: (work: Promise<SnapshotInput | Installed<V>>) => void;
}

export class StoredHost<V, R> {
  readonly replica: StoredReplica<V, R>;
  readonly #own: StoredMachine<R, V>;
  readonly #store: Store;
  readonly #host: StoredIoHost<V>;
  readonly #signal: AbortSignal;
  /** Ends when the machine makes no snapshot. */
  #saving: Promise<unknown> = Promise.resolve();
  /** The latest snapshot without an image. */
  #lastMetadataOnly = 0;
  readonly #canSkipImage: boolean;
  readonly #images: ImageWatch;

  constructor(own: StoredMachine<R, V>, store: Store, host: StoredIoHost<V>) {
    this.replica = new StoredReplica(own, host.status);
    this.#own = own;
    this.#store = store;
    this.#host = host;
    this.#signal = host.lifetime.signal;
    // A test may restart a server in memory with a new machine, which then needs an image.
    this.#canSkipImage = own.sync !== undefined && store.snapshotsFolder !== null;
    this.#images = new ImageWatch(this.#canSkipImage ? store.snapshotsFolder : null);
  }

  #opened(source: SnapshotSource): Promise<OpenedImage> {
    return this.replica.opened(untilAborted(source.read(0), this.#signal));
  }

  /** Calls `beforeInstall` before the machine stores anything that depends on `durable`. */
  async open(owner: string, durable: Durable, beforeInstall?: () => void): Promise<Opened<V>> {
    const { snapshot } = durable;
    await using source = snapshot.lastIndex > 0 ? await this.#store.openSnapshot(snapshot) : null;
    const base = source && (await this.#opened(source));
    if (source && base?.image.hasBytes) this.#images.stored(source.bytes);
    return {
      at: await this.replica.resume(owner, durable, base, beforeInstall),
      data: base?.preamble ?? null,
      bytes: source?.bytes ?? 0,
    };
  }

  get disk(): MachineDisk<V> {
    return {
      canSkipImage: this.#canSkipImage,
      images: this.#images,
      view: () => this.replica.view,
      lostFile: () => this.#own.lostFile?.() ?? null,
      save: (snapshot, at, isForPeer) => {
        const saved = this.#save(snapshot, at, isForPeer);
        this.#saving = Promise.allSettled([saved]);
        this.#host.whenDone(saved);
      },
      install: (snapshot) => {
        const installed = this.#install(snapshot).catch(asStorageError);
        this.#host.whenDone(installed.then((result) => ({ kind: "installed", snapshot, result })));
      },
      storesOnlySuccesses: this.#own.storesOnlySuccesses === true,
    };
  }

  /** Stores a peer's snapshot, and gives its size. The machine sees it if the kernel accepts it. */
  async receive(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    expected: number,
  ): Promise<number> {
    const { image, preamble, rest } = await this.replica.opened(untilAborted(chunks, this.#signal));
    if (!image.hasBytes) throw new StorageError({ message: "it has no image" });
    let bytes = preamble.length;
    const assertRoom = (): void => this.#assertRoom(Math.max(expected, bytes), bytes);
    const whole = async function* (): AsyncGenerator<Uint8Array> {
      yield preamble;
      for await (const chunk of rest) {
        assertRoom();
        bytes += chunk.length;
        yield chunk;
      }
    };
    await this.#store.replaceSnapshot(snapshot, whole(), this.#signal);
    if (this.#isUnchecked(image)) await this.#check(snapshot);
    this.#images.stored(bytes);
    return bytes;
  }

  /** Once the kernel has accepted an image, a failed install stops the server. */
  #assertRoom(bytes: number, written: number): void {
    const folder = this.#store.snapshotsFolder;
    const folders = [folder, this.#own.installFolder?.()].flatMap((it) => it ?? []);
    try {
      assertRoomInEach(folders, bytes, folder === null ? 0 : written);
    } catch (error) {
      if (error instanceof NoRoom) this.#images.cannotReceive(error);
      throw error;
    }
  }

  #isUnchecked(image: ImageInfo): boolean {
    return this.#own.checkImage !== undefined && image.isChecked !== true;
  }

  async #check(snapshot: Snapshot): Promise<void> {
    await using source = await this.#store.openSnapshot(snapshot);
    const { rest } = await this.#opened(source);
    await this.#own.checkImage?.(rest);
  }

  /** A `Transfer`. If there is no image yet, one is captured, and the kernel tries again. */
  async send(link: Link, message: InstallSnapshotRequest, reading: Reading): Promise<boolean> {
    const [images, { to, snapshot }] = [this.#images, message];
    if (images.isFull(to)) return false;
    const beganAt = performance.now();
    const needsImage = (): false => {
      if (images.mayCapture)
        this.#host.offer({ kind: "image-needed", peer: to, after: snapshot.lastIndex });
      return false;
    };
    const isDeleted = (): boolean => this.#lastMetadataOnly > snapshot.lastIndex;
    try {
      await using stored = await reading(this.#store.openSnapshot(snapshot));
      const { image } = await reading(this.replica.opened(stored.read(0)));
      if (!image.hasBytes || (this.#canSkipImage && this.#isUnchecked(image))) return needsImage();
      const read = async function* (from: number): AsyncGenerator<Uint8Array> {
        try {
          for await (const chunk of stored.read(from)) {
            // A deleted file keeps its room while it is open.
            if (isDeleted() && images.isInTheWay(stored.bytes))
              throw new Error("the log needs the room of the image");
            yield chunk;
          }
        } catch (error) {
          // The file is damaged or gone, and the machine can make another.
          needsImage();
          throw error;
        }
      };
      await link.sendSnapshot(message, { bytes: stored.bytes, read }, this.#signal);
      return true;
    } catch (error) {
      const why = error instanceof TransportError ? error : asStorageError(error);
      // The refusal of a snapshot has only a text, so these words are part of the peer protocol.
      const isFull = why.message.includes(TOO_LITTLE_ROOM);
      if (isFull) images.peerIsFull(to, beganAt);
      if (!(error instanceof TransportError)) needsImage();
      throw new TransportError({ message: why.message, code: isFull ? "low-space" : why.code });
    }
  }

  async #save(snapshot: Snapshot, at: Restored<V>, isForPeer: boolean): Promise<SnapshotInput> {
    const beganAt = performance.now();
    const made = await (isForPeer || !this.#canSkipImage
      ? this.#saveImage(snapshot, at, isForPeer)
      : this.#saveMetadataOnly(snapshot, at.ledger));
    if ("error" in made) {
      this.#images.captureFailed(made.error, beganAt);
      const { code } = diagnose(made.error);
      const failure = new MachineFailed({ message: noSnapshotText(made.error) });
      return { kind: "snapshot-impossible", failure, code };
    }
    this.#images.stored(made.bytes);
    if (made.bytes > 0) this.#images.provedSound();
    else this.#lastMetadataOnly = snapshot.lastIndex;
    return { kind: "snapshot-saved", snapshot, bytes: made.bytes };
  }

  async #saveMetadataOnly(snapshot: Snapshot, ledger: Ledger): Promise<SavedImage> {
    const mark = await this.replica
      .synced(ledger)
      .catch((it) => Promise.reject(asStorageError(it)));
    await this.#store.saveSnapshot(snapshot, [mark], this.#signal);
    return { bytes: 0 };
  }

  /** If the machine gives no image, the log stays and nothing is lost. */
  async #saveImage(
    snapshot: Snapshot,
    { index, term, ledger, openAfter }: Restored<V>,
    isForPeer: boolean,
  ): Promise<SavedImage> {
    this.#images.captureBegins();
    const ahead = index > snapshot.lastIndex ? { index, term, openAfter } : undefined;
    let image: AsyncIterableIterator<Uint8Array>;
    try {
      image = this.replica.capture(ledger, ahead);
    } catch (error) {
      return { error };
    }
    return saveImage(image, snapshot, this.#store, isForPeer, this.#signal);
  }

  async #install(snapshot: Snapshot): Promise<Restored<V>> {
    await using source = await this.#store.openSnapshot(snapshot);
    await this.#saving;
    const at = await this.replica.install(snapshot, await this.#opened(source));
    this.#images.provedSound();
    return at;
  }
}

type SavedImage = { readonly bytes: number } | { readonly error: unknown };

/** Stores the image that a machine gives, and leaves room for the log. */
async function saveImage(
  image: AsyncIterableIterator<Uint8Array>,
  snapshot: Snapshot,
  store: Store,
  /** The server can do without the image, so not even an error of the storage stops it. */
  isOptional: boolean,
  signal: AbortSignal,
): Promise<SavedImage> {
  const folder = store.snapshotsFolder;
  let bytes = 0;
  let failed: SavedImage | undefined;
  let isShort = false;
  // It leaves `image` open, because only the rest tells how much room is missing.
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    for (;;) {
      const { done, value } = await image.next().catch((error: unknown) => {
        failed = { error };
        throw error;
      });
      if (done) return;
      bytes += value.length;
      isShort =
        isOptional && folder !== null && freeBytes(folder) < reserveFor(bytes) + value.length;
      if (isShort) throw new Error("the log needs the room");
      yield value;
    }
  };
  const shortage = async (where: string): Promise<SavedImage> => {
    try {
      for await (const chunk of untilAborted(image, signal)) bytes += chunk.length;
    } catch (error) {
      return { error };
    }
    const needed = bytes + reserveFor(bytes);
    return { error: new NoRoom(where, needed, needed - freeBytes(where)) };
  };
  try {
    await store.replaceSnapshot(snapshot, chunks(), signal);
    return { bytes };
  } catch (error) {
    if (failed !== undefined) return failed;
    if (isShort && folder !== null) return await shortage(folder);
    if (isOptional) return { error };
    throw error;
  } finally {
    image.return?.().catch(() => {});
  }
}
