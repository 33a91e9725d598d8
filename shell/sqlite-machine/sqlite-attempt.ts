/** What is known of one run of a command of `sqliteMachine`. */
import type { StatementSync } from "node:sqlite";
import { localCauseOf } from "../machine/shared-failure.ts";
import { type Strictness, StrictRefusal } from "../machine/strictness.ts";
import { DropWatch } from "./sqlite-drops.ts";

const SQLITE_FULL = 13;

export function isFull(error: unknown): boolean {
  return Object(localCauseOf(error)).errcode === SQLITE_FULL;
}

/** A command of an old log has used the clock. It needs a connection with SQLite's functions. */
export class NeedsClock extends Error {}

export class Attempt {
  readonly strictness: Strictness;
  readonly isMigration: boolean;
  /** No file is written, so a disk cannot be full. */
  readonly isInMemory: boolean;
  readonly drops: DropWatch = new DropWatch();
  /** It ends the attempt, whatever the program throws or returns. */
  fatal: unknown = null;
  /** Why the authorizer has first denied something. */
  denial: string | null = null;
  /** Only a judge notes it. */
  hasChangedSchema = false;
  /** Likewise. An authorizer is not told whether that table is SQLite's or the program's. */
  hasReadDbstat = false;
  hasChangedStatistics = false;
  /** One that is left unfinished would hold up the commit, until it is collected as garbage. */
  readonly iterators: Iterator<unknown>[] = [];
  /** Each keeps a copy of a large parameter, which the garbage collector does not count. */
  readonly laden: StatementSync[] = [];

  constructor(strictness: Strictness, isMigration = false, isInMemory = false) {
    this.strictness = strictness;
    this.isMigration = isMigration;
    this.isInMemory = isInMemory;
  }

  refuse(what: string): unknown {
    this.fatal ??= new StrictRefusal(`a command must not ${what}`);
    return this.fatal;
  }
}
