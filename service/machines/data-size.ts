/** The size of a key and its value, as the limit on the data counts it. */

/** The sizing rule adds 100 bytes. A backup has about 12 for quotes, brackets and the revision. */
const BYTES_PER_KEY = 112;
/** A quote, a backslash or a control character. */
const NEEDS_ESCAPE = /[^ !#-[\]-\uffff]/;

/** The bytes of `text` as a JSON string, without its quotes. */
function bytesOf(text: string): number {
  if (!NEEDS_ESCAPE.test(text)) return Buffer.byteLength(text);
  return Buffer.byteLength(JSON.stringify(text)) - 2;
}

/** An absent key has no value, and the size 0. */
export function sizeOf(key: string, value: string | undefined): number {
  return value === undefined ? 0 : BYTES_PER_KEY + bytesOf(key) + bytesOf(value);
}
