/** `Storage` in a data directory. Fsyncs and snapshot I/O do not block the thread. */

import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type * as Scope from "effect/Scope";
import { abortable } from "../interfaces/abortable.ts";
import { directWrites } from "../interfaces/copies.ts";
import { Storage, StorageError } from "../interfaces/services.ts";
import { ScheduleRecovery, withStartCheck } from "../interfaces/starting.ts";
import { checkUnlocked } from "./database.ts";
import { storageError } from "./errors.ts";
import { diskUsage } from "./inspect.ts";
import { absoluteFromFirstUse } from "./paths.ts";
import { snapshotsFolder } from "./snapshot-file.ts";
import { type StorageOptions, Store } from "./store.ts";

export type { StorageOptions } from "./store.ts";

function failure(error: unknown): Effect.Effect<never, StorageError> {
  return error instanceof StorageError ? Effect.fail(error) : Effect.die(error);
}

function attempt<A>(directory: string, work: () => A): Effect.Effect<A, StorageError> {
  return Effect.try({ try: work, catch: (error) => storageError(directory, error) });
}

function attemptAt<A>(
  directory: () => string,
  work: (directory: string) => A,
): Effect.Effect<A, StorageError> {
  return Effect.suspend(() => attempt(directory(), () => work(directory())));
}

function loadOf(store: Store): Storage["Service"]["load"] {
  return ScheduleRecovery.use((schedule) =>
    attempt(store.directory, () => {
      const durable = store.load();
      // The `load` of a program may read a second directory, and close it again.
      schedule((log) => store.isClosed || store.recover(log));
      return durable;
    }),
  );
}

function writeOf(store: Store): Storage["Service"]["write"] {
  const write: Storage["Service"]["write"] = (it) => abortable(() => store.write(it), failure);
  directWrites.set(write, (it) => store.write(it));
  return write;
}

/**
 * Opens the storage of one server, until the scope closes. Fails with StorageError if the directory
 * is in use, belongs to another server, is damaged, or cannot be read and written.
 */
export function openStorage(
  options: StorageOptions,
): Effect.Effect<Storage["Service"], StorageError, Scope.Scope> {
  return openAt(absoluteFromFirstUse(options.directory), options);
}

function openAt(directory: () => string, options: StorageOptions): ReturnType<typeof openStorage> {
  const open = attemptAt(directory, (it) => Store.lock({ ...options, directory: it }));
  const close = (store: Store): Effect.Effect<void> => Effect.sync(() => store.close());
  return Effect.map(Effect.acquireRelease(open, close), (store): Storage["Service"] => ({
    owner: { cluster: options.cluster, server: options.server },
    diskUsage: () => diskUsage(store.directory),
    lostFile: () => store.lostFile(),
    load: loadOf(store),
    write: writeOf(store),
    saveSnapshot: (snapshot, chunks) =>
      abortable((signal) => store.saveSnapshot(snapshot, chunks, signal), failure),
    readSnapshot: (snapshot) => abortable(() => store.readSnapshot(snapshot), failure),
    snapshotStreams: {
      folder: snapshotsFolder(store.directory),
      save: (snapshot, chunks) =>
        abortable((signal) => store.replaceSnapshot(snapshot, chunks, signal), failure),
      open: (snapshot) =>
        Effect.acquireRelease(
          abortable(() => store.openSnapshot(snapshot), failure),
          (file) => Effect.promise(() => file[Symbol.asyncDispose]()),
        ),
    },
    snapshotFiles: store.snapshotFiles,
    peerRegistry: store.peerRegistry,
    quarantine: (why) => attempt(store.directory, () => store.quarantine(why)),
  }));
}

/** The layer of `openStorage`. */
export const sqliteStorage = (options: StorageOptions): Layer.Layer<Storage, StorageError> => {
  const directory = absoluteFromFirstUse(options.directory);
  const layer = Layer.effect(Storage, openAt(directory, options));
  return withStartCheck(layer, attemptAt(directory, checkUnlocked));
};
