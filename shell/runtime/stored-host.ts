/**
 * The I/O of a server whose machine is on disk. Snapshots stream between the machine, the store
 * and the link.
 */

import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type * as Scope from "effect/Scope";
import type { Durable, InstallSnapshotRequest, ServerId, Snapshot } from "../../kernel/index.ts";
import type { StoredMachine } from "../../state-machine/index.ts";
import type { MachineDisk } from "../driver/driver-io.ts";
import { abortable, onStore } from "../interfaces/abortable.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { Link } from "../interfaces/link.ts";
import { MachineFailed } from "../interfaces/server.ts";
import { StorageError, TransportError } from "../interfaces/services.ts";
import { type SnapshotSource, untilAborted } from "../interfaces/snapshot-source.ts";
import type { Store } from "../interfaces/store.ts";
import type { Restored } from "../outcomes/apply-entry.ts";
import type { Ledger } from "../outcomes/ledger.ts";
import type { ImageInfo } from "../replica/snapshot-contents.ts";
import { StoredReplica } from "../replica/stored-replica.ts";
import { diagnose } from "../storage/errors.ts";
import {
  assertRoomInEach,
  freeBytes,
  NoRoom,
  reserveFor,
  TOO_LITTLE_ROOM,
} from "../storage/room.ts";
import { ImageWatch } from "./image-watch.ts";
import type { Runtime } from "./runtime.ts";

