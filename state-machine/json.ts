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
 * also holds for an `interface`, which lacks an index signature. No function passes.
 */
export type JsonLike<T> =
  | Json
  | (object & { readonly [Symbol.hasInstance]?: never } & {
      readonly [K in keyof T]: JsonPart<T[K]>;
    });

/** `T`, with `never` for each part that is not plain JSON. */
export type JsonPart<T> = T extends Json
  ? T
  : T extends readonly (infer Item)[]
    ? readonly JsonPart<Item>[]
    : T extends CallableFunction | NewableFunction
      ? never
      : T extends object
        ? { readonly [K in keyof T]: JsonPart<T[K]> }
        : never;

/** The first part of `value` that is not plain JSON, such as `at .list[2]: NaN`, or null. */
export function validateJson(value: unknown, path = ""): string | null {
  if (value === null || typeof value === "boolean" || typeof value === "string") return null;
  if (typeof value === "number") {
    const isPlain = Number.isFinite(value) && !Object.is(value, -0);
    return isPlain ? null : located(path, Object.is(value, -0) ? "-0" : String(value));
  }
  if (typeof value !== "object") return located(path, typeof value);
  // `map` and `entries` would skip holes in the array, which JSON cannot keep.
  if (Array.isArray(value)) {
    return firstError(value.length, (i) => validateJson(value[i], `${path}[${i}]`));
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return located(path, "not a plain object");
  const parts = Object.entries(value);
  return firstError(parts.length, (i) => {
    const [name, part] = parts[i] as [string, unknown];
    return validateJson(part, `${path}.${name}`);
  });
}

/**
 * A machine's response, to be stored. It may be a part of a state that a later command changes in
 * place, so it is copied. Throws TypeError unless it is plain JSON.
 */
export function keptResponse<R>(response: R, isImmutable: boolean): R & Json {
  const error = validateJson(response);
  if (error !== null) throw new TypeError(`the machine's response is not plain JSON: ${error}`);
  if (isImmutable || typeof response !== "object") return response as R & Json;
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
