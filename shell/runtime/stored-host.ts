/**
 * The I/O of a server whose machine is on disk. Snapshots stream between the machine, the storage
 * and the transport. They pass through memory only if one of the last two cannot stream.
 */

import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import type { Durable, InstallSnapshotRequest, Snapshot } from "../../kernel/index.ts";
import type { StoredMachine } from "../../state-machine/index.ts";
import type { MachineDisk } from "../driver/host.ts";
import { abortable } from "../interfaces/abortable.ts";
import { copyOf } from "../interfaces/copies.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { MachineFailed } from "../interfaces/server.ts";
import {
  type SnapshotStreams,
  type Storage,
  StorageError,
  type Transport,
  TransportError,
} from "../interfaces/services.ts";
import { chunksOfBytes } from "../interfaces/snapshot-chunks.ts";
import { collected, sourceOfBytes, untilAborted } from "../interfaces/snapshot-source.ts";
import type { Restored } from "../replica/apply-entry.ts";
import type { Ledger } from "../replica/ledger.ts";
import { StoredReplica } from "../replica/stored-replica.ts";
import { type Runtime, withAdvice } from "./runtime.ts";

/** After a capture has failed, no peer gets another for so many milliseconds. */
const REST_MS = 5_000;

/** `work` calls the machine, so any error may come. */
function attempt<A>(work: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, StorageError> {
  return abortable(work, (error) => Effect.fail(new StorageError({ message: withAdvice(error) })));
}

function streamsOf(storage: typeof Storage.Service): SnapshotStreams {
  return (
    storage.snapshotStreams ?? {
      save: (snapshot, chunks) =>
        Effect.flatMap(
          attempt((signal) => collected(untilAborted(chunks, signal))),
          (data) => storage.saveSnapshot(snapshot, chunksOfBytes(data)),
        ),
      open: (snapshot) => Effect.map(storage.readSnapshot(snapshot), sourceOfBytes),
    }
  );
}

export class StoredHost<V, R> {
  readonly replica: StoredReplica<V, R>;
  readonly #own: StoredMachine<R, V>;
  readonly #storage: typeof Storage.Service;
  readonly #streams: SnapshotStreams;
  readonly #runtime: Runtime<V, R>;
  /** Ends when the machine makes no snapshot. */
  #saving: Promise<void> = Promise.resolve();
  #restsUntil = 0;

  constructor(own: StoredMachine<R, V>, storage: typeof Storage.Service, runtime: Runtime<V, R>) {
    this.replica = new StoredReplica(own);
    this.#own = own;
    this.#storage = storage;
    this.#streams = streamsOf(storage);
    this.#runtime = runtime;
  }

  /** Opens the machine until the scope closes. `data` stands for the bytes of the snapshot. */
  open(
    owner: string,
    durable: Durable,
  ): Effect.Effect<
    { at: Restored<V>; data: Uint8Array | null; bytes: number },
    StorageError,
    Scope.Scope
  > {
    const { snapshot } = durable;
    const source = snapshot.lastIndex > 0 ? this.#streams.open(snapshot) : Effect.succeed(null);
    const resumed = Effect.flatMap(source, (it) =>
      attempt(async (signal) => {
        const base = it && (await this.replica.opened(untilAborted(it.read(0), signal)));
        return {
          at: await this.replica.resume(owner, durable, base),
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
    // Only a storage that streams can replace a snapshot without an image.
    const canSkipImage =
      this.#own.sync !== undefined && this.#storage.snapshotStreams !== undefined;
    return {
      canSkipImage,
      view: () => this.replica.view,
      save: (snapshot, at, hasImage) => this.#save(copyOf(snapshot), at, hasImage),
      install: (snapshot) => this.#runtime.fork(this.#install(copyOf(snapshot))),
      storesOnlySuccesses: this.#own.storesOnlySuccesses === true,
    };
  }

  /** Stores a peer's snapshot, and gives its size. The machine sees it if the kernel accepts it. */
  receive(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
  ): Effect.Effect<number, StorageError> {
    const opened = attempt((signal) => this.replica.opened(untilAborted(chunks, signal)));
    return Effect.flatMap(opened, ({ image, preamble, rest }) => {
      if (!image.hasBytes) return Effect.fail(new StorageError({ message: "it has no image" }));
      let bytes = preamble.length;
      const whole = async function* (): AsyncGenerator<Uint8Array> {
        yield preamble;
        for await (const chunk of rest) {
          bytes += chunk.length;
          yield chunk;
        }
      };
      return Effect.map(this.#streams.save(snapshot, whole()), () => bytes);
    });
  }

  /** Fails with null if there is no image yet. Then one is captured, and the kernel tries again. */
  send(
    transport: typeof Transport.Service,
    message: InstallSnapshotRequest,
  ): Effect.Effect<void, TransportError | null> {
    const needsImage = (): void => {
      if (performance.now() < this.#restsUntil) return;
      this.#runtime.offer({
        kind: "image-needed",
        peer: message.to,
        after: message.snapshot.lastIndex,
      });
    };
    const sent = Effect.gen({ self: this }, function* () {
      const stored = yield* this.#streams.open(message.snapshot);
      const { image } = yield* attempt(() => this.replica.opened(stored.read(0)));
      if (!image.hasBytes) return yield* Effect.fail(null);
      const read = async function* (from: number): AsyncGenerator<Uint8Array> {
        try {
          yield* stored.read(from);
        } catch (error) {
          // The file is damaged, and the machine can make another.
          needsImage();
          throw error;
        }
      };
      const source = { bytes: stored.bytes, read };
      if (transport.streamSnapshot) return yield* transport.streamSnapshot(message, source);
      yield* transport.sendSnapshot(message, yield* attempt(() => collected(read(0))));
    });
    return Effect.mapError(Effect.scoped(sent), (error) => {
      if (error instanceof TransportError) return error;
      needsImage();
      return error && new TransportError({ message: error.message });
    });
  }

  #save(snapshot: Snapshot, at: Restored<V>, hasImage: boolean): void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#saving = promise;
    const made = { bytes: 0, failure: null as MachineFailed | null };
    const saved = hasImage
      ? this.#saveImage(snapshot, at, made)
      : this.#saveMark(snapshot, at.ledger);
    this.#runtime.whenStored(Effect.ensuring(saved, Effect.sync(resolve)), () => {
      const { bytes, failure } = made;
      if (failure === null) return { kind: "snapshot-saved", snapshot, bytes };
      this.#restsUntil = performance.now() + REST_MS;
      return { kind: "snapshot-impossible", failure };
    });
  }

  #saveMark(snapshot: Snapshot, ledger: Ledger): Effect.Effect<void, StorageError> {
    const synced = this.replica.synced(ledger);
    synced.catch(() => {});
    return Effect.flatMap(
      attempt(() => synced),
      (mark) => this.#storage.saveSnapshot(snapshot, [mark]),
    );
  }

  /** If the machine gives no image, the log stays and nothing is lost. */
  #saveImage(
    snapshot: Snapshot,
    { index, term, ledger, openAfter }: Restored<V>,
    made: { bytes: number; failure: MachineFailed | null },
  ): Effect.Effect<void, StorageError> {
    const failed = (error: unknown): void => {
      const message = `the state machine gives no snapshot: ${messageOf(error)}`;
      made.failure = new MachineFailed({ message });
    };
    let image: AsyncIterable<Uint8Array>;
    try {
      const ahead = index > snapshot.lastIndex ? { index, term, openAfter } : undefined;
      image = this.replica.capture(ledger, ahead);
    } catch (error) {
      return Effect.sync(() => failed(error));
    }
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      try {
        for await (const chunk of image) {
          made.bytes += chunk.length;
          yield chunk;
        }
      } catch (error) {
        failed(error);
        throw error;
      }
    };
    return Effect.catchCause(this.#streams.save(snapshot, counted()), (cause) =>
      made.failure === null ? Effect.failCause(cause) : Effect.void,
    );
  }

  #install(snapshot: Snapshot): Effect.Effect<boolean> {
    const installed = Effect.flatMap(this.#streams.open(snapshot), (source) =>
      attempt(async (signal) => {
        await this.#saving;
        const opened = await this.replica.opened(untilAborted(source.read(0), signal));
        return this.replica.install(snapshot, opened);
      }),
    );
    const { offer } = this.#runtime;
    return Effect.match(Effect.scoped(installed), {
      onSuccess: (result) => offer({ kind: "installed", snapshot, result }),
      onFailure: (result) => offer({ kind: "installed", snapshot, result }),
    });
  }
}
