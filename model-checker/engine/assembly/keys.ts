/** The key of a state: equal for states that differ only by names. */
import { lists, packetKeys, pairs, processKeys, surroundingsKeys } from "./columns.ts";
import { facts } from "./facts.ts";
import { identity, isExact, processCount, renamings } from "./host.ts";
import { List } from "./lists.ts";
import { State } from "./state.ts";

/** The least fingerprint under the exchanges that sort the processes, or the exact identity. */
export function keyOf(state: State): i64 {
  if (renamings === 1 && !isExact) return fingerprintOf(state, 0);
  const ranking = rankingOf(state);
  if (isExact) return identity(changetype<usize>(state), state.length, ranking);
  const exchanges = facts.exchanges(ranking);
  let least = i64.MAX_VALUE;
  for (let i = exchanges + 1, last = exchanges + lists.at(exchanges); i <= last; i++) {
    least = min(least, fingerprintOf(state, lists.at(i)));
  }
  return least;
}

/** A row of `pairs`: two positions that may change places, and the weight of each. */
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
    const one = facts.signature(state.process(pair.one));
    const other = facts.signature(state.process(pair.other));
    ranking += i32(one > other) * pair.oneWeight + i32(other > one) * pair.otherWeight;
  }
  return ranking;
}

/** The sum of the keys of all parts under exchange `r`. */
function fingerprintOf(state: State, r: i32): i64 {
  let sum = keyIn(surroundingsKeys, state.surroundings, r);
  for (let i = 0; i < processCount; i++) sum += keyIn(processKeys, state.process(i), r);
  for (let i = 0; i < state.count; i++) sum += keyIn(packetKeys, state.packet(i), r);
  return sum;
}

function keyIn(keys: List, id: i32, r: i32): i64 {
  return load<i64>(keys.address(2 * (id * renamings + r)));
}
