/** The operations of one partition, indexed by time for the search. */
import { hashData, interchangeable } from "./data.ts";
import { type History, type Model, type Operation, unknown } from "./model.ts";

/**
 * Operations by number: completed ones in response order, then pending ones in invocation order. A
 * moment is a position in the sequence of all invocations and responses.
 */
export interface Timeline<Input, Output> {
  readonly operations: History<Input, Output>;
  /** The number of completed operations. */
  readonly completed: number;
  /** The moment of each invocation. */
  readonly invokedAt: Int32Array;
  /** The moment of each response. */
  readonly respondedAt: Int32Array;
  /** The numbers of the completed operations, in invocation order. */
  readonly byInvocation: Int32Array;
  /**
   * A mask bit for each operation. Overlapping operations have different bits, so the linearized
   * operations beyond a level fit in a few words.
   */
  readonly bit: Int32Array;
  /** The words of a mask: first for completed operations, then for pending ones. */
  readonly words: { readonly completed: number; readonly pending: number };
  /** Which operations never change a state. */
  readonly isReadOnly: Uint8Array;
  /** For each level, the last included: the next read-only operation to respond. */
  readonly nextRead: Int32Array;
  /**
   * For a pending operation: the previous pending one with the same input, or -1. The earlier can
   * always replace the later, so by symmetry the later is tried only after it.
   */
  readonly previousEqual: Int32Array;
}

function isReadOnlyIn<State, Input, Output>(
  { isReadOnly }: Model<State, Input, Output>,
  { input, response }: Operation<Input, Output>,
): boolean {
  return isReadOnly?.(input, response === null ? unknown : response.output) ?? false;
}

/** Completed operations in response order, and the pending ones that may change the state. */
function ordered<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): readonly [completed: Operation<Input, Output>[], pending: Operation<Input, Output>[]] {
  const completed = history.filter(({ response }) => response !== null);
  completed.sort((a, b) => (a.response?.at ?? 0) - (b.response?.at ?? 0));
  const pending = history.filter((it) => it.response === null && !isReadOnlyIn(model, it));
  pending.sort((a, b) => a.invoked - b.invoked);
  return [completed, pending];
}

export function timelineOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Timeline<Input, Output> {
  const [completed, pending] = ordered(model, history);
  const operations = [...completed, ...pending];
  const byInvocation = Int32Array.from(completed.keys());
  const invoked = Float64Array.from(operations, (operation) => operation.invoked);
  byInvocation.sort((a, b) => (invoked[a] as number) - (invoked[b] as number));
  const isReadOnly = Uint8Array.from(operations, (it) => (isReadOnlyIn(model, it) ? 1 : 0));
  const all = Int32Array.from(operations.keys());
  all.sort((a, b) => (invoked[a] as number) - (invoked[b] as number));
  return {
    operations,
    completed: completed.length,
    byInvocation,
    ...moments(operations, completed.length, all),
    isReadOnly,
    nextRead: nextReads(isReadOnly, completed.length),
    previousEqual: previousEqualOf(operations, completed.length),
  };
}

function nextReads(isReadOnly: Uint8Array, completed: number): Int32Array {
  const next = new Int32Array(completed + 1).fill(completed);
  for (let at = completed - 1; at >= 0; at--) {
    next[at] = isReadOnly[at] === 1 ? at : (next[at + 1] as number);
  }
  return next;
}

/** Sweeps through time. Intervals are closed, so at equal times invocations precede responses. */
function moments<Input, Output>(
  operations: History<Input, Output>,
  completed: number,
  byInvocation: Int32Array,
): Pick<Timeline<Input, Output>, "invokedAt" | "respondedAt" | "bit" | "words"> {
  const invokedAt = new Int32Array(operations.length);
  const respondedAt = new Int32Array(completed);
  const bit = new Int32Array(operations.length);
  const free: number[] = [];
  let bits = 0;
  const pending = operations.length - completed;
  let moment = 0;
  let responses = 0;
  const respondUntil = (time: number): void => {
    for (; responses < completed; responses++) {
      const at = operations[responses]?.response?.at ?? 0;
      if (at >= time) return;
      respondedAt[responses] = moment++;
      free.push(bit[responses] as number);
    }
  };
  for (const number of byInvocation) {
    respondUntil((operations[number] as Operation<Input, Output>).invoked);
    invokedAt[number] = moment++;
    if (number < completed) bit[number] = free.pop() ?? bits++;
  }
  respondUntil(Infinity);
  const words = { completed: Math.ceil(bits / 32), pending: Math.ceil(pending / 32) };
  for (let i = 0; i < pending; i++) bit[completed + i] = 32 * words.completed + i;
  return { invokedAt, respondedAt, bit, words };
}

function previousEqualOf<Input, Output>(
  operations: History<Input, Output>,
  completed: number,
): Int32Array {
  const previousEqual = new Int32Array(operations.length).fill(-1);
  const latest = new Map<number, number[]>();
  for (let number = completed; number < operations.length; number++) {
    const { input } = operations[number] as Operation<Input, Output>;
    const hash = hashData(input);
    const bucket = latest.get(hash) ?? [];
    const at = bucket.findIndex((other) => interchangeable(operations[other]?.input, input));
    if (at === -1) bucket.push(number);
    else {
      previousEqual[number] = bucket[at] as number;
      bucket[at] = number;
    }
    latest.set(hash, bucket);
  }
  return previousEqual;
}
