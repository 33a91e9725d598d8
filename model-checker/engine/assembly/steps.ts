/** The steps that are enabled in a state, within the bounds. */
import { LOSS, NO_CHANGE, NONE } from "../layout.ts";
import { lists, ranks, receivers, sent, signatures } from "./columns.ts";
import {
  capacity,
  isDuplicating,
  isFifo,
  isSet,
  losesAbove,
  mayRepeat,
  processCount,
} from "./host.ts";
import { List } from "./lists.ts";
import { Move, memo } from "./memo.ts";
import { State } from "./state.ts";

/** One step of a state. */
@unmanaged
export class Step {
  /** The move, or `LOSS`. */
  slot: i32;
  /** Packet indexes, or `NONE`: of the one that is delivered, and of the one that is consumed. */
  arrives: i32;
  removed: i32;
  /** The step's change of the auxiliary state, and the resulting auxiliary state. */
  change: i32;
  auxiliary: i32;
}
const STEP_LENGTH = i32(offsetof<Step>() / 4);

/** The steps of one state at a time, in a fixed order. */
@unmanaged
export class Steps {
  count: i32 = 0;
  /** The most messages that a step was disabled for, because the network was full; or `NONE`. */
  mostUnsent: i32 = NONE;
  /** Whether a step of this state was disabled in that way. */
  isCongested: bool = false;
  private all: List = new List();
  /** A Bloom filter of the state's packets. */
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
    const slot = memo.onPacket(state.process(receiver), packet);
    if (slot >= 0) {
      this.offer(state, slot, place, isDuplicating ? NONE : place, Move.of(slot).change);
      if (mayRepeat) this.offer(state, slot, place, NONE, Move.of(slot).changeAgain);
    }
    if (state.count > losesAbove) this.offer(state, LOSS, place, place, NO_CHANGE);
  }

  @inline private ofProcess(state: State, position: i32): void {
    const own = memo.own(state.process(position));
    for (let i = own + 1, last = own + lists.at(own); i <= last; i++) {
      const slot = lists.at(i);
      const move = Move.of(slot);
      if (move.quotes !== 0 && !canQuote(state, move)) continue;
      this.offer(state, slot, NONE, NONE, move.change);
    }
  }

  /** Adds a step, unless the bounds exclude it. */
  @inline private offer(state: State, slot: i32, arrives: i32, removed: i32, change: i32): void {
    const auxiliary = memo.after(state.auxiliary, change);
    if (auxiliary < 0) return;
    // A dead message needs room, too, until it is dropped.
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
    step.auxiliary = auxiliary;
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

/** Whether every message that a Byzantine message quotes was sent. */
function canQuote(state: State, forgery: Move): bool {
  const quotes = memo.quotes(forgery.quotes);
  for (let q = quotes + 1; q <= quotes + lists.at(quotes); q++) {
    let i = 0;
    while (i < state.count && signatures.at(state.packet(i)) !== lists.at(q)) i++;
    if (i === state.count) return false;
  }
  return true;
}
