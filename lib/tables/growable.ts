/** Growing typed arrays. Readers use `data` directly; it is replaced when it grows. */

/** A growing array of 32-bit integers. */
export class Int32List {
  data = new Int32Array(1024);
  length = 0;

  push(value: number): void {
    if (this.length === this.data.length) this.data = doubled(this.data);
    this.data[this.length++] = value;
  }

  /** A copy, from `start` on. */
  toArray(start = 0): Int32Array<ArrayBuffer> {
    return this.data.slice(start, this.length);
  }
}

/** A copy of twice the length. */
export function doubled(data: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(data.length * 2);
  grown.set(data);
  return grown;
}
