/**
 * The hashes of a value's images under a list of permutations, without building the images. The
 * hash of a set or a function is a sum, so nothing has to be sorted again.
 */
import { enumerated } from "./enumerated-function.ts";
import { elementHigh, elementLow, FUNCTION_HIGH, FUNCTION_LOW, pairHigh, pairLow } from "./hash.ts";
import {
  FunctionValue,
  hashHigh,
  hashLow,
  type Permutation,
  permute,
  SetValue,
  type Value,
} from "./value.ts";

/** The cache holds about so many 32-bit lanes, and within these bounds so many values. */
const LANES = 1 << 22;
const FEWEST = 1 << 4;
const MOST = 1 << 16;

export class OrbitHashes {
  private readonly permutations: readonly Permutation[];
  private readonly width: number;
  /** A direct-mapped cache. Like a fingerprint, it knows a value by the 64 bits of its hash. */
  private readonly keys: Int32Array;
  private readonly entries: (Int32Array | null)[];
  /** By depth in the value: the sum so far, and the lanes of a function's argument. */
  private readonly scratch: (readonly [Int32Array, Int32Array])[] = [];

  constructor(permutations: readonly Permutation[]) {
    this.permutations = permutations;
    this.width = 2 * permutations.length;
    const fitting = 2 ** Math.floor(Math.log2(LANES / this.width));
    this.entries = new Array(Math.min(MOST, Math.max(FEWEST, fitting))).fill(null);
    this.keys = new Int32Array(2 * this.entries.length);
  }

  /** The low and the high lane for each permutation in turn. The next call may overwrite them. */
  of(value: Value, depth = 0): Int32Array {
    const { keys, entries } = this;
    const low = hashLow(value);
    const high = hashHigh(value);
    const at = low & (entries.length - 1);
    const known = entries[at] ?? null;
    if (known !== null && keys[2 * at] === low && keys[2 * at + 1] === high) return known;
    const lanes = this.computed(value, depth);
    const entry = entries[at] ?? new Int32Array(this.width);
    entry.set(lanes);
    entries[at] = entry;
    keys[2 * at] = low;
    keys[2 * at + 1] = high;
    return entry;
  }

  private computed(value: Value, depth: number): Int32Array {
    const { width } = this;
    this.scratch[depth] ??= [new Int32Array(width), new Int32Array(width)];
    const [sum, argument] = this.scratch[depth];
    if (value instanceof SetValue) {
      sum.fill(0);
      for (const element of value.elements()) {
        const lanes = this.of(element, depth + 1);
        for (let i = 0; i < width; i += 2) {
          sum[i]! += elementLow(lanes[i]!);
          sum[i + 1]! += elementHigh(lanes[i + 1]!);
        }
      }
    } else if (value instanceof FunctionValue) {
      for (let i = 0; i < width; i++) sum[i] = i % 2 === 0 ? FUNCTION_LOW : FUNCTION_HIGH;
      const keys = value.domain().elements();
      const { values } = enumerated(value);
      for (let k = 0; k < keys.length; k++) {
        argument.set(this.of(keys[k]!, depth + 1));
        const lanes = this.of(values[k]!, depth + 1);
        for (let i = 0; i < width; i += 2) {
          sum[i]! += pairLow(argument[i]!, lanes[i]!);
          sum[i + 1]! += pairHigh(argument[i + 1]!, lanes[i + 1]!);
        }
      }
    } else {
      for (const [i, permutation] of this.permutations.entries()) {
        const image = permute(value, permutation);
        sum[2 * i] = hashLow(image);
        sum[2 * i + 1] = hashHigh(image);
      }
    }
    return sum;
  }
}
