/** State keys under symmetry reduction: all states of an orbit have the same key. */
import { LOSS, NONE } from "../layout.ts";
import { auxiliaryKeys, lists, packetKeys, pairs, processKeys, sent } from "./columns.ts";
import { groupSize, identity, isDropping, isExact, isFifo, isSet, processCount } from "./host.ts";
import { allocate, List } from "./lists.ts";
import { Move, memo } from "./memo.ts";
import { State } from "./state.ts";
import { Step } from "./steps.ts";

/** The least fingerprint under the permutations that sort the processes, or the exact identity. */
export function keyOf(state: State): i64 {
  if (groupSize === 1 && !isExact) return fingerprintOf(state, 0);
  const ranking = rankingOf(state, NONE, NONE);
  if (isExact) return identity(changetype<usize>(state), state.length, ranking);
  const permutations = memo.permutations(ranking);
  let least = i64.MAX_VALUE;
  for (let i = permutations + 1, last = permutations + lists.at(permutations); i <= last; i++) {
    least = min(least, fingerprintOf(state, lists.at(i)));
  }
  return least;
}

/** The fingerprint of a parent under one permutation. */
@unmanaged
class Sum {
  /** The `serial` of that parent. */
  serial: i64;
  value: i64;
}

/**
 * The keys of the successors of one state at a time. A fingerprint is a sum, so that of a successor
 * follows from the parent's, and the successor needs no record.
 */
@unmanaged
export class SuccessorKeys {
  private parent: State = changetype<State>(0);
  /** Counts the parents. */
  private serial: i64 = 0;
  /** By permutation; computed on demand. */
  private sums: usize = allocate(offsetof<Sum>() * groupSize);
  private scratch: List = new List();

  @inline begin(parent: State): void {
    this.parent = parent;
    this.serial++;
  }

  /** `keyOf` the successor under `step`. */
  @inline after(step: Step): i64 {
    // An identity is no sum, and the other two change packets that the move does not name.
    if (isExact || isFifo || isDropping)
      return keyOf(this.parent.successorIn(this.scratch, step.slot, step.removed, step.auxiliary));
    return groupSize === 1 ? this.fingerprintAfter(step, 0) : this.leastAfter(step);
  }

  private leastAfter(step: Step): i64 {
    const actor = step.slot === LOSS ? NONE : Move.of(step.slot).actor;
    const to = step.slot === LOSS ? NONE : Move.of(step.slot).to;
    const permutations = memo.permutations(rankingOf(this.parent, actor, to));
    let least = i64.MAX_VALUE;
    for (let i = permutations + 1, last = permutations + lists.at(permutations); i <= last; i++) {
      least = min(least, this.fingerprintAfter(step, lists.at(i)));
    }
    return least;
  }

  /** Mirrors `State.follow`. */
  @inline private fingerprintAfter(step: Step, r: i32): i64 {
    const parent = this.parent;
    const before = changetype<Sum>(this.sums + offsetof<Sum>() * usize(r));
    if (before.serial !== this.serial) {
      before.serial = this.serial;
      before.value = fingerprintOf(parent, r);
    }
    let sum = before.value;
    if (step.auxiliary !== parent.auxiliary) {
      sum += keyIn(auxiliaryKeys, step.auxiliary, r) - keyIn(auxiliaryKeys, parent.auxiliary, r);
    }
    if (step.removed !== NONE) sum -= keyIn(packetKeys, parent.packet(step.removed), r);
    if (step.slot === LOSS) return sum;
    const move = Move.of(step.slot);
    sum += keyIn(processKeys, move.to, r) - keyIn(processKeys, parent.process(move.actor), r);
    for (let i = 0; i < move.sentCount; i++) {
      const packet = sent.at(move.sentFrom + i);
      const place = isSet ? parent.placeOf(packet) : NONE;
      if (place === NONE || place === step.removed) sum += keyIn(packetKeys, packet, r);
    }
    return sum;
  }
}

/** A row of `pairs`: two positions of one symmetry set, and the weight of each. */
@unmanaged
class Pair {
  one: i32;
  oneWeight: i32;
  other: i32;
  otherWeight: i32;
}

/**
 * How the signatures of the processes compare, in one number: see `Orbits`. The process at position
 * `actor`, unless that is `NONE`, counts as being in the local state `to`.
 */
function rankingOf(state: State, actor: i32, to: i32): i32 {
  let ranking = 0;
  for (let i = 0; i < pairs.length; i += i32(offsetof<Pair>() / 4)) {
    const pair = changetype<Pair>(pairs.address(i));
    const one = memo.signature(select(to, state.process(pair.one), pair.one === actor));
    const other = memo.signature(select(to, state.process(pair.other), pair.other === actor));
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
