/**
 * The inner loop of the search, in AssemblyScript. It expands a batch of states into successors and
 * their keys. The host looks the keys up, and gets back the states that are new.
 */
import { EMPTY_SET, LOSS, NONE, PIECE } from "../layout.ts";
import { evaluationQueue, forgetSteps, queueState, queueStep } from "./evaluation-queue.ts";
import { threads } from "./host.ts";
import { keyOf } from "./keys.ts";
import { allocate, hashOf, List } from "./lists.ts";
import { Move } from "./memo.ts";
import { isPruned } from "./partial-order-reduction.ts";
import { State } from "./state.ts";
import { Step, Steps } from "./steps.ts";

export { evaluationQueue };

/** Consecutive state records: from the host, and for the host. */
export const input = new List();
export const output = new List();
/** Where the pieces of `output` end. */
export const ends = new List();
/**
 * By state of `output`: its parent, the step of that parent, and the packet that the step removed.
 */
export const parents = new List();
export const ordinals = new List();
export const removals = new List();
/** The counters of `expand`: see `Findings`. */
export const counts = new List();

/** The keys that one thread has to look up, as two 32-bit halves, and whether each is new. */
@unmanaged
class Owner {
  lows: List = new List();
  highs: List = new List();
  answers: List = new List();
}

/** A successor whose key is being looked up. Its record follows in memory. */
@unmanaged
class Successor {
  parent: i32;
  ordinal: i32;
  generated: i32;
  owner: Owner;
  /** The index of its key in the owner's lists. */
  place: i32;

  @inline get state(): State {
    return changetype<State>(changetype<usize>(this) + offsetof<Successor>());
  }
}
const LABEL = i32(offsetof<Successor>() / 4);

const steps = new Steps();
const owners = new List();
while (owners.length < threads) owners.push(changetype<i32>(new Owner()));

/** A cache of 2^RECENT_BITS keys that were sent to their owners, and need no second look-up. */
const RECENT_BITS = 13;
const recent = allocate(8 << RECENT_BITS);

/** Puts the successors of all states of `input` into `batch`, and their keys to the owners. */
export function expand(batch: List): void {
  let parent = 0;
  let generated = 0;
  let congested = 0;
  batch.length = 0;
  for (let at = 0; at < input.length; parent++) {
    const state = changetype<State>(input.address(at));
    steps.find(state);
    congested += i32(steps.isCongested);
    for (let ordinal = 0; ordinal < steps.count; ordinal++) {
      const step = steps.at(ordinal);
      generated++;
      const triggered = step.slot === LOSS ? EMPTY_SET : Move.of(step.slot).triggered;
      if (triggered !== EMPTY_SET) queueStep(triggered, parent, ordinal, generated);
      if (isPruned(state, step)) continue;
      const next = changetype<Successor>(batch.reserve(LABEL + roomFor(state, step)));
      next.parent = parent;
      next.ordinal = ordinal;
      next.generated = generated;
      next.state.follow(state, step.slot, step.removed, step.auxiliary);
      if (sendToOwner(next)) batch.length += LABEL + next.state.length;
    }
    at += state.length;
  }
  counts.push(parent);
  counts.push(generated);
  counts.push(steps.mostUnsent);
  counts.push(congested);
}

/** An upper bound on the length of the successor's record. */
function roomFor(state: State, step: Step): i32 {
  return state.length + (step.slot === LOSS ? 0 : Move.of(step.slot).sentCount);
}

/** Sends the key of `successor` to its owner. False if the cache already has it. */
function sendToOwner(successor: Successor): bool {
  const key = keyOf(successor.state);
  const cached = recent + 8 * usize(hashOf(key, RECENT_BITS));
  if (load<i64>(cached) === key) return false;
  store<i64>(cached, key);
  const owner = ownerAt(ownerOf(i32(key)));
  successor.owner = owner;
  successor.place = owner.lows.length;
  owner.lows.push(i32(key));
  owner.highs.push(i32(key >> 32));
  return true;
}

/** Clears the caches: the host discarded the last batch, and will expand it again. */
export function forget(): void {
  memory.fill(recent, 0, 8 << RECENT_BITS);
  forgetSteps();
}

/** Puts the new successors of `batch` into `output`, and queues them for evaluation. */
export function keep(batch: List): void {
  let pieceStart = 0;
  for (let at = 0; at < batch.length; ) {
    const successor = changetype<Successor>(batch.address(at));
    const state = successor.state;
    const length = state.length;
    at += LABEL + length;
    if (successor.owner.answers.at(successor.place) === 0) continue;
    if (output.length > pieceStart && output.length + length > pieceStart + PIECE) {
      pieceStart = output.length;
      ends.push(pieceStart);
    }
    memory.copy(output.extend(length), changetype<usize>(state), 4 * length);
    parents.push(successor.parent);
    ordinals.push(successor.ordinal);
    queueState(state, successor.parent, successor.ordinal, successor.generated);
  }
  if (output.length > 0) ends.push(output.length);
}

/** Puts every successor of the one state of `input` into `output`, each as a piece. */
export function listSteps(): void {
  const state = changetype<State>(input.address(0));
  steps.find(state);
  for (let ordinal = 0; ordinal < steps.count; ordinal++) {
    const step = steps.at(ordinal);
    const next = changetype<State>(output.reserve(roomFor(state, step)));
    next.follow(state, step.slot, step.removed, step.auxiliary);
    output.length += next.length;
    ends.push(output.length);
    removals.push(step.removed === NONE ? NONE : state.packet(step.removed));
  }
}

/** The key of the one state of `input`. */
export function identify(): i64 {
  return keyOf(changetype<State>(input.address(0)));
}

/** The thread that owns the key with these low 32 bits. */
export function ownerOf(low: i32): i32 {
  return i32((u64(u32(low)) * u64(threads)) >> 32);
}

/** The lists of a thread. */
export function ownerAt(thread: i32): Owner {
  return changetype<Owner>(owners.at(thread));
}

/** An empty list for the host. */
export function newList(): List {
  return new List();
}

/** Lets the host add `count` numbers to a list. */
export function extend(list: List, count: i32): usize {
  return list.extend(count);
}