/** `work` calls the machine, so any error may come. */
function attempt<A>(work: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, StorageError> {
  return abortable(work, (error) => Effect.fail(new StorageError(diagnose(error))));
}

/** Where a machine stands at the start, and bytes that stand for the snapshot, if there is one. */
export interface Opened<S> {
  readonly at: Restored<S> | null;
  readonly data: Uint8Array | null;
  /** The size of the whole snapshot. */
  readonly bytes: number;
}

export class StoredHost<V, R> {
  readonly replica: StoredReplica<V, R>;
  readonly #own: StoredMachine<R, V>;
  readonly #store: Store;
  readonly #runtime: Runtime<V, R>;
  /** Ends when the machine makes no snapshot. */
  #saving: Promise<void> = Promise.resolve();
  /** The latest snapshot without an image. */
  #lastMetadataOnly = 0;
  readonly #canSkipImage: boolean;
  readonly #images: ImageWatch;

  constructor(own: StoredMachine<R, V>, store: Store, runtime: Runtime<V, R>) {
    this.replica = new StoredReplica(own, () => runtime.driver().status);
    this.#own = own;
    this.#store = store;
    this.#runtime = runtime;
    // A test may restart a server in memory with a new machine, which then needs an image.
    this.#canSkipImage = own.sync !== undefined && store.snapshotsFolder !== null;
    this.#images = new ImageWatch(this.#canSkipImage ? store.snapshotsFolder : null);
  }

  /** It can be read until the scope closes. */
  #openSnapshot(snapshot: Snapshot): Effect.Effect<SnapshotSource, StorageError, Scope.Scope> {
    return Effect.acquireRelease(
      onStore(() => this.#store.openSnapshot(snapshot)),
      (file) => Effect.promise(async () => file[Symbol.asyncDispose]()),
    );
  }

  /** Opens the machine until the scope closes. */
  open(
    owner: string,
    durable: Durable,
    beforeInstall?: () => void,
  ): Effect.Effect<Opened<V>, StorageError, Scope.Scope> {
    const { snapshot } = durable;
    const source = snapshot.lastIndex > 0 ? this.#openSnapshot(snapshot) : Effect.succeed(null);
    const resumed = Effect.flatMap(source, (it) =>
      attempt(async (signal) => {
        const base = it && (await this.replica.opened(untilAborted(it.read(0), signal)));
        if (it && base?.image.hasBytes) this.#images.stored(it.bytes);
        return {
          at: await this.replica.resume(owner, durable, base, beforeInstall),
          data: base?.preamble ?? null,
          bytes: it?.bytes ?? 0,
        };
      }),
    );
    const close = Effect.ignore(attempt(() => this.replica.close()));
    return Effect.andThen(
      Effect.addFinalizer(() => close),
      Effect.scoped(resumed),
    );
  }

  get disk(): MachineDisk<V> {
    return {
      canSkipImage: this.#canSkipImage,
      images: this.#images,
      view: () => this.replica.view,
      lostFile: () => this.#own.lostFile?.() ?? null,
      save: (snapshot, at, isForPeer) => this.#save(snapshot, at, isForPeer),
      install: (snapshot) => this.#install(snapshot),
      storesOnlySuccesses: this.#own.storesOnlySuccesses === true,
    };
  }

  /** Stores a peer's snapshot, and gives its size. The machine sees it if the kernel accepts it. */
  receive(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    expected: number,
  ): Effect.Effect<number, StorageError> {
    const opened = attempt((signal) => this.replica.opened(untilAborted(chunks, signal)));
    return Effect.flatMap(opened, ({ image, preamble, rest }) => {
      if (!image.hasBytes) return Effect.fail(new StorageError({ message: "it has no image" }));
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
      return onStore((signal) => this.#store.replaceSnapshot(snapshot, whole(), signal)).pipe(
        Effect.andThen(this.#isUnchecked(image) ? this.#check(snapshot) : Effect.void),
        Effect.map(() => {
          this.#images.stored(bytes);
          return bytes;
        }),
      );
    });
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

  #check(snapshot: Snapshot): Effect.Effect<void, StorageError> {
    const checked = Effect.flatMap(this.#openSnapshot(snapshot), (source) =>
      attempt(async (signal) => {
        const { rest } = await this.replica.opened(untilAborted(source.read(0), signal));
        await this.#own.checkImage?.(rest);
      }),
    );
    return Effect.scoped(checked);
  }

  /** Fails with null if there is no image yet. Then one is captured, and the kernel tries again. */
  send(
    link: Link,
    message: InstallSnapshotRequest,
    reads: PeerReads,
  ): Effect.Effect<void, TransportError | null> {
    const images = this.#images;
    if (images.isFull(message.to)) return Effect.fail(null);
    const beganAt = performance.now();
    const needsImage = (): void => {
      if (!images.mayCapture) return;
      this.#runtime.offer({
        kind: "image-needed",
        peer: message.to,
        after: message.snapshot.lastIndex,
      });
    };
    const isDeleted = (): boolean => this.#lastMetadataOnly > message.snapshot.lastIndex;
    const sent = Effect.gen({ self: this }, function* () {
      const stored = yield* reads.track(message.to, this.#openSnapshot(message.snapshot));
      const opened = attempt(() => this.replica.opened(stored.read(0)));
      const { image } = yield* reads.track(message.to, opened);
      if (!image.hasBytes) return yield* Effect.fail(null);
      if (this.#canSkipImage && this.#isUnchecked(image)) return yield* Effect.fail(null);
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
      yield* link.sendSnapshot(message, { bytes: stored.bytes, read });
    });
    return Effect.mapError(Effect.scoped(sent), (error) => {
      // The refusal of a snapshot has only a text, so these words are part of the peer protocol.
      const isFull = error?.message.includes(TOO_LITTLE_ROOM);
      if (isFull) images.peerIsFull(message.to, beganAt);
      if (!(error instanceof TransportError)) needsImage();
      return (
        error &&
        new TransportError({ message: error.message, code: isFull ? "low-space" : error.code })
      );
    });
  }

  #save(snapshot: Snapshot, at: Restored<V>, isForPeer: boolean): void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#saving = promise;
    const beganAt = performance.now();
    const saved =
      isForPeer || !this.#canSkipImage
        ? this.#saveImage(snapshot, at, isForPeer)
        : Effect.as(this.#saveMetadataOnly(snapshot, at.ledger), { bytes: 0 });
    this.#runtime.whenStored<SavedImage>(Effect.ensuring(saved, Effect.sync(resolve)), (made) => {
      if ("error" in made) {
        this.#images.captureFailed(made.error, beganAt);
        const message = `the state machine gives no snapshot: ${messageOf(made.error)}`;
        const { code } = diagnose(made.error);
        return { kind: "snapshot-impossible", failure: new MachineFailed({ message }), code };
      }
      this.#images.stored(made.bytes);
      if (made.bytes > 0) this.#images.provedSound();
      else this.#lastMetadataOnly = snapshot.lastIndex;
      return { kind: "snapshot-saved", snapshot, bytes: made.bytes };
    });
  }

  #saveMetadataOnly(snapshot: Snapshot, ledger: Ledger): Effect.Effect<void, StorageError> {
    const synced = this.replica.synced(ledger);
    synced.catch(() => {});
    return Effect.flatMap(
      attempt(() => synced),
      (mark) => onStore((signal) => this.#store.saveSnapshot(snapshot, [mark], signal)),
    );
  }

  /** If the machine gives no image, the log stays and nothing is lost. */
  #saveImage(
    snapshot: Snapshot,
    { index, term, ledger, openAfter }: Restored<V>,
    isForPeer: boolean,
  ): Effect.Effect<SavedImage, StorageError> {
    this.#images.captureBegins();
    try {
      const ahead = index > snapshot.lastIndex ? { index, term, openAfter } : undefined;
      return saveImage(this.replica.capture(ledger, ahead), snapshot, this.#store, isForPeer);
    } catch (error) {
      return Effect.succeed({ error });
    }
  }

  #install(snapshot: Snapshot): void {
    const installed = Effect.flatMap(this.#openSnapshot(snapshot), (source) =>
      attempt(async (signal) => {
        await this.#saving;
        const opened = await this.replica.opened(untilAborted(source.read(0), signal));
        const at = await this.replica.install(snapshot, opened);
        this.#images.provedSound();
        return at;
      }),
    );
    const ended = Effect.catch(Effect.scoped(installed), Effect.succeed);
    this.#runtime.whenStored(ended, (result) => ({ kind: "installed", snapshot, result }));
  }
}

