/**
 * When a server takes snapshots, and when it compacts its log up to them (thesis §5.1). It saves
 * one at a time, and the log grows meanwhile.
 */

import * as Effect from "effect/Effect";
import {
  baseIndex,
  configurationAt,
  type Entry,
  type LogIndex,
  type Snapshot,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { type RequestError, Stopped } from "../interfaces/server.ts";
import type { Restored } from "../replica/apply-entry.ts";
import { type Answer, refused } from "./requests.ts";

/**
 * When a server takes snapshots by itself. The work grows with the state, so the server waits until
 * the log has grown in proportion (thesis §5.1.3).
 */
export interface SnapshotPolicy {
  /** How many entries must be applied after the last snapshot. */
  readonly every: number;
  /** How many times larger than the last snapshot their commands must be, in characters. */
  readonly expansion: number;
  /** How many entries stay in the log, for followers that lag a little. */
  readonly trailing: number;
  /**
   * Characters of commands in the log at which a snapshot is due, however few entries they are: the
   * log is in memory. A quarter of them may stay. If the last snapshot is larger, its size counts.
   */
  readonly maxLogChars: number;
}

/** The last entry that was applied to the machine. */
type At = Omit<Restored<unknown>, "state">;

export interface SnapshotWork {
  /** Begins to store the machine's present state. Then `saved` or `impossible` is called. */
  readonly save: (snapshot: Snapshot, isForPeer: boolean) => void;
  /** Compacts the log up to a snapshot that is stored. */
  readonly compact: (lastIndex: LogIndex) => void;
}

export class Snapshots {
  readonly #policy: SnapshotPolicy;
  readonly #work: SnapshotWork;
  #isSaving = false;
  /** The size of the latest snapshot that was stored here. */
  #bytes = 0;
  /** Characters of the commands that were applied since then. */
  #appliedChars = 0;
  /** The same, at the latest attempt to take one. */
  #triedChars = 0;
  /** A stored snapshot. The log is compacted up to it when it has grown by `trailing`. */
  #saved: Snapshot | null = null;
  #asks: Answer<Snapshot>[] = [];

  constructor(policy: SnapshotPolicy, work: SnapshotWork) {
    this.#policy = policy;
    this.#work = work;
  }

  applied({ payload }: Entry): void {
    if (payload.kind === "command") this.#appliedChars += payload.command.length;
  }

  /** Compacts or takes a snapshot if that is due now. Called when entries were applied. */
  consider(state: State, at: At): void {
    const { every, trailing, expansion, maxLogChars } = this.#policy;
    const mayStay = (saved: Snapshot): boolean =>
      at.index < saved.lastIndex + trailing && this.#appliedChars < maxLogChars / 4;
    if (this.#saved !== null && !mayStay(this.#saved)) this.#compact();
    if (this.#isSaving || this.#saved !== null) return;
    const isLong = this.#appliedChars >= Math.max(maxLogChars, this.#bytes);
    const isDue =
      at.index - baseIndex(state.log) >= every + trailing &&
      this.#appliedChars >= expansion * this.#bytes;
    if (isLong || isDue) this.#save(state, at);
  }

  /** Takes a snapshot now, and compacts the log up to it at once. */
  asked(answer: Answer<Snapshot>, state: State, at: At): void {
    const base = baseIndex(state.log);
    if (at.index === base && base > 0) {
      const { configuration } = configurationAt(state.configurations, base);
      const lastTerm = termAt(state.log, base);
      return answer(Effect.succeed({ lastIndex: base, lastTerm, configuration }));
    }
    if (!this.#isSaving && at.index === this.#saved?.lastIndex) {
      const stored = this.#saved;
      this.#compact();
      return answer(Effect.succeed(stored));
    }
    if (!this.#isSaving && !this.#save(state, at)) return answer(refused("not-ready", state));
    this.#asks.push(answer);
  }

  /** Takes a snapshot that can be sent, and compacts the log up to it at once. */
  forPeer(state: State, at: At): void {
    if (!this.#isSaving && this.#save(state, at, true)) this.#asks.push(() => {});
  }

  /** The snapshot that `save` was given is durable. */
  saved(snapshot: Snapshot, bytes: number): void {
    this.#isSaving = false;
    // 0 means that it was stored already.
    if (bytes > 0) this.#bytes = bytes;
    this.#saved = snapshot;
    if (this.#asks.length === 0) return;
    this.#compact();
    this.#answerAll(Effect.succeed(snapshot));
  }

  /**
   * There is no snapshot that could be stored, so the log stays. The next attempt comes when as
   * many commands again were applied, or when somebody asks for one.
   */
  impossible(failure: RequestError): void {
    this.#isSaving = false;
    this.#bytes = Math.max(this.#bytes, this.#triedChars, this.#policy.maxLogChars);
    this.#answerAll(Effect.fail(failure));
  }

  stop(reason: string): void {
    this.#answerAll(Effect.fail(new Stopped({ message: reason })));
  }

  #answerAll(outcome: Parameters<Answer<Snapshot>>[0]): void {
    const answers = this.#asks;
    this.#asks = [];
    for (const answer of answers) answer(outcome);
  }

  /** Returns false if the kernel does not know the configuration at this point of the log. */
  #save(state: State, { index, term }: At, isForPeer = false): boolean {
    // A received snapshot that is not durable yet may be ahead of the machine.
    if (index < baseIndex(state.log) + (isForPeer ? 0 : 1)) return false;
    const { configuration } = configurationAt(state.configurations, index);
    if (configuration.voters.length === 0) return false;
    this.#isSaving = true;
    this.#triedChars = this.#appliedChars;
    this.#appliedChars = 0;
    this.#work.save({ lastIndex: index, lastTerm: term, configuration }, isForPeer);
    return true;
  }

  #compact(): void {
    const { lastIndex } = this.#saved as Snapshot;
    this.#saved = null;
    this.#work.compact(lastIndex);
  }
}
