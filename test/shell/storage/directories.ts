/** Temporary data directories for tests. */

import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import type { Storage } from "../../../shell/interfaces/services.ts";
import { conformanceConfiguration } from "../../../shell/storage/conformance.ts";
import {
  type DatabaseFormat,
  migrateStorage,
  openStorage,
  type StorageOptions,
} from "../../../shell/storage/index.ts";
import { Store } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";

/** Where fsync takes no time, if there is such a place: for tests that start very often. */
export const FAST = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();

/** The options of server n1 of cluster c in a directory that does not exist yet. */
export function newOptions(): StorageOptions {
  const directory = join(newFolder(), "n1");
  return { directory, cluster: "c", server: "n1", founding: conformanceConfiguration };
}

export const FORMATS: readonly DatabaseFormat[] = [1, 2];

/** The same, with an empty log of `format`. */
export function newOptionsOf(format: DatabaseFormat): StorageOptions {
  const options = newOptions();
  Store.open(options).close();
  migrateStorage(options.directory, format);
  return options;
}

/** Opens the storage, uses it, closes it. Rejects with what fails. */
export function using<A, E>(
  options: StorageOptions,
  use: (storage: Storage["Service"]) => Effect.Effect<A, E>,
): Promise<A> {
  return Effect.runPromise(Effect.scoped(Effect.flatMap(openStorage(options), use)));
}
