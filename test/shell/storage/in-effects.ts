/** The calls of a store as Effects, which a test can interrupt and run in a scope. */

import * as Effect from "effect/Effect";
import type { PersistEffect, Snapshot } from "../../../kernel/index.ts";
import { StorageError } from "../../../shell/base/errors.ts";
import type { StorageOptions } from "../../../shell/index.ts";
import type { Store } from "../../../shell/interfaces/store.ts";
import { absolutePath } from "../../../shell/storage/paths.ts";
import { dataDirectory } from "../../../shell/storage/sqlite.ts";
import { FIRST_START } from "../parts.ts";

/** An interruption aborts `work`, and waits for its end. Any error but a StorageError is a defect. */
function onStore<A>(work: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, StorageError> {
  return Effect.callback<A, StorageError>((resume, signal) => {
    const end = work(signal).then(
      (value) => resume(Effect.succeed(value)),
      (error) => resume(error instanceof StorageError ? Effect.fail(error) : Effect.die(error)),
    );
    return Effect.promise(() => end);
  });
}

export function inEffects(store: Store) {
  return {
    peerRegistry: store.peerRegistry,
    snapshotFiles: store.snapshotFiles,
    /** As at the start of a server. */
    load: onStore(async () => {
      const durable = store.load();
      store.recover(() => {});
      return durable;
    }),
    write: (write: PersistEffect) => onStore(() => store.write(write)),
    saveSnapshot: (snapshot: Snapshot, chunks: Iterable<Uint8Array>) =>
      onStore((signal) => store.saveSnapshot(snapshot, chunks, signal)),
    readSnapshot: (snapshot: Snapshot) => onStore(() => store.readSnapshot(snapshot)),
    quarantine: (why: string) => onStore(async () => store.quarantine(why)),
  };
}

export type Calls = ReturnType<typeof inEffects>;

/** Opens a data directory until the scope closes. */
export const openStorage = (options: StorageOptions) =>
  Effect.map(
    dataDirectory({ ...options, directory: absolutePath(options.directory) }).open(FIRST_START),
    inEffects,
  );
