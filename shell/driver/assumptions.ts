/**
 * Asserts in production what the proof of safety assumes of a host. It keeps its own counts, and
 * reads nothing of the state of the core in `host/`, so that one bug cannot deceive both.
 */
import { assert } from "../../host/assert.ts";
import type { Action, KernelStep } from "../../host/index.ts";
import {
  type LogIndex,
  lastIndex,
  type PersistEffect,
  type SendEffect,
  type State,
  type Term,
} from "../../kernel/index.ts";

/** The number of terms whose failed proposals are remembered. */
const REMEMBERED_TERMS = 64;

export interface Place {
  readonly index: LogIndex;
  readonly term: Term;
}

/** The part of a replica's state that says what its machine has run. */
export interface MachineProgress {
  readonly at: { readonly index: LogIndex };
  readonly held: readonly unknown[];
  readonly needsRebuild: boolean;
}

export class Assumptions {
  /** How many writes the kernel has asked for, the disk was given, and the disk has made. */
  #asked = 0;
  #begun = 0;
  #durable = 0;
  /** How many writes there were up to the last one that did more than append entries. */
  #settled = 0;
  /** The first entry of the writes that wait, and of the write in flight. */
  #waitingFrom = Number.POSITIVE_INFINITY;
  #writingFrom = Number.POSITIVE_INFINITY;
  #lastAsked: PersistEffect | null = null;
  /** The unsent messages that followed an open write, and how many writes each waits for. */
  readonly #sends = new Map<SendEffect, number>();
  #committed: LogIndex;
  #applied: Place = { index: 0, term: 0 };
  /**
   * By term: the first index whose proposal was told that it has no effect. Neither that entry nor
   * a later one of its term may be applied, because a later one would commit it too.
   */
  readonly #failedFrom = new Map<Term, LogIndex>();

  /** The machine starts at `appliedIndex`. */
  constructor(appliedIndex: LogIndex) {
    this.#committed = appliedIndex;
  }

  stepped(before: State, { event, state, effects }: KernelStep): void {
    for (const effect of effects) {
      if (effect.kind === "persist") {
        this.#asked++;
        this.#lastAsked = effect;
        this.#waitingFrom = Math.min(this.#waitingFrom, effect.replaceFrom);
        if (!onlyAppends(before, effect)) this.#settled = this.#asked;
      } else if (effect.kind === "send" && !effect.early && this.#durable < this.#asked) {
        const passesAppends = effect.message.kind === "heartbeat-response";
        this.#sends.set(effect, passesAppends ? this.#settled : this.#asked);
      } else if (effect.kind === "reject" && effect.request === event.kind) {
        assert(lastIndex(state.log) === lastIndex(before.log), "a refused request is in no log");
      }
    }
  }

  performing(action: Action): void {
    if (action.kind === "send" && !action.early) {
      const earlier = this.#sends.get(action) ?? 0;
      this.#sends.delete(action);
      assert(earlier <= this.#durable, "a send follows every earlier write that it depends on");
    } else if (action.kind === "persist") {
      assert(this.#begun === this.#durable, "only one write is in flight");
      assert(endsAs(action, this.#lastAsked), "a write includes every earlier one");
      this.#begun = this.#asked;
      this.#lastAsked = null;
      this.#writingFrom = this.#waitingFrom;
      this.#waitingFrom = Number.POSITIVE_INFINITY;
    } else if (action.kind === "apply") {
      const index = action.entries.at(-1)?.index ?? 0;
      assert(index < Math.min(this.#writingFrom, this.#waitingFrom), "an applied entry is durable");
      this.#committed = Math.max(this.#committed, index);
    } else if (action.kind === "install-snapshot") {
      this.#committed = Math.max(this.#committed, action.snapshot.lastIndex);
    }
  }

  /** The write in flight is durable. The core has the assertion that there was one. */
  written(): void {
    this.#durable = this.#begun;
    this.#writingFrom = Number.POSITIVE_INFINITY;
  }

  /** A peer's machine had applied the entries up to `index`. */
  installed(index: LogIndex): void {
    this.#committed = Math.max(this.#committed, index);
  }

  /** A read that was confirmed at `index` gets the machine's state. */
  reading(index: LogIndex, { at, held, needsRebuild }: MachineProgress): void {
    assert(at.index >= index, "a read gets a state at or after its index");
    const isFinal = held.length === 0 && !needsRebuild;
    assert(isFinal && at.index <= this.#committed, "a read gets a committed state");
  }

  /** The request that appended this entry is told that it has no effect. */
  displaced({ index, term }: Place): void {
    const failedFrom = this.#failedFrom;
    failedFrom.set(term, Math.min(index, failedFrom.get(term) ?? index));
    if (failedFrom.size > REMEMBERED_TERMS) failedFrom.delete(Math.min(...failedFrom.keys()));
    this.applied(this.#applied);
  }

  applied(entry: Place): void {
    this.#applied = entry;
    const failed = this.#failedFrom.get(entry.term) ?? Number.POSITIVE_INFINITY;
    assert(entry.index < failed, "a proposal that failed for certain is never applied");
  }
}

function onlyAppends(before: State, write: PersistEffect): boolean {
  return (
    write.currentTerm === before.currentTerm &&
    write.votedFor === before.votedFor &&
    write.leasePromise === before.leasePromise &&
    write.snapshot === null &&
    write.replaceFrom > lastIndex(before.log)
  );
}

function endsAs(write: PersistEffect, last: PersistEffect | null): boolean {
  return (
    write.currentTerm === last?.currentTerm &&
    write.votedFor === last.votedFor &&
    write.lastIndex === last.lastIndex &&
    write.lastTerm === last.lastTerm
  );
}
