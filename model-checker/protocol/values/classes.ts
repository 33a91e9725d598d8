/** The classes of a protocol's values: which can be copied, and how. */
import { ProtocolError } from "../plain-data.ts";
import { TYPE_PREFIX } from "./packed.ts";

/** A built-in class whose content is not in its fields. */
interface BuiltIn {
  itemsOf(value: never): readonly unknown[];
  create(items: never): object;
  /** Own keys that are no fields. */
  readonly ownKeys?: RegExp;
}

export interface ValueClass {
  /** Unique among the classes of one protocol. */
  readonly tag: string;
  readonly prototype: object | null;
  readonly builtIn: BuiltIn | undefined;
  /** Why its instances cannot be copied, with a way out; or null. */
  readonly refusal: string | null;
}

const TYPED_ARRAYS = [
  ...[Uint8Array, Uint8ClampedArray, Uint16Array, Uint32Array, BigUint64Array],
  ...[Int8Array, Int16Array, Int32Array, BigInt64Array, Float32Array, Float64Array],
];

const BUILT_INS: Readonly<Record<string, BuiltIn>> = {
  Array: {
    itemsOf: (list: unknown[]) => list,
    create: (items: unknown[]) => items,
    ownKeys: /^(0|[1-9]\d{0,8}|length)$/,
  },
  Set: {
    itemsOf: (set: Set<unknown>) => [...Set.prototype.values.call(set)],
    create: (items: unknown[]) => new Set(items),
  },
  Map: {
    itemsOf: (map: Map<unknown, unknown>) => [...Map.prototype.entries.call(map)],
    create: (entries: [unknown, unknown][]) => new Map(entries),
  },
  Date: {
    itemsOf: (date: Date) => [date.getTime()],
    create: ([time]: [number]) => new Date(time),
  },
  Error: {
    itemsOf: (error: Error) => ("cause" in error ? [error.message, error.cause] : [error.message]),
    create: ([message, ...rest]: [string, ...unknown[]]) =>
      new Error(message, rest.length === 0 ? {} : { cause: rest[0] }),
    ownKeys: /^(message|cause|stack)$/,
  },
  ArrayBuffer: {
    itemsOf: (buffer: ArrayBuffer) => [...new Uint8Array(buffer)],
    create: (bytes: number[]) => Uint8Array.from(bytes).buffer,
  },
  ...Object.fromEntries(
    TYPED_ARRAYS.map((type): [string, BuiltIn] => [
      type.name,
      {
        itemsOf: (array: Uint8Array) => [...array],
        create: (items: number[]) => new (type as Uint8ArrayConstructor)(items),
        ownKeys: /^\d+$/,
      },
    ]),
  ),
};

const COMMENT_OR_STRING = /\/\*[\s\S]*?\*\/|\/\/.*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/g;
/** As it is written, as esbuild and tsc compile it for older targets, and as a WeakMap. */
const PRIVATE_MEMBER = /\.#[\p{L}_$]|__private(?:Add|Get)|__classPrivateField|\.get\(this\)/u;
const NATIVE = /\{\s*\[native code\]\s*\}$/;

/** How Effect 4 and Effect 3 mark the prototypes of their types, which are no classes. */
const EFFECT_MARK = /^(?:~|Symbol\()effect\/(\w+)/;
/** Effect computes these hidden fields from the others: of a DateTime, an error, and a hash. */
const EFFECT_CACHE =
  /^partsUtc$|^partsAdjusted$|^adjustedEpoch|^Symbol\(effect\/(?:Hash|Data\/Error)/;

/** Such as `Some` or `Duration`. Undefined unless it is such a prototype. */
function effectNameOf(prototype: object | null): string | undefined {
  if (prototype === null || Object.hasOwn(prototype, "constructor")) return undefined;
  const marks = Reflect.ownKeys(prototype).flatMap((it) => EFFECT_MARK.exec(String(it))?.[1] ?? []);
  if (marks.length === 0) return undefined;
  const tag: unknown = Object.getOwnPropertyDescriptor(prototype, "_tag")?.value;
  if (typeof tag === "string") return tag;
  return marks.find((it) => it !== "Hash" && it !== "Equal") ?? "Object";
}

/** Whether a copy of an object with this prototype can do without its own field `key`. */
export function isCache(prototype: object | null, key: string | symbol): boolean {
  if (!EFFECT_CACHE.test(String(key))) return false;
  return typeof key === "symbol" || effectNameOf(prototype) !== undefined;
}

/** A Chunk is a tree that ends in the empty Chunk, which contains itself. Its copy is one leaf. */
function chunkOf(prototype: object | null): BuiltIn {
  const empty = Object.create(prototype);
  Object.assign(empty, {
    backing: { _tag: "IEmpty" },
    length: 0,
    depth: 0,
    left: empty,
    right: empty,
  });
  return {
    itemsOf: (chunk: Iterable<unknown>) => [...chunk],
    create: (array: unknown[]) => ({
      ...empty,
      ...(array.length > 0 && { backing: { _tag: "IArray", array }, length: array.length }),
    }),
    ownKeys: /^(backing|length|depth|left|right)$/,
  };
}

/** The classes that were met, by prototype and by tag. */
export class Classes {
  private readonly byPrototype = new Map<object | null, ValueClass>();
  private readonly byTag = new Map<string, ValueClass>();

  of(prototype: object | null): ValueClass {
    const known = this.byPrototype.get(prototype);
    if (known !== undefined) return known;
    const name = effectNameOf(prototype) ?? (prototype?.constructor?.name || "Object");
    let tag = TYPE_PREFIX + name;
    for (let nth = 2; this.byTag.has(tag); nth++) tag = `${TYPE_PREFIX}${name}#${nth}`;
    const found = { tag, prototype, ...inspect(prototype, name) };
    this.byPrototype.set(prototype, found);
    this.byTag.set(tag, found);
    return found;
  }

  has(tag: string): boolean {
    return this.byTag.has(tag);
  }

  tagged(tag: string): ValueClass {
    const found = this.byTag.get(tag);
    if (found === undefined) throw new ProtocolError(`the protocol has made no ${tag}`);
    return found;
  }
}

function inspect(prototype: object | null, name: string): Pick<ValueClass, "builtIn" | "refusal"> {
  const refused = (refusal: string) => ({ builtIn: undefined, refusal });
  const ofEffect = effectNameOf(prototype);
  if (ofEffect === "Chunk") return { builtIn: chunkOf(prototype), refusal: null };
  if (ofEffect === "Redacted") return refused("is Redacted, which hides its value: keep the value");
  for (let at = prototype; at !== null; at = Object.getPrototypeOf(at)) {
    if (!Object.hasOwn(at, "constructor") || typeof at.constructor !== "function") {
      if (effectNameOf(at) !== undefined) continue;
      return refused("is an iterator, or inherits from an object: use an array or a class");
    }
    const source = Function.prototype.toString.call(at.constructor);
    if (PRIVATE_MEMBER.test(source.replace(COMMENT_OR_STRING, ""))) {
      return refused(
        `is a ${name} with #private members, which cannot be copied: declare them \`private\``,
      );
    }
    const base = at.constructor.name;
    if (!NATIVE.test(source) || base === "Object" || /.Error$/.test(base)) continue;
    if (Object.hasOwn(BUILT_INS, base)) return { builtIn: BUILT_INS[base], refusal: null };
    return refused(
      `is a ${base}, which cannot be copied: keep its data in fields, a Map, a Set or a Uint8Array`,
    );
  }
  return { builtIn: undefined, refusal: null };
}
