/** A store in memory, which a test keeps while it starts and stops servers on it. */
import { randomUUID } from "node:crypto";
import * as Effect from "effect/Effect";
import {
  type Configuration,
  type Durable,
  type Entry,
  initialDurable,
  type LogIndex,
  type PersistEffect,
  promiseOf,
  type ServerId,
  type Snapshot,
} from "../../kernel/index.ts";
import { StorageError } from "../base/errors.ts";
import {
  collected,
  type SnapshotSource,
  sourceOfBytes,
  untilAborted,
} from "../base/snapshot-source.ts";
import { Handle, type Storage } from "../interfaces/handles.ts";
import type { StoredIdentity } from "../interfaces/identity.ts";
import { ownerName } from "../interfaces/owner-name.ts";
import type { PeerRegistry, SnapshotFiles, Store } from "../interfaces/store.ts";

/** A storage for a test, which begins with `bootstrap`. It goes with a `LocalNetwork`. */
export function memoryStorage(bootstrap: Configuration): Storage["Service"] {
  const store = new MemoryStore(bootstrap);
  return new Handle({ owner: null, check: Effect.void, open: () => Effect.succeed(store) });
}

/** Nobody can copy it, so it counts no runs and no writes. */
export function memoryRegistry(directory: string): PeerRegistry {
  let stored: StoredIdentity = { peers: {} };
  let removed: readonly ServerId[] = [];
  let seal: unknown;
  return {
    seal: {
      read: () => seal,
      write: (next) => {
        seal = next;
      },
    },
    identity: {
      read: () => stored,
      write: (next) => {
        stored = next;
      },
    },
    own: () => ({ directory, run: directory, found: 1, writes: 1 }),
    isRemoved: (id) => removed.includes(id),
    removed: () => removed,
    remove: (ids) => {
      removed = [...new Set([...removed, ...ids])];
    },
    forgetRemoval: (ids) => {
      removed = removed.filter((id) => !ids.includes(id));
    },
  };
}

function nameOf({ lastIndex, lastTerm }: Snapshot): string {
  return `snapshot ${lastIndex} of term ${lastTerm}`;
}

/** On the global timer, which fake timers replace, unlike that of `node:timers/promises`. */
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class MemoryStore implements Store {
  readonly snapshotsFolder = null;
  readonly peerRegistry: PeerRegistry = memoryRegistry(randomUUID());
  #head: Omit<Durable, "entries">;
  /** Changed in place: `durableAfter` would copy the whole log at each write. */
  readonly #entries: Entry[] = [];
  readonly #snapshots = new Map<string, { readonly index: LogIndex; readonly data: Uint8Array }>();
  #quarantine: string | null = null;

  constructor(bootstrap: Configuration) {
    this.#head = initialDurable(structuredClone(bootstrap));
  }

  ownerName(server: ServerId): string {
    return ownerName(server);
  }

  load(): Durable {
    if (this.#quarantine !== null)
      throw new StorageError({ code: "conflicting-logs", message: this.#quarantine });
    return { ...this.#head, entries: [...this.#entries] };
  }

  recover(): void {}

  async write(write: PersistEffect): Promise<void> {
    const { currentTerm, votedFor } = write;
    const entries = this.#entries;
    const snapshot = write.snapshot ?? this.#head.snapshot;
    while ((entries.at(-1)?.index ?? 0) >= write.replaceFrom) entries.pop();
    entries.splice(0, snapshot.lastIndex - this.#head.snapshot.lastIndex);
    for (const entry of write.entries) entries.push(entry);
    this.#head = { currentTerm, votedFor, snapshot, ...promiseOf(write) };
    this.#forgetOlder();
  }

  async saveSnapshot(
    snapshot: Snapshot,
    chunks: Iterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#snapshots.has(nameOf(snapshot))) return;
    const inTurns = async function* (): AsyncGenerator<Uint8Array> {
      await nextTurn();
      signal.throwIfAborted();
      for (const chunk of chunks) {
        yield chunk;
        await nextTurn();
        signal.throwIfAborted();
      }
    };
    await this.replaceSnapshot(snapshot, inTurns(), signal);
  }

  async replaceSnapshot(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const data = await collected(untilAborted(chunks, signal));
    this.#snapshots.set(nameOf(snapshot), { index: snapshot.lastIndex, data });
    this.#forgetOlder();
  }

  async readSnapshot(snapshot: Snapshot): Promise<Uint8Array> {
    const data = this.#snapshots.get(nameOf(snapshot))?.data;
    if (data === undefined)
      throw new StorageError({ message: `${nameOf(snapshot)} is not stored` });
    return new Uint8Array(data);
  }

  async openSnapshot(snapshot: Snapshot): Promise<SnapshotSource & AsyncDisposable> {
    const source = sourceOfBytes(await this.readSnapshot(snapshot));
    return { ...source, [Symbol.asyncDispose]: async () => {} };
  }

  readonly snapshotFiles: SnapshotFiles = {
    list: () => [...this.#snapshots.values()].map(({ index }) => index),
    delete: (lastIndex) => this.#forget((index) => index === lastIndex),
    isGone: () => false,
  };

  diskUsage(): null {
    return null;
  }

  lostFile(): null {
    return null;
  }

  quarantine(why: string): void {
    this.#quarantine = why;
  }

  #forgetOlder(): void {
    this.#forget((index) => index < this.#head.snapshot.lastIndex);
  }

  #forget(isUnused: (index: LogIndex) => boolean): void {
    for (const [name, { index }] of this.#snapshots)
      if (isUnused(index)) this.#snapshots.delete(name);
  }
}
