/** Stores the image that a machine gives, and leaves room for the log. */

import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type { StorageError } from "../interfaces/services.ts";
import { untilAborted } from "../interfaces/snapshot-source.ts";
import { freeBytes, NoRoom, reserveFor } from "../storage/room.ts";

export type SavedImage = { readonly bytes: number } | { readonly error: unknown };

export interface ImageTarget {
  readonly save: (chunks: AsyncIterable<Uint8Array>) => Effect.Effect<void, StorageError>;
  readonly folder: string | undefined;
  /** The server can do without the image, so not even an error of the storage stops it. */
  readonly isOptional: boolean;
}

export function saveImage(
  image: AsyncIterableIterator<Uint8Array>,
  { save, folder, isOptional }: ImageTarget,
): Effect.Effect<SavedImage, StorageError> {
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
        isOptional && folder !== undefined && freeBytes(folder) < reserveFor(bytes) + value.length;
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
    const exit = yield* Effect.exit(save(chunks()));
    if (Exit.isSuccess(exit)) return { bytes };
    if (failed !== undefined) return failed;
    if (isShort && folder !== undefined)
      return yield* Effect.promise((signal) => shortage(folder, signal));
    if (isOptional) return { error: Cause.squash(exit.cause) };
    return yield* Effect.failCause(exit.cause);
  }).pipe(Effect.ensuring(Effect.sync(() => void image.return?.().catch(() => {}))));
}
