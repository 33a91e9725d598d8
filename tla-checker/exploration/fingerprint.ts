/**
 * State fingerprints: two 32-bit hash lanes of the state or its VIEW, canonicalised under SYMMETRY.
 * Specifying Systems §14.3.3 and §14.3.4.
 */

import type { TlaState } from "../evaluator/machine.ts";
import type { ConfigName } from "../syntax/config.ts";
import { TlaError } from "../syntax/tree.ts";
import {
  FunctionValue,
  hashHigh,
  hashLow,
  ModelValue,
  OrbitHashes,
  permute,
  SetValue,
  type Value,
} from "../values/index.ts";

/** The 64-bit fingerprint of a state. */
export interface Fingerprint {
  readonly low: number;
  readonly high: number;
}

export type Permutation = ReadonlyMap<ModelValue, ModelValue>;

/**
 * The fingerprint of the view `seen`: the least among its images under the permutations `given`.
 */
export function fingerprinting(
  seen: (state: TlaState) => TlaState,
  given: readonly Permutation[],
): (state: TlaState) => Fingerprint {
  const images = permutationGroup(given).map(imagesUnder);
  if (images.length === 0) return (state) => lanes(seen(state));
  return (state) => {
    let least = lanes(seen(state));
    for (const image of images) {
      const other = lanes(seen(image(state)));
      const isLess = other.low < least.low || (other.low === least.low && other.high < least.high);
      if (isLess) least = other;
    }
    return least;
  };
}

/** As `fingerprinting` without a VIEW, and faster: it builds no image of the state. */
export function orbitFingerprinting(
  given: readonly Permutation[],
): (state: TlaState) => Fingerprint {
  const group = [new Map(), ...permutationGroup(given)];
  const hashes = new OrbitHashes(group);
  const all = new Int32Array(2 * group.length);
  return (state) => {
    for (let i = 0; i < all.length; i++) all[i] = i % 2 === 0 ? FIRST_LOW : FIRST_HIGH;
    for (const value of state) {
      const own = hashes.of(value);
      for (let i = 0; i < all.length; i += 2) {
        all[i] = nextLow(all[i] as number, own[i] as number);
        all[i + 1] = nextHigh(all[i + 1] as number, own[i + 1] as number);
      }
    }
    let [low, high] = [all[0] as number, all[1] as number];
    for (let i = 2; i < all.length; i += 2) {
      const other = all[i] as number;
      if (other > low || (other === low && (all[i + 1] as number) >= high)) continue;
      low = other;
      high = all[i + 1] as number;
    }
    return { low, high };
  };
}

/** The permutations in the value of a SYMMETRY. */
export function permutationsIn(value: Value, named: ConfigName): readonly Permutation[] {
  if (!(value instanceof SetValue)) {
    throw new TlaError(`SYMMETRY ${named.name} should be a set of permutations`, named.at);
  }
  return value.elements().map((element) => {
    if (!(element instanceof FunctionValue)) {
      throw new TlaError(`SYMMETRY ${named.name} should be a set of functions`, named.at);
    }
    const keys = element.domain().elements();
    const permutation = new Map(
      keys.map((key) => [modelValueOf(key, named), modelValueOf(element.apply(key), named)]),
    );
    const images = new Set(permutation.values());
    const missed = [...permutation.keys()].find((key) => !images.has(key));
    if (missed === undefined) return permutation;
    const why = `one of its functions maps nothing to ${missed.name}`;
    throw new TlaError(`SYMMETRY ${named.name} should be a set of permutations: ${why}`, named.at);
  });
}

function modelValueOf(value: Value, { name, at }: ConfigName): ModelValue {
  if (value instanceof ModelValue) return value;
  throw new TlaError(`SYMMETRY ${name} should permute model values`, at);
}

/** The group that the permutations generate, without the identity. */
function permutationGroup(given: readonly Permutation[]): readonly Permutation[] {
  const moved = (p: Permutation): Permutation =>
    new Map([...p].filter(([from, to]) => from !== to));
  const keyOf = (p: Permutation): string =>
    [...p]
      .map(([from, to]) => `${from.name}>${to.name}`)
      .sort()
      .join();
  const generators: Permutation[] = [];
  const group = new Map<string, Permutation>([["", new Map()]]);
  for (const generator of given.map(moved)) {
    // `Permutations(S)` lists the whole group: to multiply all by all would take |S|!^2 steps.
    if (group.has(keyOf(generator))) continue;
    generators.push(generator);
    // The map grows during the iteration.
    for (const p of group.values()) {
      for (const product of generators.map((q) => moved(after(p, q)))) {
        if (!group.has(keyOf(product))) group.set(keyOf(product), product);
      }
    }
  }
  return [...group.values()].slice(1);
}

/** Applies a permutation to states, reusing the images of values shared with the previous state. */
function imagesUnder(permutation: Permutation): (state: TlaState) => TlaState {
  const last: Value[] = [];
  const image: Value[] = [];
  return (state) => {
    for (let i = 0; i < state.length; i++) {
      const value = state[i] as Value;
      if (value === last[i]) continue;
      image[i] = permute(value, permutation);
      last[i] = value;
    }
    return image;
  };
}

/** `p`, then `q`. */
function after(p: Permutation, q: Permutation): Permutation {
  const names = new Set([...p.keys(), ...q.keys()]);
  return new Map(
    [...names].map((name) => {
      const first = p.get(name) ?? name;
      return [name, q.get(first) ?? first];
    }),
  );
}

const FIRST_LOW = 0x2545f491;
const FIRST_HIGH = 0x9e3779b9 | 0;

/** Both lanes of a state's hash: its values' hashes, each multiplied by its place. */
function lanes(state: TlaState): Fingerprint {
  let low = FIRST_LOW;
  let high = FIRST_HIGH;
  for (let i = 0; i < state.length; i++) {
    low = nextLow(low, hashLow(state[i] as Value));
    high = nextHigh(high, hashHigh(state[i] as Value));
  }
  return { low, high };
}

function nextLow(before: number, lane: number): number {
  const low = Math.imul(before ^ lane, 0x85ebca6b);
  return low ^ (low >>> 13);
}

function nextHigh(before: number, lane: number): number {
  const high = Math.imul(before ^ lane, 0xc2b2ae35 | 0);
  return high ^ (high >>> 16);
}
