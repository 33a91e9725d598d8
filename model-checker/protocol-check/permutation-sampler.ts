/** Seeded samples of a symmetry group. Neighbours in its list differ only in the last names. */
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { NamePermutation } from "../protocol/symmetry.ts";

type Permutations = readonly NamePermutation[];

const SEVERAL = 6;

/** Draws the permutations under which a call is repeated. */
export class PermutationSampler {
  private readonly all: Permutations;
  /** By name: the permutations, grouped by its image. */
  private readonly byImage = new Map<string, readonly Permutations[]>();
  private readonly draw = randomIntegers(2);

  constructor(all: Permutations) {
    this.all = all;
  }

  some(count: number): Permutations {
    if (this.all.length <= count) return this.all;
    return Array.from({ length: count }, () => this.oneOf(this.all));
  }

  /** At least `SEVERAL`, among them one for each image of `name`. */
  several(name = ""): Permutations {
    const { all, byImage } = this;
    const groups = byImage.get(name) ?? [...Map.groupBy(all, (it) => it.get(name)).values()];
    byImage.set(name, groups);
    return [...groups.map((it) => this.oneOf(it)), ...this.some(SEVERAL - groups.length)];
  }

  private oneOf(permutations: Permutations): NamePermutation {
    return permutations[this.draw(permutations.length)] as NamePermutation;
  }
}
