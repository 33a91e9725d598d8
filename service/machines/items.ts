/** The keys and values of a state: a copy-on-write B+ tree of packed texts, and their totals. */
import { crc32 } from "node:zlib";
import sorted from "sorted-btree";
import { hashOfAtom, hashOfText, summand } from "../../state-machine/seals/hashes.ts";
import { BYTES_PER_KEY, sizeOfPacked } from "./data-size.ts";
import { packed, packedKey, unpacked, unpackedKey } from "./packed-text.ts";

/** The value of a key. `revision` is the revision of the machine at its last change. */
export interface Item {
  readonly value: string;
  readonly revision: number;
}

/** What is known of a key without reading its value. */
export interface ItemInfo {
  readonly revision: number;
  /** The size of the key and its value, as the limit on the data counts it. */
  readonly bytes: number;
}

/** The interface of a copy-on-write B+ tree. A clone shares its nodes with the original. */
export interface Items {
  readonly size: number;
  /** The size of all keys and values, as the limit on the data counts it. */
  readonly bytes: number;
  /** The most bytes that they take in the snapshot of a cluster. */
  readonly snapshotBytes: number;
  /** 32 bits that depend on every key, value and revision, and on nothing else. */
  readonly checksum: number;
  get(key: string): Item | undefined;
  infoOf(key: string): ItemInfo | undefined;
  /** All from `first` on, in the order of their keys. */
  entries(first?: string): Iterable<[key: string, item: Item]>;
  clone(): Items;
  set(key: string, item: Item): boolean;
  delete(key: string): boolean;
}

interface Stored extends ItemInfo {
  /** The packed value. */
  readonly text: string;
  /** What this item adds to the checksum. */
  readonly hash: number;
}

type Tree = InstanceType<typeof sorted.default<string, Stored>>;

/** Brackets, commas, escaped quotes, and a revision of 16 digits. */
const SNAPSHOT_BYTES_PER_KEY = 29;

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

const itemOf = ({ text, revision }: Stored): Item => ({ value: unpacked(text), revision });

/** Servers compare and store the checksum, so a change here needs a new scheme in `digest.ts`. */
function hashOf(key: string, text: string, revision: number): number {
  return summand(hashOfText(hashOfAtom(revision), key), crc32(text) | 0);
}

export function noItems(): Items {
  return new PackedItems(new sorted.default([], compare), 0, 0, 0);
}

class PackedItems implements Items {
  readonly tree: Tree;
  bytes: number;
  snapshotBytes: number;
  checksum: number;

  constructor(tree: Tree, bytes: number, snapshotBytes: number, checksum: number) {
    this.tree = tree;
    this.bytes = bytes;
    this.snapshotBytes = snapshotBytes;
    this.checksum = checksum;
  }

  get size(): number {
    return this.tree.size;
  }

  get(key: string): Item | undefined {
    const stored = this.infoOf(key);
    return stored && itemOf(stored);
  }

  infoOf(key: string): Stored | undefined {
    // Packing would turn a lone surrogate into U+FFFD, which another key may have.
    return key.isWellFormed() ? this.tree.get(packedKey(key)) : undefined;
  }

  *entries(first = ""): Generator<[key: string, item: Item]> {
    // Half of a surrogate pair has no packed form, so the search begins before it.
    const start = first.isWellFormed() ? first : first.slice(0, first.search(/\p{Surrogate}/u));
    for (const [text, stored] of this.tree.entries(packedKey(start))) {
      const key = unpackedKey(text);
      if (key >= first) yield [key, itemOf(stored)];
    }
  }

  clone(): Items {
    return new PackedItems(this.tree.clone(), this.bytes, this.snapshotBytes, this.checksum);
  }

  set(given: string, { value, revision }: Item): boolean {
    const key = packedKey(given);
    const text = packed(value);
    const hash = hashOf(key, text, revision);
    const stored = { text, revision, bytes: sizeOfPacked(key, text), hash };
    this.#count(key, this.tree.get(key), -1);
    this.#count(key, stored, 1);
    return this.tree.set(key, stored);
  }

  delete(given: string): boolean {
    const key = packedKey(given);
    this.#count(key, this.tree.get(key), -1);
    return this.tree.delete(key);
  }

  #count(key: string, stored: Stored | undefined, sign: 1 | -1): void {
    if (stored === undefined) return;
    const plain = key.length + stored.text.length;
    const ofEscapes = stored.bytes - BYTES_PER_KEY - plain;
    this.bytes += sign * stored.bytes;
    // A snapshot escapes the JSON once more, so a quote takes four bytes.
    this.snapshotBytes += sign * (SNAPSHOT_BYTES_PER_KEY + plain + 3 * ofEscapes);
    this.checksum = (this.checksum + sign * stored.hash) | 0;
  }
}
