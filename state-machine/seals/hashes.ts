/** Hashes of 32 bits. They notice accidents, and resist no attacker. Seals are stored with them. */

const float = new DataView(new ArrayBuffer(8));

export function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ 0x2c1b3c6d, 0x9e3779b1);
  const sum = Math.imul((product ^ (product >>> 15)) + value, 0x85ebca6b);
  return sum ^ (sum >>> 13);
}

/**
 * The hash of a pair that is added to a sum. After only one `mix`, another value shifts the sum by
 * one of few amounts, whatever the key, so that two keys could swap their values unnoticed.
 */
export function summand(key: number, value: number): number {
  return mix(mix(key, value), 0);
}

/** Continues `hash`. A text gives the same result whole or in parts. */
export function hashOfText(hash: number, text: string): number {
  let sum = hash;
  for (let at = 0; at < text.length; at++) {
    sum = Math.imul(sum ^ text.charCodeAt(at), 0x9e3779b1);
    sum = (sum ^ (sum >>> 15)) + 1;
  }
  return sum | 0;
}

/** The hash of anything but an object. */
export function hashOfAtom(value: unknown): number {
  if (typeof value === "string") return hashOfText(1, value);
  if (typeof value === "number") return hashOfNumber(value);
  return hashOfText(2, typeof value === "function" ? "" : String(value));
}

/** A fraction counts with seven digits, because releases of Node differ in the last bit of `**`. */
export function rounded(value: number): number {
  return Number.isSafeInteger(value) ? value : Math.fround(value);
}

function hashOfNumber(value: number): number {
  const number = rounded(value);
  if ((number | 0) === number) return mix(3, number | 0);
  if (Number.isNaN(number)) return 4;
  float.setFloat64(0, number);
  return mix(mix(5, float.getInt32(0)), float.getInt32(4));
}
