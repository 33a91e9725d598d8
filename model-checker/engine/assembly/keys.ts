/** State keys under symmetry reduction: all states of an orbit have the same key. */
import { LOSS, NONE } from "../layout.ts";
import { auxiliaryKeys, lists, packetKeys, pairs, processKeys, sent } from "./columns.ts";
import { groupSize, identity, isDropping, isExact, isFifo, isSet, processCount } from "./host.ts";
import { allocate, List } from "./lists.ts";
import { Move, memo } from "./memo.ts";
import { State } from "./state.ts";
import { Step } from "./steps.ts";

/** Signatures by position: for `keyOf`, and of the parent in `SuccessorKeys`. */
const ofState = allocate(4 * processCount);
const ofParent = allocate(4 * processCount);

/** The least fingerprint under the permutations that sort the processes, or the exact identity. */
export function keyOf(state: State): i64 {
  if (groupSize === 1 && !isExact) return fingerprintOf(state, 0);
  readSignatures(state, ofState);
  const ranking = rankingOf(ofState);
  if (isExact) return identity(changetype<usize>(state), state.length, ranking);
  const permutations = memo.permutations(ranking);
  let least = i64.MAX_VALUE;
  for (let i = permutations + 1, last = permutations + lists.at(permutations); i <= last; i++) {
    least = min(least, fingerprintOf(state, lists.at(i)));
  }
  return least;
}

/** An identity is no sum, and the other two change packets that the move does not name. */
const isIncremental = !isExact && !isFifo && !isDropping;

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
  /** The permutations that sort the processes of the parent, as an offset into `lists`. */
  private permutations: i32 = 0;
  private scratch: List = new List();

  @inline begin(parent: State): void {
    this.parent = parent;
    this.serial++;
    if (groupSize === 1 || !isIncremental) return;
    readSignatures(parent, ofParent);
    this.permutations = memo.permutations(rankingOf(ofParent));
  }

  /** `keyOf` the successor under `step`. */
  @inline after(step: Step): i64 {
    if (!isIncremental) {
      return keyOf(this.parent.successorIn(this.scratch, step.slot, step.removed, step.auxiliary));
    }
    return groupSize === 1 ? this.fingerprintAfter(step, 0) : this.leastAfter(step);
  }

  @inline private leastAfter(step: Step): i64 {
    const permutations = step.slot === LOSS ? this.permutations : this.sorting(Move.of(step.slot));
    let least = i64.MAX_VALUE;
    for (let i = permutations + 1, last = permutations + lists.at(permutations); i <= last; i++) {
      least = min(least, this.fingerprintAfter(step, lists.at(i)));
    }
    return least;
  }

  /** The permutations that sort the processes after `move`. */
  @inline private sorting(move: Move): i32 {
    if (move.to === this.parent.process(move.actor)) return this.permutations;
    const own = at(ofParent, move.actor);
    const before = load<i32>(own);
    store<i32>(own, memo.signature(move.to));
    const ranking = rankingOf(ofParent);
    store<i32>(own, before);
    return memo.permutations(ranking);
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

function readSignatures(state: State, signatures: usize): void {
  for (let i = 0; i < processCount; i++)
    store<i32>(at(signatures, i), memo.signature(state.process(i)));
}

function at(signatures: usize, position: i32): usize {
  return signatures + 4 * usize(position);
}

/** How the signatures of the processes compare, in one number: see `Orbits`. */
function rankingOf(signatures: usize): i32 {
  let ranking = 0;
  const end = pairs.start + 4 * usize(pairs.length);
  for (let row = pairs.start; row < end; row += offsetof<Pair>()) {
    const pair = changetype<Pair>(row);
    const one = load<i32>(at(signatures, pair.one));
    const other = load<i32>(at(signatures, pair.other));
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
