/**
 * `db.limits` belongs to one connection, so a server that restarts loses what a command has set
 * there. Such a limit must end with its command. But a program may also set limits once for each
 * new `db`, and those must stay. A second run of the command tells them apart, because it leaves
 * out that set-up. The third run counts: it has a new connection, and so does the set-up again.
 */
import type { DatabaseSync } from "node:sqlite";

type Limits = Record<string, number>;

/** Ends an attempt, so that its command runs once more. */
export class LimitsChanged extends Error {
  readonly needsConnection: boolean;

  constructor(needsConnection: boolean) {
    super("the command has changed db.limits");
    this.needsConnection = needsConnection;
  }
}

export class LimitWatch {
  /** Those of the connection, live. */
  #limits: Limits = {};
  /** The limits with which each command begins. */
  #kept: Limits = {};
  /** What a command has set for itself. Another that sets just that needs no more runs. */
  #ofCommand: Limits = {};
  #run: 1 | 2 | 3 = 1;

  watch(database: DatabaseSync): void {
    this.#limits = database.limits as object as Limits;
    this.#kept = { ...this.#limits };
    if (this.#run !== 3) this.#ofCommand = {};
  }

  /** For a run that has ended with a fault of the server, and shows nothing. */
  forget(): void {
    this.#run = 1;
  }

  /** Undoes what a command has set. Returns the error that brings another run, if one is needed. */
  afterRun(): LimitsChanged | null {
    const [changed, run] = [this.#changed(), this.#run];
    const isOwn = (name: string): boolean => run !== 3 || name in this.#ofCommand;
    for (const [name, value] of Object.entries(changed)) {
      if (isOwn(name)) this.#limits[name] = this.#kept[name] as number;
      else this.#kept[name] = value;
    }
    this.#run = 1;
    if (run === 2) {
      this.#ofCommand = changed;
      this.#run = 3;
      return new LimitsChanged(true);
    }
    if (run === 3 || JSON.stringify(changed) === JSON.stringify(this.#ofCommand)) return null;
    // The set-up may have set the same limits as that command, and they were undone with its own.
    if (Object.keys(this.#ofCommand).length > 0) return new LimitsChanged(true);
    this.#run = 2;
    return new LimitsChanged(false);
  }

  #changed(): Limits {
    const changed: Limits = {};
    for (const name in this.#kept) {
      const value = this.#limits[name] as number;
      if (value !== this.#kept[name]) changed[name] = value;
    }
    return changed;
  }
}
