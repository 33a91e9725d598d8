/** Plain JSON data. The responses in a snapshot (thesis §6.3) must survive it without loss. */

/** Data that `JSON.parse(JSON.stringify(...))` gives back unchanged. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

/**
 * The constraint `T extends JsonLike<T>` holds if `T` is plain JSON. Unlike `T extends Json`, it
 * also holds for an `interface`, which lacks an index signature. No function passes. A field may
 * be `undefined`, and a part that is `unknown` is checked at run time.
 */
export type JsonLike<T> =
  | Json
  // Without the arrays, the constraint would be circular.
  | (unknown[] extends T[] ? unknown : never)
  | (object & { readonly [Symbol.hasInstance]?: never } & {
      readonly [K in keyof T]: JsonField<T, K>;
    });

/** `T`, with `never` for each part that is not plain JSON. */
export type JsonPart<T> = T extends Json
  ? T
  : T extends readonly (infer Item)[]
    ? readonly JsonPart<Item>[]
    : T extends CallableFunction | NewableFunction
      ? never
      : T extends object
        ? { readonly [K in keyof T]: JsonField<T, K> }
        : unknown extends T
          ? T
          : never;

/** JSON leaves out a field that is `undefined`, but would turn such an item into null. */
type JsonField<T, K extends keyof T> =
  | JsonPart<T[K]>
  | (T extends readonly unknown[] ? never : undefined);

/**
 * Where `undefined` is accepted: nowhere, in the fields of objects, or in all parts, which are
 * those fields and the items of arrays. The last two also accept the plain objects of another
 * realm, as in Jest.
 */
type Allowance = "nothing" | "undefined-fields" | "undefined-parts";

/** The first part of `value` that is not plain JSON, such as `at .list[2]: NaN`, or null. */
export function validateJson(value: unknown, allowed: Allowance, path = ""): string | null {
  if (value === null || typeof value === "boolean" || typeof value === "string") return null;
  if (typeof value === "number") {
    const isExact = Number.isFinite(value) && !Object.is(value, -0);
    return isExact ? null : located(path, Object.is(value, -0) ? "-0" : String(value));
  }
  if (typeof value !== "object") return located(path, typeof value);
  // `map` and `entries` would skip holes in the array, which JSON cannot keep.
  if (Array.isArray(value)) {
    return firstError(value.length, (i) => {
      if (value[i] === undefined && i in value && allowed === "undefined-parts") return null;
      return validateJson(value[i], allowed, `${path}[${i}]`);
    });
  }
  if (!isPlain(value, allowed)) return located(path, "not a plain object");
  const parts = Object.entries(value);
  return firstError(parts.length, (i) => {
    const [name, part] = parts[i] as [string, unknown];
    if (part === undefined && allowed !== "nothing") return null;
    return validateJson(part, allowed, `${path}.${name}`);
  });
}

export function isPlain(value: object, allowed: Allowance): boolean {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return true;
  if (prototype === null || allowed === "nothing") return false;
  return Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === "Object";
}

function isJson(value: unknown): boolean {
  return validateJson(value, "nothing") === null;
}

/** Throws TypeError, with the place, if `value` has more than JSON and what is `allowed`. */
export function plainText(value: unknown, allowed: Allowance): string {
  const error = validateJson(value, allowed);
  if (error !== null) throw new TypeError(`it is not plain JSON: ${error}`);
  return JSON.stringify(value);
}

/** Logs hold this text in their records of failures, so it is a part of their format. */
export const REFUSED_RESPONSE = "the machine's response is not plain JSON";

let allowedInResponses: Allowance = "undefined-fields";

/** With `isExact`, a response with an `undefined` field fails during `work`, as before 0.5.0. */
export function withExactResponses<A>(isExact: boolean, work: () => A): A {
  if (!isExact) return work();
  const before = allowedInResponses;
  allowedInResponses = "nothing";
  try {
    return work();
  } finally {
    allowedInResponses = before;
  }
}

/**
 * A machine's response, to be stored. It may be a part of a state that a later command changes in
 * place, so it is copied. Its `undefined` fields are dropped, as a snapshot would drop them. Throws
 * TypeError unless the rest is plain JSON.
 */
export function keptResponse<R>(response: R, isImmutable: boolean): R & Json {
  const isExact = isJson(response);
  if (isExact && (isImmutable || typeof response !== "object")) return response as R & Json;
  const error = isExact ? null : validateJson(response, allowedInResponses);
  if (error !== null) throw new TypeError(`${REFUSED_RESPONSE}: ${error}`);
  return JSON.parse(JSON.stringify(response)) as R & Json;
}

function located(path: string, what: string): string {
  return path === "" ? what : `at ${path}: ${what}`;
}

function firstError(length: number, errorAt: (i: number) => string | null): string | null {
  for (let i = 0; i < length; i++) {
    const found = errorAt(i);
    if (found !== null) return found;
  }
  return null;
}
