/**
 * Symmetry reduction: which permutations can make a state canonical. Each process has a signature
 * that is invariant under permutations. Only those that sort the processes by signature are tried,
 * all of them where signatures tie. The least image represents the orbit (`assembly/keys.ts`).
 */
import { Int32List } from "../../lib/tables/growable.ts";
import type { Permutation } from "../protocol/symmetry.ts";
import type { KeyedBy } from "./loop-tables.ts";

/**
 * The permutations to try, by ranking. A ranking has one digit for each position: how many
 * processes of its symmetry set have a smaller signature.
 */
export class Orbits {
  /** For every two positions of one class: each, with the weight of its digit. */
  readonly pairs = new Int32List();
  private readonly group: readonly Permutation[];
  /** The symmetry sets, as positions. */
  private readonly classes: readonly (readonly number[])[];
  private readonly byRanking = new Map<number, readonly number[]>();

  constructor(count: number, group: readonly Permutation[]) {
    this.group = group;
    const positions = Array.from({ length: count }, (_, position) => position);
    const reach = positions.map((i) => Math.min(...group.map(({ to }) => to[i] as number)));
    const classes = positions
      .map((first) => positions.filter((i) => reach[i] === first))
      .filter((positions) => positions.length > 1);
    const all = classes.reduce((product, { length }) => product * factorial(length), 1);
    const rankings = classes.reduce((product, { length }) => product * length ** length, 1);
    // In a proper subgroup no permutation may sort, so all are tried. The same applies if a ranking
    // would not fit 32 bits.
    this.classes = group.length === all && rankings < 2 ** 31 ? classes : [];
    let weight = 1;
    for (const members of this.classes) {
      const digits = members.map((position, i) => [position, weight * members.length ** i]);
      const pairs = digits.flatMap((b, i) => digits.slice(0, i).flatMap((a) => [...a, ...b]));
      for (const number of pairs) this.pairs.push(number);
      weight *= members.length ** members.length;
    }
  }

  /** Equal for processes that differ only by names, and never negative. */
  signatureOf({ keys }: KeyedBy, id: number): number {
    const width = 2 * this.group.length;
    return keys.data.subarray(id * width, (id + 1) * width).reduce((a, b) => Math.min(a, b)) >>> 1;
  }

  /** The permutations that sort the processes. */
  permutations(ranking: number): readonly number[] {
    const known = this.byRanking.get(ranking);
    if (known !== undefined) return known;
    const ranks: number[] = [];
    let rest = ranking;
    for (const members of this.classes) {
      for (const position of members) {
        ranks[position] = rest % members.length;
        rest = Math.floor(rest / members.length);
      }
    }
    const found = [...this.group.keys()].filter((r) => this.isSorted(ranks, r));
    this.byRanking.set(ranking, found);
    return found;
  }

  private isSorted(ranks: readonly number[], r: number): boolean {
    const moved: number[] = [];
    this.group[r]?.to.forEach((to, from) => {
      moved[to] = ranks[from] as number;
    });
    return this.classes.every((positions) =>
      positions.every(
        (at, i) =>
          i === 0 || (moved[positions[i - 1] as number] as number) <= (moved[at] as number),
      ),
    );
  }
}

function factorial(n: number): number {
  return n <= 1 ? 1 : n * factorial(n - 1);
}
