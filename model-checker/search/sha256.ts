/**
 * SHA-256 as FIPS 180-4 writes it, for where there is no `node:crypto`: the engine also runs in
 * browsers, whose own function answers too late for a search.
 */

const BLOCK = 64;
const primes = Array.from({ length: 310 }, (_, i) => i + 2)
  .filter((n) => Array.from({ length: n - 2 }, (_, i) => i + 2).every((m) => n % m !== 0))
  .slice(0, BLOCK);

/** The first 32 bits after the point. */
function fraction(value: number): number {
  return ((value % 1) * 2 ** 32) | 0;
}

const START = primes.slice(0, 8).map((prime) => fraction(Math.sqrt(prime)));
const ROUNDS = Int32Array.from(primes, (prime) => fraction(Math.cbrt(prime)));

const rotated = (word: number, by: number): number => (word >>> by) | (word << (32 - by));

/** The digest of a text in UTF-8, as eight words of 32 bits. */
export function sha256(text: string): Int32Array {
  const bytes = new TextEncoder().encode(text);
  const padded = new DataView(new ArrayBuffer((((bytes.length + 8) >> 6) + 1) * BLOCK));
  new Uint8Array(padded.buffer).set(bytes);
  padded.setUint8(bytes.length, 0x80);
  padded.setBigUint64(padded.byteLength - 8, BigInt(bytes.length) * 8n);
  const hash = Int32Array.from(START);
  const words = new Int32Array(BLOCK);
  for (let at = 0; at < padded.byteLength; at += BLOCK) {
    for (let i = 0; i < 16; i++) words[i] = padded.getInt32(at + i * 4);
    mix(hash, words);
  }
  return hash;
}

/** Adds one block, whose 16 words are the first of `words`. */
function mix(hash: Int32Array, words: Int32Array): void {
  for (let i = 16; i < BLOCK; i++) {
    const [near, far] = [words[i - 2] as number, words[i - 15] as number];
    const ofNear = rotated(near, 17) ^ rotated(near, 19) ^ (near >>> 10);
    const ofFar = rotated(far, 7) ^ rotated(far, 18) ^ (far >>> 3);
    words[i] = (words[i - 16] as number) + ofFar + (words[i - 7] as number) + ofNear;
  }
  let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = hash;
  for (let i = 0; i < BLOCK; i++) {
    const ofE = (rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25)) + ((e & f) ^ (~e & g));
    const ofA = (rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    const first = (h + ofE + (ROUNDS[i] as number) + (words[i] as number)) | 0;
    [h, g, f, e, d, c, b, a] = [g, f, e, (d + first) | 0, c, b, a, (first + ofA) | 0];
  }
  for (const [i, word] of [a, b, c, d, e, f, g, h].entries()) hash[i] = (hash[i] as number) + word;
}
