/** `Storage` in memory, which a test keeps while it starts and stops servers on it. */
import * as Effect from "effect/Effect";
import {
  type Configuration,
  type Entry,
  initialDurable,
  type LogIndex,
  promiseOf,
  type Snapshot,
} from "../../kernel/index.ts";
import { nextTurn } from "../interfaces/abortable.ts";
import { copyOf } from "../interfaces/copies.ts";
import { type Storage, StorageError } from "../interfaces/services.ts";

function nameOf({ lastIndex, lastTerm }: Snapshot): string {
  return `snapshot ${lastIndex} of term ${lastTerm}`;
}

/** A storage that begins with `bootstrap`. It forgets snapshots from before its log. */
export function memoryStorage(bootstrap: Configuration): Storage["Service"] {
  let { currentTerm, votedFor, snapshot: base } = initialDurable(copyOf(bootstrap));
  let promise = promiseOf({});
  // Changed in place: `durableAfter` would copy the whole log at each write.
  const entries: Entry[] = [];
  const snapshots = new Map<string, { readonly index: LogIndex; readonly data: Uint8Array }>();
  const forget = (isUnused = (index: LogIndex): boolean => index < base.lastIndex): void => {
    for (const [name, { index }] of snapshots) if (isUnused(index)) snapshots.delete(name);
  };
  return {
    load: Effect.sync(() => ({
      currentTerm,
      votedFor,
      snapshot: base,
      entries: [...entries],
      ...promise,
    })),
    write: (write) =>
      Effect.sync(() => {
        ({ currentTerm, votedFor } = write);
        promise = promiseOf(write);
        while ((entries.at(-1)?.index ?? 0) >= write.replaceFrom) entries.pop();
        if (write.snapshot !== null) {
          entries.splice(0, write.snapshot.lastIndex - base.lastIndex);
          base = write.snapshot;
        }
        for (const entry of write.entries) entries.push(entry);
        forget();
      }),
    saveSnapshot: Effect.fnUntraced(function* (snapshot, chunks) {
      const name = nameOf(snapshot);
      if (snapshots.has(name)) return;
      const all: Uint8Array[] = [];
      yield* nextTurn;
      for (const chunk of chunks) {
        all.push(chunk);
        yield* nextTurn;
      }
      snapshots.set(name, { index: snapshot.lastIndex, data: new Uint8Array(Buffer.concat(all)) });
      forget();
    }),
    snapshotFiles: {
      list: () => [...snapshots.values()].map(({ index }) => index),
      delete: (lastIndex) => forget((index) => index === lastIndex),
    },
    readSnapshot: (snapshot) =>
      Effect.suspend(() => {
        const data = snapshots.get(nameOf(snapshot))?.data;
        return data === undefined
          ? Effect.fail(new StorageError({ message: `${nameOf(snapshot)} is not stored` }))
          : Effect.succeed(new Uint8Array(data));
      }),
  };
}
