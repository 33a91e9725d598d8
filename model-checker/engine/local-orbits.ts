/** The symmetry orbits of local states. The first state met of each orbit represents it. */
import type { Permutation } from "../protocol/symmetry.ts";
import { encode } from "../search/canonical.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** A local state as the image of `representative` under permutation `r`. */
export interface OrbitMember {
  readonly representative: number;
  readonly r: number;
  readonly inverse: number;
}

/** Finds the representative of a local state. */
export class LocalOrbits {
  private readonly transitions: LocalTransitions;
  private readonly group: readonly Permutation[];
  private readonly members: OrbitMember[] = [];
  /** By the least text of an orbit: its representative, and the permutation to that text. */
  private readonly byText = new Map<string, readonly [representative: number, r: number]>();
  private readonly normalising = new Map<string, readonly number[]>();

  constructor(transitions: LocalTransitions, group: readonly Permutation[]) {
    this.transitions = transitions;
    this.group = group;
  }

  of(process: number): OrbitMember {
    const known = this.members[process];
    if (known !== undefined) return known;
    const { processes } = this.transitions;
    const [representative, r] = this.find(process);
    this.members[process] = { representative, r, inverse: processes.inverse(r) };
    return this.members[process];
  }

  private find(process: number): readonly [representative: number, r: number] {
    const { processes, rename } = this.transitions;
    const origin = processes.originOf(process);
    if (origin !== undefined) {
      const { representative, r } = this.of(origin[0]);
      return [representative, processes.product(r, origin[1])];
    }
    const value = processes.valueOf(process);
    let [least, permutation]: [string | null, number] = [null, 0];
    for (const r of this.toLeastName(value.name)) {
      const text = encode(r === 0 ? value : rename(value, (this.group[r] as Permutation).names));
      if (least === null || text < least) [least, permutation] = [text, r];
    }
    const first = this.byText.get(least as string);
    if (first !== undefined) {
      return [first[0], processes.product(first[1], processes.inverse(permutation))];
    }
    this.byText.set(least as string, [process, permutation]);
    return [process, 0];
  }

  /** The permutations that map `name` to the least name of its symmetry set. */
  private toLeastName(name: string): readonly number[] {
    const known = this.normalising.get(name);
    if (known !== undefined) return known;
    const images = this.group.map(({ names }) => names.get(name) ?? name);
    const least = images.toSorted()[0];
    const found = [...images.keys()].filter((r) => images[r] === least);
    this.normalising.set(name, found);
    return found;
  }
}
