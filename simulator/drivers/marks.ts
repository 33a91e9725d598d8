/**
 * Lets the state of a bare driver differ without changing what the checks of the machine see. Each
 * state has a *mark*, which is 0 unless a fault has set it. Only seals and snapshots have it.
 */
import type { LogIndex } from "../../kernel/index.ts";
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { jsonSnapshot, restoreJson } from "../../state-machine/json-snapshot.ts";
import { type Sealer, sealerOf } from "../../state-machine/seals/sealer.ts";

const MARKED = /^mark (\d+)\n/;

/** Seals compare its values, so they notice each difference, and also a reader. */
const SEALED = sealerOf({
  initial: { mark: 0, text: "" },
  isImmutable: true,
  apply: (state) => ({ state, response: null }),
  snapshot: jsonSnapshot,
  restore: restoreJson as (text: string) => { mark: number; text: string },
});

export class Marks<S extends object> {
  /** Once this is set, every state counts as unmarked. */
  areErased = false;
  readonly #marks = new WeakMap<S, number>();

  of(state: S): number {
    return this.areErased ? 0 : (this.#marks.get(state) ?? 0);
  }

  set(state: S, mark: number): S {
    if (mark !== 0) this.#marks.set(state, mark);
    return state;
  }

  /** `markAt` gives the mark that a command leaves on an unmarked state. */
  around<R>(machine: StateMachine<S, R>, markAt: (index: LogIndex) => number): StateMachine<S, R> {
    const prefixOf = (state: S): string => (this.of(state) ? `mark ${this.of(state)}\n` : "");
    return {
      ...machine,
      apply: (before, command, index, version) => {
        const { state, response } = machine.apply(before, command, index, version);
        const mark = this.of(before) || markAt(index);
        return { state: mark === 0 ? state : this.set({ ...state }, mark), response };
      },
      snapshotParts: (state) => [prefixOf(state), ...snapshotParts(machine, state)],
      restore: (text) => {
        const [prefix = "", mark = 0] = MARKED.exec(text) ?? [];
        return this.set(machine.restore(text.slice(prefix.length)), Number(mark));
      },
    };
  }

  /** `textOf` must give one text for the equal states of all releases. */
  sealer(textOf: (state: S) => string, onPrint: () => void): Sealer<S> {
    return {
      ...SEALED,
      print: ({ state }, ...rest) => {
        onPrint();
        return SEALED.print({ state: { mark: this.of(state), text: textOf(state) } }, ...rest);
      },
    };
  }
}
