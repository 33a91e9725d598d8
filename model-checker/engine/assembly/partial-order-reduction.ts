/**
 * Partial-order reduction: of two interleavings of independent steps, only one is explored. Like
 * sleep sets, it prunes transitions and keeps every state. `../README.md` has the argument.
 */
import { LOSS, NO_CHANGE, NONE } from "../layout.ts";
import { capacity, isDuplicating, isFifo, mayRepeat } from "./host.ts";
import { Move } from "./memo.ts";
import { State } from "./state.ts";
import { Step } from "./steps.ts";

/**
 * Whether `step` was enabled in the parent of `state`, commutes with the move that led here, and
 * precedes that move in the static order. The opposite interleaving then reaches the same state.
 */
export function isPruned(state: State, step: Step): bool {
  if (isFifo || state.last < 0 || step.slot === LOSS) return false;
  const last = Move.of(state.last);
  const move = Move.of(step.slot);
  if (move.order >= last.order || move.actor === last.actor || move.quotes !== 0) return false;
  if (step.change !== NO_CHANGE && (last.change | last.changeAgain) !== NO_CHANGE) return false;
  if ((move.sentBits & (last.sentBits | last.arrivesBit)) !== 0) return false;
  if (step.arrives >= state.count - state.added) return false;
  if ((move.arrivesBit & last.sentBits) !== 0) return false;
  // There must be room for both in the other order, whatever is dropped in between.
  const isLastGone = last.arrives !== NONE && !isDuplicating && !mayRepeat;
  const first = state.countBefore - i32(step.removed !== NONE) + move.sentCount;
  const second = first - i32(isLastGone) + last.sentCount;
  return max(first, second) <= capacity;
}
