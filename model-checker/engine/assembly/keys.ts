/** State keys under symmetry reduction: all states of an orbit have the same key. */
import { auxiliaryKeys, lists, packetKeys, pairs, processKeys } from "./columns.ts";
import { groupSize, identity, isExact, processCount } from "./host.ts";
import { List } from "./lists.ts";
import { memo } from "./memo.ts";
import { State } from "./state.ts";

/** The least fingerprint under the permutations that sort the processes, or the exact identity. */
export function keyOf(state: State): i64 {
  if (groupSize === 1 && !isExact) return fingerprintOf(state, 0);
  const ranking = rankingOf(state);
  if (isExact) return identity(changetype<usize>(state), state.length, ranking);
  const permutations = memo.permutations(ranking);
  let least = i64.MAX_VALUE;
  for (let i = permutations + 1, last = permutations + lists.at(permutations); i <= last; i++) {
    least = min(least, fingerprintOf(state, lists.at(i)));
  }
  return least;
}

/** A row of `pairs`: two positions of one symmetry set, and the weight of each. */
@unmanaged
class Pair {
  one: i32;
  oneWeight: i32;
  other: i32;
  otherWeight: i32;
}

/** How the signatures of the processes compare, in one number: see `Orbits`. */
function rankingOf(state: State): i32 {
  let ranking = 0;
  for (let i = 0; i < pairs.length; i += i32(offsetof<Pair>() / 4)) {
    const pair = changetype<Pair>(pairs.address(i));
    const one = memo.signature(state.process(pair.one));
    const other = memo.signature(state.process(pair.other));
    ranking += i32(one > other) * pair.oneWeight + i32(other > one) * pair.otherWeight;
  }
  return ranking;
}

/** The sum of the keys of all components under permutation `r`. */
function fingerprintOf(state: State, r: i32): i64 {
  let sum = keyIn(auxiliaryKeys, state.auxiliary, r);
  for (let i = 0; i < processCount; i++) sum += keyIn(processKeys, state.process(i), r);
  for (let i = 0; i < state.count; i++) sum += keyIn(packetKeys, state.packet(i), r);
  return sum;
}

function keyIn(keys: List, id: i32, r: i32): i64 {
  return load<i64>(keys.address(2 * (id * groupSize + r)));
}
