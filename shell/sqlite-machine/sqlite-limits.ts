/**
 * `db.limits` belongs to one connection, so a server that restarts loses what a command has set
 * there. Such a limit must end with its command. But a program may also set its limits once for
 * each new `db`, and those must stay. A second run of the command tells the two apart: only in the
 * first case does it set the limit again.
 */
import type { DatabaseSync } from "node:sqlite";

type Limits = Record<string, number>;

/** Ends an attempt, so that its command runs once more. */
export class LimitsChanged extends Error {}

export class LimitWatch {
  /** Those of the connection, live. Empty in a release of Node that has none. */
  readonly #limits: Limits;
  /** The limits with which each command begins. */
  readonly #kept: Limits;
  readonly #names: readonly string[];
  /** What the first run of this command has set, or `last` in the third run. */
  #pending: Limits | "last" | null = null;
  /** What a command has last set for itself. A program that always sets it needs no second runs. */
  #ofCommand = "";

  constructor(database: DatabaseSync) {
    this.#limits = ((database as { limits?: object }).limits as Limits | undefined) ?? {};
    this.#kept = { ...this.#limits };
    this.#names = Object.keys(this.#kept);
  }

  /** Undoes what a run of a command has set. Returns whether the command must run again. */
  afterRun(): boolean {
    const [set, first] = [this.#undo(), this.#pending];
    this.#pending = null;
    if (first === "last") return false;
    if (first === null) {
      if (set === null || JSON.stringify(set) === this.#ofCommand) return false;
      this.#pending = set;
      return true;
    }
    this.#ofCommand = JSON.stringify(set);
    const ofConnection = Object.entries(first).filter(([name]) => set?.[name] === undefined);
    if (ofConnection.length === 0) return false;
    for (const [name, value] of ofConnection) {
      this.#kept[name] = value;
      this.#limits[name] = value;
    }
    // The second run has lacked them.
    this.#pending = "last";
    return true;
  }

  /** Returns the limits that were changed; null if there were none. */
  #undo(): Limits | null {
    let set: Limits | null = null;
    for (const name of this.#names) {
      const [value, kept] = [this.#limits[name] as number, this.#kept[name] as number];
      if (value === kept) continue;
      set ??= {};
      set[name] = value;
      this.#limits[name] = kept;
    }
    return set;
  }
}
