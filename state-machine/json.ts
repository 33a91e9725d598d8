/** Plain JSON data. The responses in a snapshot (thesis §6.3) must survive it without loss. */

/** Data that `JSON.parse(JSON.stringify(...))` gives back unchanged. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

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
  JsonPart<T[K]> | (T extends readonly unknown[] ? never : undefined);

/**
 * Where `undefined` is accepted: nowhere, in the fields of objects, or in all parts, which are
 * those fields and the items of arrays. `response` accepts it in fields, and accepts -0 too. All
 * but the first also accept the plain objects of another realm, as in Jest.
 */
type Allowance = "nothing" | "undefined-fields" | "undefined-parts" | "response";

/**
 * How deeply a response that a session stores may be nested. This limit also ends a cycle. Without
 * it, the size of each server's stack would decide whether that server stores the response.
 */
const MAX_RESPONSE_DEPTH = 500;

/** The first part of `value` that is not plain JSON, such as `at .list[2]: NaN`, or null. */
export function validateJson(
  value: unknown,
  allowed: Allowance,
  path = "",
  levels = Number.POSITIVE_INFINITY,
): string | null {
  if (value === null || typeof value === "boolean" || typeof value === "string") return null;
  if (Object.is(value, -0)) return allowed === "response" ? null : located(path, "-0");
  if (typeof value === "number")
    return Number.isFinite(value) ? null : located(path, String(value));
  if (typeof value !== "object") return located(path, typeof value);
  if (levels === 0) return "nested too deeply";
  if (Array.isArray(value)) {
    // `map` and `entries` would skip holes in the array, which JSON cannot keep.
    for (let i = 0; i < value.length; i++) {
      if (value[i] === undefined && i in value && allowed === "undefined-parts") continue;
      const error = validateJson(value[i], allowed, `${path}[${i}]`, levels - 1);
      if (error !== null) return error;
    }
    return null;
  }
  if (!isPlain(value, allowed)) return located(path, "not a plain object");
  for (const [name, part] of Object.entries(value)) {
    if (part === undefined && allowed !== "nothing") continue;
    const error = validateJson(part, allowed, `${path}.${name}`, levels - 1);
    if (error !== null) return error;
  }
  return null;
}

export function isPlain(value: object, allowed: Allowance): boolean {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return true;
  if (prototype === null || allowed === "nothing") return false;
  return Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === "Object";
}

/** Throws TypeError, with the place, if `value` has more than JSON and what is `allowed`. */
export function plainText(value: unknown, allowed: Allowance): string {
  const error = validateJson(value, allowed);
  if (error !== null) throw new TypeError(`it is not plain JSON: ${error}`);
  return JSON.stringify(value);
}

/** Logs hold this text in their records of failures, so it is a part of their format. */
export const REFUSED_RESPONSE = "the machine's response is not plain JSON";

/**
 * Which results of `apply` a session accepts: usually `any`. Under the other rules it throws after
 * `apply` has returned, so that a retry runs again: with `json` if the response is not plain JSON,
 * and with `exact-json` also if it has an `undefined` field. A log must replay to the same state,
 * so a server keeps those two rules in each term whose opening record lacks `anyResponse`.
 */
export type ResponseRule = "any" | "json" | "exact-json";

/** This is no argument of `apply`, because a program's wrapper around its machine would drop it. */
let rule: ResponseRule = "any";

export function withResponseRule<A>(given: ResponseRule, work: () => A): A {
  const before = rule;
  rule = given;
  try {
    return work();
  } finally {
    rule = before;
  }
}

/**
 * Whether `apply` got the state `before`, and has returned none.
 * @throws TypeError for a promise. Such an `apply` has not ended, and may still change the state.
 */
export function lacksState(result: unknown, before: unknown): boolean {
  if (rule !== "any") return false;
  if (typeof Object(result).then === "function")
    throw new TypeError("`apply` is async. Return { state, response } at once");
  if (result === undefined || result === null) return true;
  return (result as { state?: unknown }).state === undefined && before !== undefined;
}

/**
 * A machine's response, to be stored; undefined if JSON would change it. The response may be a part
 * of a state that a later command changes in place, so it is copied. As in a snapshot, the copy
 * lacks `undefined` fields, and has 0 for -0.
 */
export function keptResponse<R>(response: R, isImmutable: boolean): (R & Json) | undefined {
  if (rule !== "any") {
    const error = validateJson(response, rule === "json" ? "undefined-fields" : "nothing");
    if (error !== null) throw new TypeError(`${REFUSED_RESPONSE}: ${error}`);
  }
  const levels = rule === "any" ? MAX_RESPONSE_DEPTH : Number.POSITIVE_INFINITY;
  try {
    const needsNoCopy = isImmutable || typeof response !== "object";
    if (needsNoCopy && validateJson(response, "nothing", "", levels) === null)
      return response as R & Json;
    if (validateJson(response, "response", "", levels) !== null) return undefined;
    return JSON.parse(JSON.stringify(response)) as R & Json;
  } catch (error) {
    if (rule !== "any") throw error;
    // A getter of the response has thrown, or it contains a revoked proxy, as a draft of immer is.
    return undefined;
  }
}

/** Whether `keptResponse` has kept the response. The prover models this call. */
export function isKept<J>(kept: J | undefined): kept is J {
  return kept !== undefined;
}

function located(path: string, what: string): string {
  return path === "" ? what : `at ${path}: ${what}`;
}
