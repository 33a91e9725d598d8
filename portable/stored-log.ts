/**
 * What a server keeps in its store: a head with everything, and then one record for each `persist`.
 * Each checksum continues the one before, so a missing, repeated or foreign record shows.
 */
import * as kernel from "../kernel/index.ts";
import { explained } from "./errors.ts";
import type { Settings } from "./settings.ts";
import { decode, encode, pieceOf } from "./texts.ts";
import type { Store } from "./types.ts";

interface Head extends Pick<Settings, "id" | "cluster" | "hasSessions"> {
  readonly durable: kernel.Durable;
  /** The text of the snapshot; null before the first one. */
  readonly image: string | null;
}

export class StoredLog {
  readonly #settings: Settings;
  readonly #store: Store;
  #head = kernel.initialDurable(kernel.noConfiguration);
  #writes: kernel.PersistEffect[] = [];
  #checksum = 0;

  constructor(settings: Settings, store: Store) {
    this.#settings = settings;
    this.#store = store;
  }

  async load(create: readonly string[] | undefined): Promise<Pick<Head, "durable" | "image">> {
    const { id, cluster, hasSessions } = this.#settings;
    const records = recordsOf(id, await this.#store.load());
    const [head, ...writes] = records as [Head | undefined, ...kernel.PersistEffect[]];
    if (head === undefined) return { durable: created(id, create), image: null };
    if (head.id !== id || head.cluster !== cluster)
      throw new Error(
        `this is the store of ${head.id} in ${head.cluster}, not ${id} in ${cluster}`,
      );
    if (head.hasSessions !== hasSessions)
      throw new Error(
        `the store of ${id} needs a machine ${hasSessions ? "without" : "with"} sessions`,
      );
    return { ...head, durable: afterAll(head.durable, writes) };
  }

  /** `image` is the text of the write's snapshot, if it has one. */
  async persist(write: kernel.PersistEffect, image: string | null): Promise<void> {
    this.#writes.push(write);
    if (write.snapshot === null) await this.#store.append(this.#encode(write, this.#checksum));
    else await this.rewrite(afterAll(this.#head, this.#writes), image);
  }

  async rewrite(durable: kernel.Durable, image: string | null): Promise<void> {
    const { id, cluster, hasSessions } = this.#settings;
    this.#head = durable;
    this.#writes = [];
    await this.#store.replace(this.#encode({ id, cluster, hasSessions, durable, image }, 0));
  }

  #encode(record: Head | kernel.PersistEffect, seed: number): readonly string[] {
    const { texts, checksum } = encode(record, this.#settings.maxTextBytes, seed);
    this.#checksum = checksum;
    return texts;
  }
}

function created(id: string, voters: readonly string[] | undefined): kernel.Durable {
  if (voters === undefined)
    throw new Error(
      `the store of ${id} is empty. Pass \`create\` if it has never run. ` +
        "If its data is lost, add it under a new name",
    );
  const durable = kernel.initialDurable({ ...kernel.noConfiguration, voters: [...voters].sort() });
  const error = kernel.validateDurable(durable);
  if (error !== null) throw new RangeError(`create: ${error}`);
  return durable;
}

function recordsOf(id: string, texts: readonly string[]): readonly unknown[] {
  if (!Array.isArray(texts)) throw new TypeError("`load` must return a list");
  const records: unknown[] = [];
  let at = 0;
  let seed = 0;
  while (at < texts.length) {
    explained(`cannot read the record at text ${at + 1} in the store of ${id}`, () => {
      const { count, checksum } = pieceOf(texts[at]);
      records.push(decode(texts.slice(at, at + count).map(pieceOf), seed));
      seed = checksum;
      at += count;
    });
  }
  return records;
}

/** `durableAfter` copies the log, so it gets only the last write. No other one has a snapshot. */
function afterAll(head: kernel.Durable, writes: readonly kernel.PersistEffect[]): kernel.Durable {
  const entries = [...head.entries];
  for (const write of writes.slice(0, -1)) {
    entries.splice(write.replaceFrom - head.snapshot.lastIndex - 1);
    for (const entry of write.entries) entries.push(entry);
  }
  return writes.slice(-1).reduce(kernel.durableAfter, { ...head, entries });
}
