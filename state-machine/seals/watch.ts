/**
 * Notices that a reader has changed the state. Between two commands, the print of a state must stay
 * the same. Only a state with the default snapshot is watched: a class may cache in a read.
 */
import type { Printer } from "./printer.ts";
import type { Print } from "./seal.ts";

/** What the host wants to do with the state. `idle`: nothing, or to answer reads. */
export type Intent = "command" | "snapshot" | "idle";

/** A program may use the live state for so many milliseconds after it has got it. */
const USE_MS = 100;

export class Watch {
  /** A print of the state since its last command. */
  print: Print | undefined;
  #readAt: number | undefined;
  #checkedFor: Intent | undefined;

  /** `apply`, a snapshot or a rebuild has changed the state. */
  changed(): void {
    this.print = this.#readAt = this.#checkedFor = undefined;
  }

  exposed(now: number): void {
    this.#readAt = now;
  }

  /** The print, if nobody can have changed the state since it was made. */
  get untouched(): Print | undefined {
    return this.#readAt === undefined ? this.print : undefined;
  }

  /** Whether to make another print before the host does what it intends. */
  needsCheck(intent: Intent, printer: Omit<Printer<unknown>, "begin">): boolean {
    if (this.print === undefined || this.#readAt === undefined) return false;
    if (intent === "idle") return printer.hasTimeForReader || printer.idleMs >= printer.restMs;
    if (this.#checkedFor !== intent) return intent === "snapshot" || printer.isQuick;
    this.#checkedFor = undefined;
    return false;
  }

  /** A print that was begun at the time `began` is what it must be. */
  checked(print: Print, began: number, intent: Intent): void {
    this.print = print;
    if (intent !== "idle") this.#checkedFor = intent;
    if (began - (this.#readAt ?? began) >= USE_MS) this.#readAt = undefined;
  }
}
