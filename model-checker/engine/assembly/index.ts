/**
 * The inner loop of the search, in AssemblyScript. It expands a batch of states into the keys of
 * their successors. The host looks the keys up, and only the new states get a record.
 */
import { EMPTY_SET, LOSS, NONE, PIECE } from "../layout.ts";
import { evaluationQueue, forgetSteps, queueState, queueStep } from "./evaluation-queue.ts";
import { threads } from "./host.ts";
import { keyOf, SuccessorKeys } from "./keys.ts";
import { List, RecentKeys } from "./lists.ts";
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

/** The keys that one thread has to look up, and whether each is new. */
@unmanaged
class Owner {
  /** All low 32-bit halves. At the end of a batch, the high halves are moved behind them. */
  keys: List = new List();
  answers: List = new List();
  highs: List = new List();
}

/** A successor whose key is being looked up. */
@unmanaged
class Successor {
  /** How many states of the batch precede its parent, and where the parent's record begins. */
  parent: i32;
  parentAt: i32;
  ordinal: i32;
  generated: i32;
  /** See `Step`. */
  slot: i32;
  removed: i32;
  auxiliary: i32;
  owner: Owner;
  /** The index of its key in the owner's lists. */
  place: i32;
}
const SUCCESSOR_LENGTH = i32(offsetof<Successor>() / 4);

/** Consecutive state records, and their successors. */
@unmanaged
class Batch {
  states: List = new List();
  successors: List = new List();
}

const keys = new SuccessorKeys();
const steps = new Steps();
const owners = new List();
while (owners.length < threads) owners.push(changetype<i32>(new Owner()));

/** Keys that were sent to their owners, and need no second look-up. */
const recent = new RecentKeys(13);

/** Puts the states of `input` and their successors into `batch`, and the keys to the owners. */
export function expand(batch: Batch): void {
  let parent = 0;
  let generated = 0;
  let congested = 0;
  batch.states.length = batch.successors.length = 0;
  batch.states.append(input);
  for (let at = 0; at < input.length; parent++) {
    const state = changetype<State>(input.address(at));
    steps.find(state);
    keys.begin(state);
    congested += i32(steps.isCongested);
    for (let ordinal = 0; ordinal < steps.count; ordinal++) {
      const step = steps.at(ordinal);
      generated++;
      const triggered = step.slot === LOSS ? EMPTY_SET : Move.of(step.slot).triggered;
      if (triggered !== EMPTY_SET) queueStep(triggered, parent, ordinal, generated);
      if (isStutter(state, step) || isPruned(state, step)) continue;
      const key = keys.after(step);
      if (!recent.add(key)) continue;
      const next = changetype<Successor>(batch.successors.extend(SUCCESSOR_LENGTH));
      next.parent = parent;
      next.parentAt = at;
      next.ordinal = ordinal;
      next.generated = generated;
      next.slot = step.slot;
      next.removed = step.removed;
      next.auxiliary = step.auxiliary;
      sendToOwner(next, key);
    }
    at += state.length;
  }
  for (let thread = 0; thread < threads; thread++) {
    const owner = ownerAt(thread);
    owner.keys.append(owner.highs);
    owner.highs.length = 0;
  }
  counts.push(parent);
  counts.push(generated);
  counts.push(steps.mostUnsent);
  counts.push(congested);
}

/** Whether `step` changes nothing, like most deliveries on a duplicating network. */
function isStutter(state: State, step: Step): bool {
  // A loss removes a packet, so any other step has a move.
  if (step.removed !== NONE || step.auxiliary !== state.auxiliary) return false;
  const move = Move.of(step.slot);
  return move.sentCount === 0 && move.to === state.process(move.actor);
}

function sendToOwner(successor: Successor, key: i64): void {
  const owner = ownerAt(ownerOf(i32(key)));
  successor.owner = owner;
  successor.place = owner.keys.length;
  owner.keys.push(i32(key));
  owner.highs.push(i32(key >> 32));
}

/** Clears the caches: the host discarded the last batch, and will expand it again. */
export function forget(): void {
  recent.clear();
  forgetSteps();
}

/** Puts the new successors of `batch` into `output`, and queues them for evaluation. */
export function keep(batch: Batch): void {
  let pieceStart = 0;
  for (let at = 0; at < batch.successors.length; at += SUCCESSOR_LENGTH) {
    const next = changetype<Successor>(batch.successors.address(at));
    if (next.owner.answers.at(next.place) === 0) continue;
    const from = changetype<State>(batch.states.address(next.parentAt));
    const state = from.successorIn(output, next.slot, next.removed, next.auxiliary);
    if (output.length > pieceStart && output.length + state.length > pieceStart + PIECE) {
      pieceStart = output.length;
      ends.push(pieceStart);
    }
    output.length += state.length;
    parents.push(next.parent);
    ordinals.push(next.ordinal);
    queueState(state, from, next.parent, next.ordinal, next.generated);
  }
  if (output.length > 0) ends.push(output.length);
}

/** Puts every successor of the one state of `input` into `output`, each as a piece. */
export function listSteps(): void {
  const state = changetype<State>(input.address(0));
  steps.find(state);
  for (let ordinal = 0; ordinal < steps.count; ordinal++) {
    const step = steps.at(ordinal);
    const next = state.successorIn(output, step.slot, step.removed, step.auxiliary);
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

/** An empty batch for the host. */
export function newBatch(): Batch {
  return new Batch();
}

/** Lets the host add `count` numbers to a list. */
export function extend(list: List, count: i32): usize {
  return list.extend(count);
}
