/** Equal values have one id. */
import { encode } from "./canonical.ts";

/** Values with dense ids. */
export class Interned<T> {
  readonly values: T[] = [];
  private readonly ids = new Map<string, number>();

  intern(value: T): number {
    const text = encode(value);
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    this.ids.set(text, this.values.length);
    return this.values.push(value) - 1;
  }
}
