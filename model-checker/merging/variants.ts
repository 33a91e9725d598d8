/**
 * The variants of each merged value that can occur in a run. Ten keys can come in millions of
 * orders, so variants are *admitted* a few at a time. If a check cannot try them all, it has then
 * tried a random sample of each value's variants, and not all variants of the first values.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { ValueTable } from "../protocol/values/value-table.ts";

const [UNREACHED, WAITING] = [-2, -1];

interface OfValue {
  /** Those that are admitted come first, in the order of their admission. */
  readonly variants: number[];
  admitted: number;
}

export class Variants {
  /** So many variants of each value are admitted. */
  width = 1;
  /** Counts admissions. Scalars have only one variant, which counts as admitted at time 0. */
  time = 1;
  /** Counts the variants that were reached. */
  size = 0;
  /** Whether `admit` has left a variant waiting, since this was last set to false. */
  hasWaiting = false;
  private readonly values: ValueTable;
  private readonly byNormalForm = new Map<number, OfValue>();
  /** By variant: the time of its admission, `WAITING` or `UNREACHED`. */
  private readonly times = new Int32List();
  private readonly draw = randomIntegers(1);

  constructor(values: ValueTable) {
    this.values = values;
  }

  /** Notes that `variant` can occur, and returns its normal form. */
  reach(variant: number): number {
    if (variant < 0) return variant;
    const normal = this.values.normalFormOf(variant);
    while (this.times.length <= variant) this.times.push(UNREACHED);
    if (this.times.data[variant] !== UNREACHED) return normal;
    this.times.data[variant] = WAITING;
    this.size += 1;
    const known = this.byNormalForm.get(normal);
    if (known === undefined) this.byNormalForm.set(normal, { variants: [variant], admitted: 0 });
    else known.variants.push(variant);
    return normal;
  }

  /**
   * Admits as many variants of a value as the width allows. Returns the time of the latest
   * admission, or null if no variant has been reached.
   */
  admit(normal: number): number | null {
    if (normal < 0) return 0;
    const value = this.byNormalForm.get(normal);
    if (value === undefined) return null;
    const { variants } = value;
    while (value.admitted < Math.min(variants.length, this.width)) {
      const drawn = value.admitted + this.draw(variants.length - value.admitted);
      const variant = variants[drawn] as number;
      variants[drawn] = variants[value.admitted] as number;
      variants[value.admitted++] = variant;
      this.times.data[variant] = this.time++;
    }
    this.hasWaiting ||= value.admitted < variants.length;
    return this.timeOf(variants[value.admitted - 1] as number);
  }

  /** In the order of their admission. */
  admitted(normal: number): readonly number[] {
    if (normal < 0) return [normal];
    const value = this.byNormalForm.get(normal);
    return value?.variants.slice(0, value.admitted) ?? [];
  }

  /** How many variants of a value have been reached, or 1 if none has. */
  countOf(normal: number): number {
    return this.byNormalForm.get(normal)?.variants.length ?? 1;
  }

  timeOf(variant: number): number {
    return variant < 0 ? 0 : (this.times.data[variant] as number);
  }
}
