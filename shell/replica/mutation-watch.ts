/**
 * Notices a machine that changes its state in place, against its contract. Such a machine works as
 * long as it is given only committed commands, so its leader must not rehearse.
 */
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import { firstSliceDigest } from "./digester.ts";

/** Only the first commands of a run are watched, and only while that is cheap. */
const WATCHED = { commands: 64, ms: 20 };

export class MutationWatch<S, R> {
  /** The machine, with a watched `apply`. */
  readonly machine: StateMachine<S, R>;
  readonly #own: StateMachine<S, R>;
  readonly #onMutation: () => void;
  #left = { ...WATCHED };
  /** The first state of this run, if its digest is cheap. Later states may share parts with it. */
  #first: { readonly state: S; readonly digest: string | null; control: string | null } | undefined;
  /** A state that `apply` never gets. If its text changes too, snapshots tell the time. */
  #control: S | undefined;
  isPure = true;

  constructor(own: StateMachine<S, R>, onMutation: () => void) {
    this.#own = own;
    this.#onMutation = onMutation;
    this.machine = {
      initial: own.initial,
      version: versionOf(own),
      snapshot: (state) => own.snapshot(state),
      restore: (text) => own.restore(text),
      ...(own.afterRestore && { afterRestore: own.afterRestore.bind(own) }),
      apply: (state, command, index, version) => {
        if (this.#left.commands <= 0 || this.#left.ms <= 0) {
          return own.apply(state, command, index, version);
        }
        const control = this.#first ? null : this.#controlDigest();
        const before = this.#digest(state);
        if (this.#left.ms > 0) this.#first ??= { state, digest: before, control };
        try {
          return own.apply(state, command, index, version);
        } finally {
          this.#compare(state, before);
        }
      },
    };
  }

  /** Whether `apply` has changed a state in place, as far as a second look at the first shows. */
  hasMutated(): boolean {
    const first = this.isPure ? this.#first : undefined;
    if (first && this.#controlDigest() === first.control) this.#compare(first.state, first.digest);
    return !this.isPure;
  }

  #compare(state: S, before: string | null): void {
    this.#left.commands--;
    const after = before === null ? null : this.#digest(state);
    if (after === before || after === null) return;
    this.#left.commands = 0;
    // A snapshot with a timestamp differs again, and shows nothing.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    if (this.#digest(state) !== after) return;
    this.isPure = false;
    this.#onMutation();
  }

  #controlDigest(): string | null {
    return firstSliceDigest(() => {
      this.#control ??= structuredClone(this.#own.initial);
      return snapshotParts(this.#own, this.#control);
    });
  }

  #digest(state: S): string | null {
    const began = performance.now();
    const digest = firstSliceDigest(() => snapshotParts(this.#own, state));
    this.#left.ms -= performance.now() - began;
    return digest;
  }
}
