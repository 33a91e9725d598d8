/** The state machine of one server, and the last entry that was applied to it. */
import type { Entry, LogIndex, Snapshot, Term } from "../../kernel/index.ts";
import { validateResult } from "../../state-machine/contract.ts";
import { type Applied, SnapshotError, type StateMachine } from "../../state-machine/index.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { recordOf } from "../identity/record.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { MachineFailed } from "../interfaces/server.ts";
import { sharedFailure } from "./shared-failure.ts";

/** The machine's state after the entry (`index`, `term`). */
export interface Restored<S> {
  readonly index: LogIndex;
  readonly term: Term;
  readonly state: S;
}

/** The state that a snapshot's bytes stand for. Throws `SnapshotError` if they are invalid. */
export function restored<S, R>(
  machine: StateMachine<S, R>,
  { lastIndex, lastTerm }: Snapshot,
  data: Uint8Array,
): Restored<S> {
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(data);
  } catch (error) {
    const isLong = (error as NodeJS.ErrnoException).code === "ERR_STRING_TOO_LONG";
    const reason = isLong ? `${data.length} bytes are too many for a string` : "it is not UTF-8";
    throw new SnapshotError(`the snapshot: ${reason}`);
  }
  return { index: lastIndex, term: lastTerm, state: machine.restore(text) };
}

/** The outcome of a command. A response may be any value, even one whose getters throw. */
export type Outcome<R> =
  | { readonly failure: null; readonly response: R }
  | { readonly failure: MachineFailed };

export class Replica<S, R> {
  readonly #machine: StateMachine<S, R>;
  #at: Restored<S>;

  constructor(machine: StateMachine<S, R>, at: Restored<S> | null) {
    this.#machine = machine;
    this.#at = at ?? { index: 0, term: 0, state: machine.initial };
  }

  get at(): Restored<S> {
    return this.#at;
  }

  /**
   * Applies the next entry, and returns the outcome of its command, if it has one. Throws if
   * entries are missing, or if the failure may be local to this server.
   */
  apply({ index, term, payload }: Entry): Outcome<R> | undefined {
    if (index !== this.#at.index + 1) {
      throw new Error(`entry ${index} cannot be applied after entry ${this.#at.index}`);
    }
    let { state } = this.#at;
    let outcome: Outcome<R> | undefined;
    const record = payload.kind === "command" ? recordOf(payload.command) : null;
    if (record?.floor !== undefined && this.#machine.afterRestore) {
      state = this.#machine.afterRestore(state, record.floor);
    } else if (payload.kind === "command" && record === null) {
      const applied = this.#applied(payload.command, index);
      if (applied instanceof MachineFailed) outcome = { failure: applied };
      else {
        state = applied.state;
        outcome = { failure: null, response: applied.response };
      }
    }
    this.#at = { index, term, state };
    return outcome;
  }

  #applied(command: string, index: LogIndex): Applied<S, R> | MachineFailed {
    try {
      const applied = this.#machine.apply(this.#at.state, command, index);
      const error = validateResult(applied);
      if (error !== null) {
        return new MachineFailed({ message: `at entry ${index}: apply returned ${error}` });
      }
      const { state, response } = applied;
      // An unhandled rejection must not end the process.
      silenceIfPromise(response);
      return { state, response };
    } catch (error) {
      const failure = sharedFailure(error, `entry ${index}`);
      if (failure !== null) return failure;
      const message = `the state machine threw at entry ${index}: ${messageOf(error)}`;
      throw new Error(message, { cause: error });
    }
  }

  install(at: Restored<S>): void {
    this.#at = at;
  }
}
