/** Which responses a leader can send to another server, and in which form. */
import { types } from "node:util";
import { weightOf } from "./call-queue.ts";

/** A leader sends no response of more values: its timers would wait. Long texts count more. */
const MAX_VALUES = 2000;
const CLONED: readonly string[] = ["Date", "Uint8Array", "Buffer"];
/** Beyond these, a clone is as cheap as JSON. */
const JSON_LIMITS = { objects: 16, fields: 64, chars: 1000 };

/** Whether `response` is small, and a clone would do: not so for a function or most instances. */
export function isPlainData(response: unknown): boolean {
  let room = MAX_VALUES;
  const isPlain = (value: unknown): boolean => {
    room -= typeof value === "string" || types.isUint8Array(value) ? weightOf(value) : 1;
    if (room < 0 || types.isProxy(value) || (Array.isArray(value) && value.length > room))
      return false;
    if (isPrimitive(value)) return typeof value !== "symbol";
    // By name, because a test runner may have classes of its own.
    const kind = Object.getPrototypeOf(value)?.constructor?.name ?? "Object";
    if (kind !== "Object" && kind !== "Array") return CLONED.includes(kind);
    return Object.keys(value as object).every((key) => {
      const field = Object.getOwnPropertyDescriptor(value, key);
      return !field?.get && isPlain(field?.value);
    });
  };
  try {
    return isPlain(response);
  } catch {
    return false;
  }
}

function isPrimitive(value: unknown): boolean {
  return value === null || (typeof value !== "object" && typeof value !== "function");
}

/** Whether `value` is small, and comes back from JSON just as from a structured clone. */
export function isExactAsJson(value: unknown, seen: object[] = []): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value === "string") return value.length <= JSON_LIMITS.chars;
  if (value === null || typeof value !== "object")
    return value === null || typeof value === "boolean";
  // A clone keeps two references to one object.
  if (seen.includes(value) || seen.push(value) > JSON_LIMITS.objects) return false;
  if (types.isProxy(value) || "toJSON" in value) return false;
  const isArray = Array.isArray(value);
  if (
    isArray ? value.length > JSON_LIMITS.fields : Object.getPrototypeOf(value) !== Object.prototype
  )
    return false;
  const keys = Object.keys(value);
  if (isArray ? keys.length !== value.length : keys.length > JSON_LIMITS.fields) return false;
  // A getter or a gap in an array has no value.
  return keys.every((key, at) =>
    isExactAsJson(Object.getOwnPropertyDescriptor(value, isArray ? at : key)?.value, seen),
  );
}
