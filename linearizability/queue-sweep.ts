/**
 * Decides a queue's history without a search, if its values are distinct. Such a history is wrong
 * only if an item is dequeued before its enqueue, or twice, or ahead of an item that was certainly
 * enqueued earlier, or if a dequeue finds nothing while some item is certainly there (Henzinger,
 * Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", 2013).
 *
 * The sweep runs a queue through the responses, and keeps it as short as it can: it enqueues as
 * late, and dequeues as early, as possible. The result is a linearization. If an operation cannot
 * have taken effect by its response, the history has one of those four faults.
 */
import type { Data } from "./data.ts";
import { type Operation, unknown } from "./model.ts";
import type { QueueInput } from "./models.ts";
import { type PersistentQueue, persistentQueue } from "./persistent-queue.ts";
import { EMPTY, type QueueHistory, UNANSWERED } from "./queue-items.ts";
import type { Decider } from "./search.ts";
import type { Timeline } from "./timeline.ts";

type QueueOperation = Operation<QueueInput, Data>;

const NONE = -1;

/** A resumable sweep. Operations go by their numbers in the timeline. */
export class QueueSweep implements Decider<PersistentQueue, QueueInput, Data> {
  reached = 0;
  /** It visits no configurations. */
  readonly memoryBytes = 0;
  readonly #timeline: Timeline<QueueInput, Data>;
  /** Of an enqueue, the dequeue that takes its item, and the other way round; or `NONE`. */
  readonly #partner: Int32Array;
  /** The dequeues that have found nothing, and those without a response, last invocation first. */
  readonly #empties: number[];
  readonly #unanswered: number[];
  readonly #isTaken: Uint8Array;
  readonly #order: number[] = [];
  /** All enqueues that were taken. The items of those from `#front` on are in the queue. */
  readonly #enqueued: number[] = [];
  #front = 0;
  /** The next response for `#enqueue` to look at. */
  #ahead = 0;

  /** `items` are the `itemNumbers` of the timeline's operations. */
  constructor(timeline: Timeline<QueueInput, Data>, items: Int32Array) {
    const { operations, byInvocation } = timeline;
    this.#timeline = timeline;
    this.#partner = partnersOf(operations, items);
    this.#empties = [...byInvocation].filter((it) => items[it] === EMPTY).reverse();
    this.#unanswered = [...items.keys()].filter((it) => items[it] === UNANSWERED).reverse();
    this.#isTaken = new Uint8Array(operations.length);
  }

  /** One for each response that it has passed. */
  get steps(): number {
    return this.reached;
  }

  get length(): number {
    return this.#timeline.operations.length;
  }

  run(steps: number): boolean | null {
    for (; this.reached < this.#timeline.completed; this.reached++) {
      if (this.steps >= steps) return null;
      if (!this.#respond(this.reached)) return false;
    }
    return true;
  }

  failsPreCheck(): boolean {
    return false;
  }

  best(): { readonly order: QueueHistory; readonly state: PersistentQueue } {
    const taken = this.#order.map((it) => this.#timeline.operations[it] as QueueOperation);
    const isDequeue = ({ input }: QueueOperation): boolean => input.kind === "dequeue";
    // After the last answer, a dequeue without one explains nothing, and would hide an item.
    const last = taken.findLastIndex((it) => isDequeue(it) && it.response !== null);
    const order = taken.filter((it, at) => at <= last || !isDequeue(it));
    let state = persistentQueue.initial;
    for (const { input, response } of order) {
      const [next] = persistentQueue.step(state, input, response ? response.output : unknown);
      if (next === undefined) throw new Error("the model refuses the order of the sweep");
      state = next;
    }
    return { order, state };
  }

  /** Whether `operation` can have taken effect by now, which is the moment before its response. */
  #respond(operation: number): boolean {
    this.#dequeueAll();
    if (this.#isTaken[operation] === 1) return true;
    const { input } = this.#timeline.operations[operation] as QueueOperation;
    const enqueue = input.kind === "enqueue" ? operation : (this.#partner[operation] as number);
    if (!this.#canTake(enqueue)) return false;
    this.#enqueue(enqueue);
    this.#dequeueAll();
    return this.#isTaken[operation] === 1;
  }

  #enqueue(enqueue: number): void {
    const { operations, completed, invokedAt, respondedAt } = this.#timeline;
    const partner = this.#partner;
    // An item that no answer names may have gone to a dequeue without a response. The item that
    // must be enqueued first gets the earliest of them, because it is in the way first.
    if (partner[enqueue] === NONE) partner[enqueue] = this.#unanswered.pop() ?? NONE;
    const staysUntil = invokedAt[partner[enqueue] as number] ?? Infinity;
    // The items that must be gone by then go in first. One whose enqueue has not begun yet will
    // be behind this item, so its dequeue will fail.
    for (; this.#ahead < completed; this.#ahead++) {
      if ((respondedAt[this.#ahead] as number) > staysUntil) break;
      if (operations[this.#ahead]?.input.kind === "enqueue") continue;
      const earlier = partner[this.#ahead] as number;
      if (this.#canTake(earlier)) this.#enqueued.push(this.#take(earlier));
    }
    this.#enqueued.push(this.#take(enqueue));
  }

  #dequeueAll(): void {
    for (; this.#front < this.#enqueued.length; this.#front++) {
      const dequeue = this.#partner[this.#enqueued[this.#front] as number] as number;
      if (!this.#canTake(dequeue)) return;
      this.#take(dequeue);
    }
    while (this.#canTake(this.#empties.at(-1) ?? NONE)) this.#take(this.#empties.pop() as number);
  }

  /** Whether there is such an operation, and it has begun, but has not taken effect. */
  #canTake(operation: number): boolean {
    const { invokedAt, respondedAt } = this.#timeline;
    if (operation === NONE || this.#isTaken[operation] === 1) return false;
    return (invokedAt[operation] as number) < (respondedAt[this.reached] as number);
  }

  #take(operation: number): number {
    this.#isTaken[operation] = 1;
    this.#order.push(operation);
    return operation;
  }
}

/** Of two dequeues of one item, the second to respond gets no partner. */
function partnersOf(operations: QueueHistory, items: Int32Array): Int32Array {
  const partner = new Int32Array(operations.length).fill(NONE);
  const enqueueOf = partner.slice();
  for (const [at, { input }] of operations.entries()) {
    if (input.kind === "enqueue") enqueueOf[items[at] as number] = at;
  }
  for (const [at, { input }] of operations.entries()) {
    const item = items[at] as number;
    const enqueue = input.kind === "dequeue" && item >= 0 ? (enqueueOf[item] as number) : NONE;
    if (enqueue === NONE || partner[enqueue] !== NONE) continue;
    partner[enqueue] = at;
    partner[at] = enqueue;
  }
  return partner;
}
