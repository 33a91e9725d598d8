/** `Storage` in a data directory. Fsyncs and snapshot I/O do not block the thread. */

import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { initialDurable } from "../../kernel/index.ts";
import type { StorageError } from "../base/errors.ts";
import { Handle, type Start, Storage, type StoreSource } from "../interfaces/handles.ts";
import { checkUnlocked } from "./database.ts";
import { storageError } from "./errors.ts";
import { mayStartEmpty, warnOfCreate } from "./first-start.ts";
import { absoluteFromFirstUse } from "./paths.ts";
import { DiskStore, type StorageOptions } from "./store.ts";

/**
 * The storage of one server. A server's start fails with StorageError if the directory is in use,
 * belongs to another server, is damaged, or cannot be read and written. It also fails if the
 * directory has no data, unless the server has the option `create`, or is no voter of `founding`.
 */
export function sqliteStorage(options: StorageOptions): Layer.Layer<Storage, StorageError> {
  const directory = absoluteFromFirstUse(options.directory);
  return Layer.sync(
    Storage,
    () => new Handle(dataDirectory({ ...options, directory: directory() })),
  );
}

/** `options.directory` must be absolute, because the store opens later. */
export function dataDirectory(options: StorageOptions): StoreSource {
  const { directory, cluster, server } = options;
  const attempt = <A>(work: () => A): Effect.Effect<A, StorageError> =>
    Effect.try({ try: work, catch: (error) => storageError(directory, error) });
  return {
    owner: { cluster, server },
    check: attempt(() => checkUnlocked(directory)),
    open: (start) =>
      Effect.acquireRelease(
        attempt(() => lock(options, start)),
        (store) => Effect.sync(() => store.close()),
      ),
  };
}

function lock(options: StorageOptions, start: Start): DiskStore {
  const { directory, founding } = options;
  const first = mayStartEmpty(options, founding, start) ? initialDurable(founding) : null;
  const store = DiskStore.lock(options, first);
  if (start.create && store.hadData) warnOfCreate(directory, start);
  return store;
}
