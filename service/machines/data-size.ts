/** The size of a key and its value, as the limit on the data counts it. */
import { packed } from "./packed-text.ts";

/** The sizing rule adds 100 bytes. A backup has about 12 for quotes, brackets and the revision. */
export const BYTES_PER_KEY = 112;

/** A quote, a backslash or a control character. */
const NEEDS_ESCAPE = /[^ !#-[\]-\uffff]/;
/** From this length on, `JSON.stringify` is faster than a search for such a character. */
const LONG = 64;

/** The bytes of a packed text as a JSON string, without its quotes. */
function bytesOf(text: string): number {
  if (text.length < LONG && !NEEDS_ESCAPE.test(text)) return text.length;
  return JSON.stringify(text).length - 2;
}

export function sizeOfPacked(key: string, value: string): number {
  return BYTES_PER_KEY + bytesOf(key) + bytesOf(value);
}

export function sizeOf(key: string, value: string): number {
  return sizeOfPacked(packed(key), packed(value));
}

/** At least `sizeOf`, without a look at the texts: JSON has at most six bytes for a character. */
export function mostSizeOf(key: string, value: string): number {
  return BYTES_PER_KEY + 6 * (key.length + value.length);
}
