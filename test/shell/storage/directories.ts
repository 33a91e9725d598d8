/** Temporary data directories for tests. */

import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import type { Durable, Entry, PersistEffect } from "../../../kernel/index.ts";
import type { StorageOptions } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { conformanceConfiguration } from "./conformance.ts";
import { type Calls, openStorage } from "./in-effects.ts";
import { randomWrites } from "./random-writes.ts";

/** Where fsync takes no time, if there is such a place: for tests that start very often. */
export const FAST = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();

/** The options of server n1 of cluster c in a directory that does not exist yet. */
export function newOptions(): StorageOptions {
  const directory = join(newFolder(), "n1");
  return { directory, cluster: "c", server: "n1", founding: conformanceConfiguration };
}

/** The same where fsync takes no time. */
export function inMemory(): StorageOptions {
  return { ...newOptions(), directory: join(newFolder(FAST), "n1") };
}

/** Random writes, of which about four fill the shortest segment. */
export function longWrites(seed: number): (durable: Durable) => PersistEffect {
  const draw = randomWrites(seed);
  const longer = ({ payload, ...entry }: Entry): Entry => ({
    ...entry,
    payload:
      payload.kind === "command" ? { ...payload, command: payload.command.repeat(70) } : payload,
  });
  return (durable) => {
    const write = draw(durable);
    const promise = write.lastIndex % 3 === 0 && { leasePromise: write.lastIndex + 1 };
    return { ...write, ...promise, entries: write.entries.map(longer) };
  };
}

/** Opens the storage, uses it, closes it. Rejects with what fails. */
export function using<A, E>(
  options: StorageOptions,
  use: (storage: Calls) => Effect.Effect<A, E>,
): Promise<A> {
  return Effect.runPromise(Effect.scoped(Effect.flatMap(openStorage(options), use)));
}
