/**
 * Moves a replica through its committed entries, as far as the rule of outcomes lets it. It works
 * in slices, because a backlog would block the event loop.
 */
import type { Entry } from "../../kernel/index.ts";
import { ledgerRecordOf } from "../replica/ledger.ts";
import type { Leadership } from "../replica/outcome-rule.ts";
import type { Replica } from "../replica/replica.ts";
import type { Tried } from "../replica/replica-state.ts";
import { withStackMargin } from "../replica/stack-margin.ts";
import { ApplyQueue } from "./apply-queue.ts";
import type { Pacing } from "./host.ts";
import type { Rebuild } from "./rebuild.ts";

/** The milliseconds for which one batch applies entries. */
const SLICE_MS = 20;

export interface ApplyLoopHost<S, R> {
  readonly pacing: Pacing | undefined;
  readonly rebuild: Rebuild<S, R>;
  /** Whether no snapshot or digest still reads a state that the next command may change. */
  readonly freeState: (hasTime: () => boolean) => boolean;
  readonly released: (tried: Tried<S, R>) => void;
  /** A pause has ended. Returns whether somebody got the state, and needs a turn to use it. */
  readonly resumed: () => boolean;
}

export class ApplyLoop<S, R> {
  readonly queue: ApplyQueue = new ApplyQueue();
  readonly #replica: Replica<S, R>;
  readonly #host: ApplyLoopHost<S, R>;
  #sliceEnd = 0;
  #isYielding = false;

  constructor(replica: Replica<S, R>, host: ApplyLoopHost<S, R>) {
    this.#replica = replica;
    this.#host = host;
  }

  /** The event loop has had its turn. */
  nextSlice(): void {
    this.#isYielding = false;
  }

  run(leadership: Leadership): void {
    const replica = this.#replica;
    const { pacing } = this.#host;
    if (this.#isYielding || this.queue.at(replica.at.index + 1) === undefined) return;
    this.#sliceEnd = (pacing?.stopwatch() ?? 0) + SLICE_MS;
    if (replica.isPaused) {
      this.#release(leadership);
      if (!replica.isPaused && this.#host.resumed() && pacing) return this.yieldTurn();
    }
    for (let entry = this.#next(leadership); entry; entry = this.#next(leadership)) {
      if (mayChangeState(entry) && !this.#host.freeState(this.#hasTime)) break;
      const first = entry;
      if (pacing && replica.needsMargin(first))
        withStackMargin(() => this.#tryAll(first, leadership));
      else this.#try(first, leadership);
    }
    this.queue.release(replica.at.index);
    if (replica.state.needsRebuild && this.#host.rebuild.work(this.#hasTime)) this.yieldTurn();
  }

  /** The entry to try now, if there is one. */
  #next(leadership: Leadership): Entry | undefined {
    const entry = this.queue.at(this.#replica.next);
    return entry && this.#replica.mayTry(entry, leadership) && this.#hasTime() ? entry : undefined;
  }

  /** Tries the commands from `first` on that can share one margin. */
  #tryAll(first: Entry, leadership: Leadership): void {
    let entry: Entry | undefined = first;
    for (; entry && this.#replica.needsMargin(entry); entry = this.#next(leadership)) {
      this.#try(entry, leadership);
    }
  }

  #try(entry: Entry, leadership: Leadership): void {
    this.#replica.try(entry, leadership);
    this.#release(leadership);
  }

  #release(leadership: Leadership): void {
    const replica = this.#replica;
    for (let it = replica.release(leadership); it !== null; it = replica.release(leadership)) {
      this.#host.released(it);
    }
  }

  /** If there is none, it asks for another slice. */
  readonly #hasTime = (): boolean => {
    if ((this.#host.pacing?.stopwatch() ?? 0) >= this.#sliceEnd) this.yieldTurn();
    return !this.#isYielding;
  };

  /** Applies nothing until the event loop has had a turn. */
  yieldTurn(): void {
    const { pacing } = this.#host;
    if (this.#isYielding || pacing === undefined) return;
    this.#isYielding = true;
    pacing.nextSlice();
  }
}

function mayChangeState(entry: Entry): boolean {
  if (entry.payload.kind !== "command") return false;
  const record = ledgerRecordOf(entry);
  return record === null || record === "unknown" || record.kind === "failure";
}
