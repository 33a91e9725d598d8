/** The hashes of a state machine's latest responses. */
import type { LogIndex } from "../../kernel/index.ts";
import { isA, isRecord } from "./fingerprint.ts";
import { hashOfAtom, hashOfText, mix } from "./hashes.ts";

const KEPT = 32;
/** A response is hashed at each command, so only its beginning counts. */
const MOST = { depth: 3, items: 8, fields: 16, chars: 128 };

export class Responses {
  readonly #indexes = new Float64Array(KEPT);
  readonly #hashes = new Int32Array(KEPT);
  #slot = 0;

  add(index: LogIndex, response: unknown): void {
    this.#slot = (this.#slot + 1) % KEPT;
    this.#indexes[this.#slot] = index;
    try {
      this.#hashes[this.#slot] = briefHashOf(response, MOST.depth);
    } catch {
      // A getter has thrown.
      this.#indexes[this.#slot] = 0;
    }
  }

  get byIndex(): Readonly<Record<LogIndex, number>> {
    const pairs = Array.from(this.#indexes, (index, slot) => [index, this.#hashes[slot]]);
    return Object.fromEntries(pairs.filter(([index]) => index !== 0));
  }
}

/** The fields of an instance do not count, because they may hold a cache. */
function briefHashOf(value: unknown, depth: number): number {
  if (typeof value === "string") return hashOfText(value.length, value.slice(0, MOST.chars));
  if (typeof value !== "object" || value === null) return hashOfAtom(value);
  if (depth === 0) return 0;
  if (Array.isArray(value)) {
    let hash = value.length;
    for (let at = 0; at < Math.min(value.length, MOST.items); at++)
      hash = mix(hash, briefHashOf(value[at], depth - 1));
    return hash;
  }
  if (isA(value, Map) || isA(value, Set)) return value.size;
  if (!isRecord(value)) return 0;
  let sum = 0;
  let count = 0;
  for (const name in value) {
    const field = value[name];
    if (field === undefined) continue;
    if (++count > MOST.fields) return 0;
    sum = (sum + mix(hashOfText(1, name), briefHashOf(field, depth - 1))) | 0;
  }
  return sum;
}