type SavedImage = { readonly bytes: number } | { readonly error: unknown };

/** Stores the image that a machine gives, and leaves room for the log. */
function saveImage(
  image: AsyncIterableIterator<Uint8Array>,
  snapshot: Snapshot,
  store: Store,
  /** The server can do without the image, so not even an error of the storage stops it. */
  isOptional: boolean,
): Effect.Effect<SavedImage, StorageError> {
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
  const shortage = async (where: string, signal: AbortSignal): Promise<SavedImage> => {
    try {
      for await (const chunk of untilAborted(image, signal)) bytes += chunk.length;
    } catch (error) {
      return { error };
    }
    const needed = bytes + reserveFor(bytes);
    return { error: new NoRoom(where, needed, needed - freeBytes(where)) };
  };
  return Effect.gen(function* () {
    const exit = yield* Effect.exit(
      onStore((signal) => store.replaceSnapshot(snapshot, chunks(), signal)),
    );
    if (Exit.isSuccess(exit)) return { bytes };
    if (failed !== undefined) return failed;
    if (isShort && folder !== null)
      return yield* Effect.promise((signal) => shortage(folder, signal));
    if (isOptional) return { error: Cause.squash(exit.cause) };
    return yield* Effect.failCause(exit.cause);
  }).pipe(Effect.ensuring(Effect.sync(() => void image.return?.().catch(() => {}))));
}

/** The reads of snapshots for peers. The transport cannot time them: it has not been called yet. */
export class PeerReads {
  /** Only the latest read for a peer counts: one of an abandoned transfer may still hang. */
  readonly #latest = new Map<ServerId, symbol>();

  has(peer: ServerId): boolean {
    return this.#latest.has(peer);
  }

  track<A, E, R>(peer: ServerId, read: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    const own = Symbol();
    const begin = Effect.sync(() => this.#latest.set(peer, own));
    const end = Effect.sync(() => {
      if (this.#latest.get(peer) === own) this.#latest.delete(peer);
    });
    return Effect.andThen(begin, Effect.ensuring(read, end));
  }
}
