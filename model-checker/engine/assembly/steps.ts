/** Which steps a state has within the bounds, and which of them a search may skip. */
import { LOSS, NO_CHANGE, NONE } from "../layout.ts";
import { lists, ranks, receivers, sent, signatures } from "./columns.ts";
import { facts, Move } from "./facts.ts";
import { capacity, isFifo, isKept, isSet, losesAbove, mayRepeat, processCount } from "./host.ts";
import { List } from "./lists.ts";
import { State } from "./state.ts";

/** One step of a state. */
@unmanaged
export class Step {
  /** The move, or `LOSS`. */
  slot: i32;
  /** Places among the packets, or `NONE`: of the one that arrives, and of the one that leaves. */
  arrives: i32;
  removed: i32;
  /** What the step changes around the processes, and what comes of that. */
  change: i32;
  surroundings: i32;
}
const STEP_LENGTH = i32(offsetof<Step>() / 4);

/** The steps of one state at a time, in a fixed order. */
@unmanaged
export class Steps {
  count: i32 = 0;
  /** The most messages of any step so far that found no room in the network, or `NONE`. */
  mostUnsent: i32 = NONE;
  /** Whether a step of this state found none. */
  isCongested: bool = false;
  private all: List = new List();
  /** A bit for each packet of the state. */
  private bits: i32 = 0;

  @inline at(ordinal: i32): Step {
    return changetype<Step>(this.all.address(ordinal * STEP_LENGTH));
  }

  /** Finds the steps of `state`. */
  find(state: State): void {
    this.count = this.all.length = this.bits = 0;
    this.isCongested = false;
    for (let i = 0; i < state.count; i++) this.bits |= 1 << state.packet(i);
    for (let i = 0; i < state.count; i++) this.ofPacket(state, i);
    for (let i = 0; i < processCount; i++) this.ofProcess(state, i);
  }

  @inline private ofPacket(state: State, place: i32): void {
    const packet = state.packet(place);
    const receiver = receivers.at(packet);
    if (receiver === NONE || (isFifo && ranks.at(packet) !== 0)) return;
    if (!isSet && !isFifo && state.isCopy(place)) return;
    const slot = facts.onPacket(state.process(receiver), packet);
    if (slot >= 0) {
      this.offer(state, slot, place, isKept ? NONE : place, Move.of(slot).change);
      if (mayRepeat) this.offer(state, slot, place, NONE, Move.of(slot).changeAgain);
    }
    if (state.count > losesAbove) this.offer(state, LOSS, place, place, NO_CHANGE);
  }

  @inline private ofProcess(state: State, position: i32): void {
    const own = facts.own(state.process(position));
    for (let i = own + 1, last = own + lists.at(own); i <= last; i++) {
      const slot = lists.at(i);
      const move = Move.of(slot);
      if (move.quotes !== 0 && !canQuote(state, move)) continue;
      this.offer(state, slot, NONE, NONE, move.change);
    }
  }

  /** Adds a step, unless the bounds exclude it. */
  @inline private offer(state: State, slot: i32, arrives: i32, removed: i32, change: i32): void {
    const surroundings = facts.after(state.surroundings, change);
    if (surroundings < 0) return;
    // What nobody will react to needs room, too, until it is dropped.
    const sentCount = slot === LOSS ? 0 : Move.of(slot).sentCount;
    const excess = state.count - i32(removed !== NONE) + sentCount - capacity;
    if (excess > 0 && (slot === LOSS || excess > this.resent(state, Move.of(slot), removed))) {
      this.mostUnsent = max(this.mostUnsent, sentCount);
      this.isCongested = true;
      return;
    }
    const step = changetype<Step>(this.all.extend(STEP_LENGTH));
    step.slot = slot;
    step.arrives = arrives;
    step.removed = removed;
    step.change = change;
    step.surroundings = surroundings;
    this.count++;
  }

  /** How many packets of `move` need no room, because they are in flight and stay there. */
  @inline private resent(state: State, move: Move, removed: i32): i32 {
    if (!isSet || (move.sentBits & this.bits) === 0) return 0;
    let count = 0;
    for (let i = 0; i < move.sentCount; i++) {
      const place = state.placeOf(sent.at(move.sentFrom + i));
      count += i32(place !== NONE) & i32(place !== removed);
    }
    return count;
  }
}

/** Whether all that a lie quotes was sent. */
function canQuote(state: State, lie: Move): bool {
  const quotes = facts.quotes(lie.quotes);
  for (let q = quotes + 1; q <= quotes + lists.at(quotes); q++) {
    let i = 0;
    while (i < state.count && signatures.at(state.packet(i)) !== lists.at(q)) i++;
    if (i === state.count) return false;
  }
  return true;
}

/**
 * Whether the same state is found in another order. The last move led here from a state in which
 * this one was possible, too, and they do not disturb each other. So there this one comes first,
 * and the last one after it. Of all last moves into a state, the greatest is never left out.
 */
export function isCovered(state: State, step: Step): bool {
  if (isFifo || state.last < 0 || step.slot === LOSS) return false;
  const last = Move.of(state.last);
  const move = Move.of(step.slot);
  if (move.order >= last.order || move.mover === last.mover || move.quotes !== 0) return false;
  if (step.change !== NO_CHANGE && (last.change | last.changeAgain) !== NO_CHANGE) return false;
  if ((move.sentBits & (last.sentBits | last.arrivesBit)) !== 0) return false;
  if (step.arrives >= state.count - state.added) return false;
  if ((move.arrivesBit & last.sentBits) !== 0) return false;
  // There must be room for both in the other order, whatever is dropped in between.
  const isLastGone = last.arrives !== NONE && !isKept && !mayRepeat;
  const first = state.countBefore - i32(step.removed !== NONE) + move.sentCount;
  const second = first - i32(isLastGone) + last.sentCount;
  return max(first, second) <= capacity;
}
