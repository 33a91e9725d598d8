/** Makes fresh values from their packed form. */
import { encode } from "../../search/canonical.ts";
import { type Lock, lockOf } from "../plain-data.ts";
import { memberOf } from "./members.ts";
import { watchOrder } from "./order-reads.ts";
import type { Codec } from "./pack.ts";
import {
  ENTRIES,
  type Fields,
  GAP,
  IS_COMMON,
  ITEMS,
  isObject,
  KEYS,
  LITERAL,
  LITERAL_PREFIX,
  LOCK,
  LOCK_PREFIX,
  MARKERS,
  MEMBERS,
  PLACES,
  SHARED,
  setField,
  TYPE,
} from "./packed.ts";

/** Chooses the object that stands for a packed one, given its fresh copy. */
export type Substitute = (copy: object, packed: object) => object;

/** Unpacks the arguments of one call, and remembers where each object came from. */
export class Unpacker {
  /** Each object that was made, with its packed form. */
  readonly sources = new Map<object, object>();
  /** The entries of `sources`. To iterate over a Map during a call would run a slow trap. */
  readonly made: (readonly [copy: object, packed: object])[] = [];
  /** Those that belong to no single process. */
  readonly common: object[] = [];
  private readonly locks = new Map<object, Lock | null>();
  private readonly codec: Codec;
  private readonly substitute: Substitute | undefined;
  /** The shared objects of the current value, by their places. */
  private shared: Map<string, unknown> | null = null;

  constructor(codec: Codec, substitute?: Substitute) {
    this.codec = codec;
    this.substitute = substitute;
  }

  /** `packed` must be one result of `pack`: places are relative to it. */
  readonly unpack = (packed: unknown): unknown => {
    this.shared = null;
    return this.valueOf(packed);
  };

  /** Whether a copy was frozen or sealed after it was made. */
  get hasNewLocks(): boolean {
    return this.made.some(([it]) => lockOf(it) !== (this.locks.get(it) ?? null));
  }

  private valueOf(packed: unknown, lock?: Lock): unknown {
    if (!isObject(packed)) return packed;
    // This is the hottest code of a protocol with copies, and a load is much faster than `in`.
    const isList = Array.isArray(packed);
    if (!isList && packed[LITERAL] !== undefined) return literalOf(packed[LITERAL] as string);
    if (!isList && packed[SHARED] !== undefined) return this.sharedOf(packed);
    const copy = isList ? this.listOf(packed) : this.objectOf(packed);
    if (lock !== undefined) {
      (Object[lock] as (it: object) => object)(copy);
      this.locks.set(copy, lockOf(copy));
    }
    const value = this.substitute?.(copy, packed) ?? copy;
    this.sources.set(value, packed);
    this.made.push([value, packed]);
    return value;
  }

  private sharedOf(packed: Fields): unknown {
    const places = encode(packed[PLACES]);
    this.shared ??= new Map();
    const lock = (packed[LOCK] as string | undefined)?.slice(LOCK_PREFIX.length) as
      | Lock
      | undefined;
    const value = (this.shared.get(places) ?? this.valueOf(packed[SHARED], lock)) as object;
    if (PLACES in packed) this.shared.set(places, value);
    if (IS_COMMON in packed) {
      // The mark of a buffer also covers later views of it. An original must not get a new mark.
      const marked = ArrayBuffer.isView(value) ? value.buffer : value;
      if (this.substitute === undefined) this.codec.common.add(marked);
      this.common.push(value);
    }
    return value;
  }

  private listOf(items: readonly unknown[]): unknown[] {
    const list: unknown[] = [];
    for (const item of items) {
      if (isObject(item) && item[LITERAL] === GAP) list.length += 1;
      else list.push(this.valueOf(item));
    }
    return list;
  }

  private objectOf(packed: Fields): object {
    const object = packed[TYPE] === undefined ? {} : this.instanceOf(packed);
    for (const key of (packed[KEYS] as readonly string[] | undefined) ?? Object.keys(packed)) {
      if (!MARKERS.has(key)) setField(object, key, this.valueOf(packed[key]));
    }
    return object;
  }

  /** No constructor of the user's runs. */
  private instanceOf(packed: Fields): object {
    const { prototype, builtIn } = this.codec.classes.tagged(packed[TYPE] as string);
    if (builtIn === undefined) return Object.create(prototype);
    const members = packed[MEMBERS] as Fields | undefined;
    if (members !== undefined) return this.collectionOf(members, prototype);
    const items = this.listOf((packed[ITEMS] ?? packed[ENTRIES]) as readonly unknown[]);
    return Object.setPrototypeOf(builtIn.create(items as never), prototype);
  }

  private collectionOf(members: Fields, prototype: object | null): object {
    const keys = Object.keys(members);
    // Once traps have replaced the iterators, V8 fills a collection much faster in a loop.
    const copy = prototype === Set.prototype ? new Set() : new Map();
    for (const key of keys) {
      if (copy instanceof Set) copy.add(memberOf(key));
      else copy.set(memberOf(key), this.valueOf(members[key]));
    }
    if (keys.length > 1) watchOrder(copy, members);
    return copy;
  }
}

function literalOf(literal: string): unknown {
  const text = literal.slice(LITERAL_PREFIX.length);
  if (text === "undefined") return undefined;
  return text.endsWith("n") ? BigInt(text.slice(0, -1)) : Number(text);
}
