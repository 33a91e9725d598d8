/**
 * Keeps a command of `sqliteMachine` inside its transaction, and away from what belongs to one
 * connection. It sees every call into SQLite, so no `catch` of the program hides a fault.
 */

import { constants, DatabaseSync, type StatementSync } from "node:sqlite";
import { unlessThrows } from "../base/error-message.ts";
import { localCauseOf } from "../machine/shared-failure.ts";
import { StrictRefusal } from "../machine/strictness.ts";
import { type Attempt, isFull, NeedsClock } from "./sqlite-attempt.ts";
import { DATE_FUNCTIONS, replaceDateFunctions } from "./sqlite-clock.ts";
import { cutAtDrops, reachedBy } from "./sqlite-drops.ts";
import type { LimitWatch } from "./sqlite-limits.ts";
import { noteBigInts, runWithAnyRowid } from "./sqlite-rowids.ts";
import { type About, changedTable, isPragma, refusalOf, strictRefusalOf } from "./sqlite-rules.ts";

/** These give each server another value. */
const UNSTEADY = [
  "random",
  "randomblob",
  "current_date",
  "current_time",
  "current_timestamp",
  "total_changes",
];
/** These statements act, or are watched, while they are compiled. */
const ACTS_IN_COMPILER = /\b(pragma\b(?!\s+user_version)|drop\b|analyze\b|sqlite_stat)/i;
const LARGE_PARAMETER = 1 << 12;
const SQLITE_READONLY = 8;
const SQLITE_CORRUPT = 11;

/** The machine's own way to a connection, which no guard is in. */
export type OwnConnection = Pick<DatabaseSync, "exec" | "prepare" | "isTransaction">;
type Authorizer = (action: number, ...about: About) => number;
/** Stands in for a method. `call` runs the original. */
type Around<T> = (call: () => unknown, given: unknown[], self: T) => unknown;

/** Of any guard, because a program may call a statement of a connection that was replaced. */
let running: Attempt | null = null;

export class SqliteGuard {
  readonly own: OwnConnection;
  readonly #database: DatabaseSync;
  readonly #native: Pick<DatabaseSync, "function" | "setAuthorizer">;
  readonly #limits: LimitWatch;
  #attempt: Attempt | null = null;
  #compiledFor: string | null = null;
  #isPreparing = false;
  #hasNativeDates = true;
  /** The program's. It is undefined until it calls `setAuthorizer`. */
  #authorizer: Authorizer | null | undefined;
  readonly #functions = new Set<string>();

  constructor(database: DatabaseSync, limits: LimitWatch) {
    this.#database = database;
    this.#limits = limits;
    limits.watch(database);
    this.own = {
      exec: database.exec.bind(database),
      prepare: database.prepare.bind(database),
      get isTransaction(): boolean {
        return database.isTransaction;
      },
    };
    this.#native = {
      function: database.function.bind(database),
      setAuthorizer: database.setAuthorizer.bind(database),
    };
    for (const name of [...UNSTEADY, ...DATE_FUNCTIONS]) {
      database.function(name, { varargs: UNSTEADY.includes(name) }, () => {
        throw new Error(`${name} differs between servers: put the value into the command`);
      });
    }
    this.#guardQueries();
    this.#guardSettings();
  }

  /** Runs a command in the transaction that the caller has begun. */
  run<A>(attempt: Attempt, work: (database: DatabaseSync) => A): A {
    this.#prepareFor(attempt);
    const outer = running;
    running = attempt;
    this.#attempt = attempt;
    try {
      const result = this.#watchingLimits(attempt, work);
      if (attempt.fatal !== null) throw attempt.fatal;
      this.#assertInTransaction();
      return result;
    } catch (error) {
      if (attempt.fatal !== null) throw attempt.fatal;
      if (attempt.isInMemory && isFull(error)) {
        throw new Error("a table has used up its AUTOINCREMENT keys");
      }
      const isDenied = attempt.denial !== null && /not authorized/.test(`${Object(error).message}`);
      throw isDenied ? new Error(`a command must not ${attempt.denial}`) : error;
    } finally {
      running = outer;
      this.#attempt = null;
      for (const it of attempt.iterators.splice(0)) it.return?.();
      for (const it of attempt.laden.splice(0)) unbind(it);
      // The authorizer must see a kept statement again.
      if (attempt.hasReadDbstat) this.#compiledFor = null;
    }
  }

  #watchingLimits<A>(attempt: Attempt, work: (database: DatabaseSync) => A): A {
    try {
      return work(this.#database);
    } finally {
      // Any other fault comes first: it stops the server, or brings a new connection itself.
      const isWhole = attempt.fatal === null || attempt.fatal instanceof StrictRefusal;
      if (isWhole && this.#database.isOpen)
        attempt.fatal = this.#limits.afterRun() ?? attempt.fatal;
      else this.#limits.forget();
    }
  }

  #prepareFor({ strictness, isMigration }: Attempt): void {
    const rules = isMigration ? `${strictness} migration` : strictness;
    if (rules === this.#compiledFor) return;
    if (strictness === "judging" && this.#hasNativeDates) {
      replaceDateFunctions(this.#native, {
        spared: this.#functions,
        isUtf8: this.own.prepare("PRAGMA encoding").get()?.["encoding"] === "UTF-8",
        refuse: (what) => this.#refuseDate(what),
      });
      this.#hasNativeDates = false;
    }
    this.#expireStatements();
    this.#compiledFor = rules;
  }

  #refuseDate(what: string): never {
    const attempt = this.#attempt;
    if (attempt === null) throw new Error(`the schema must not ${what}`);
    if (attempt.strictness !== "judging") attempt.fatal ??= new NeedsClock();
    throw attempt.refuse(`${what}. That differs between servers: put the value into the command`);
  }

  /** After a new authorizer, SQLite compiles each statement again before it runs. */
  #expireStatements(): void {
    this.#native.setAuthorizer((action, ...about) =>
      this.#attempt ? this.#authorize(this.#attempt, action, about) : constants.SQLITE_OK,
    );
  }

  #authorize(attempt: Attempt, action: number, about: About): number {
    const answer = this.#authorizer ? this.#authorizer(action, ...about) : constants.SQLITE_OK;
    if (answer === constants.SQLITE_DENY) return answer;
    // SQLite's recipe has it. In a transaction it does nothing.
    if (attempt.isMigration && isPragma(action, about, "foreign_keys")) return answer;
    const denial = refusalOf(action, about);
    // Without the strict rules, a program's authorizer replaces this one.
    if (denial !== null && this.#authorizer === undefined) {
      attempt.denial ??= denial;
      return constants.SQLITE_DENY;
    }
    if (attempt.strictness === "lax") return answer;
    if (attempt.strictness === "judging") {
      const refusal = denial ?? strictRefusalOf(action, about);
      if (refusal !== null) {
        attempt.refuse(refusal);
        return constants.SQLITE_DENY;
      }
      attempt.hasChangedSchema ||= changedTable(action, about) === "sqlite_master";
      attempt.hasReadDbstat ||=
        action === constants.SQLITE_READ && about[0]?.toLowerCase() === "dbstat";
    }
    attempt.hasChangedStatistics ||=
      action === constants.SQLITE_ANALYZE || changedTable(action, about).startsWith("sqlite_stat");
    const wouldAct =
      this.#isPreparing && about[1] !== null && isPragma(action, about, "defer_foreign_keys");
    return wouldAct ? constants.SQLITE_IGNORE : answer;
  }

  /** A conflict clause or a trigger can roll it back. What follows would then commit by itself. */
  #assertInTransaction(): Attempt {
    // First, because this throws if an install has closed it: that is no failure of the command.
    const { isTransaction } = this.#database;
    if (this.#attempt === null) throw new Error("use `db` only during the call that gets it");
    if (!isTransaction) throw new Error("the command has ended its transaction");
    return this.#attempt;
  }

  #guardQueries(): void {
    const database = this.#database;
    const plain = this.#statementPrototype(false);
    const recompiled = this.#statementPrototype(true);
    this.#wrap(database, ["prepare"], (call, [sql, options]) => {
      this.#isPreparing = true;
      try {
        const statement = call() as StatementSync;
        noteBigInts(statement, Object(options).readBigInts);
        return Object.setPrototypeOf(
          statement,
          ACTS_IN_COMPILER.test(`${sql}`) ? recompiled : plain,
        );
      } finally {
        this.#isPreparing = false;
      }
    });
    this.#wrap(database, ["exec"], (call, [sql]) => {
      const attempt = this.#assertInTransaction();
      if (!mayDrop(attempt, sql)) return call();
      for (const part of cutAtDrops(sql)) {
        this.#dropping(attempt, part.drops, () => this.own.exec(part.sql));
      }
      return undefined;
    });
    this.#wrap(database, ["applyChangeset"], (call, [changeset]) => {
      this.#assertInTransaction();
      assertWellFormed(changeset as Uint8Array);
      return call();
    });
    this.#wrap(database, ["createSession"], (call) =>
      this.#wrap(call() as object, ["changeset", "patchset"]),
    );
    database.createTagStore = (): never => {
      throw new TypeError("a command must not use a tag store: use `prepare`");
    };
  }

  /** Looks at the rows right before `call` drops `table`: other statements may hide the loss. */
  #dropping(attempt: Attempt, table: string | undefined, call: () => unknown): unknown {
    if (table === undefined) return call();
    let children: readonly string[];
    // The program's authorizer must not see what only a judge asks.
    this.#attempt = null;
    try {
      children = reachedBy(this.own, table);
    } finally {
      this.#attempt = attempt;
    }
    const result = call();
    attempt.drops.dropped(table, children);
    return result;
  }

  #guardSettings(): void {
    const database = this.#database;
    this.#wrap(database, ["function", "aggregate"], (call, [name]) => {
      this.#functions.add(`${name}`.toLowerCase());
      return call();
    });
    this.#wrap(database, ["setAuthorizer"], (call, [authorizer]) => {
      call();
      this.#authorizer = authorizer as Authorizer | null;
      this.#expireStatements();
    });
    for (const name of ["close", Symbol.dispose, "serialize", "deserialize"]) {
      this.#wrap(database, [name], (call) => {
        if (this.#attempt?.strictness !== "judging") return call();
        throw this.#attempt.refuse(`call ${String(name)} of \`db\``);
      });
    }
  }

  /** With it, a statement that the program has kept behaves as a new one. */
  #statementPrototype(actsInCompiler: boolean): object {
    const native = Object.getPrototypeOf(this.own.prepare("SELECT 1")) as StatementSync;
    const prototype = Object.create(native) as StatementSync;
    const begin = (): Attempt => {
      const attempt = this.#assertInTransaction();
      if (actsInCompiler && attempt.strictness !== "lax") this.#expireStatements();
      return attempt;
    };
    const step = (self: StatementSync, call: () => unknown): unknown => {
      const attempt = this.#attempt;
      if (!actsInCompiler || attempt === null || !mayDrop(attempt, self.sourceSQL)) return call();
      const part = [...cutAtDrops(self.sourceSQL)].find((it) => it.drops !== undefined);
      return this.#dropping(attempt, part?.drops, call);
    };
    const once: Around<StatementSync> = (call, given, self) => {
      const { laden } = begin();
      if (given.some(isLarge)) laden.push(self);
      return step(self, call);
    };
    this.#wrap(prototype, ["get"], once);
    this.#wrap(prototype, ["run"], (call, given, self) =>
      once(() => runWithAnyRowid(native, self, call), given, self),
    );
    this.#wrap(prototype, ["setReadBigInts"], (call, [isOn], self) => {
      call();
      noteBigInts(self, isOn);
    });
    this.#wrap(prototype, ["stat"], (call) => {
      if (this.#attempt?.strictness !== "judging") return call();
      throw this.#attempt.refuse("call stat of a statement, which counts for one connection");
    });
    this.#wrap(prototype, ["all"], (call, given, self) => {
      if (begin().strictness === "lax") return step(self, call);
      return step(self, () => allRows(Reflect.apply(native.iterate, self, given)));
    });
    this.#wrap(prototype, ["iterate"], (call, _, self) => {
      const { iterators } = begin();
      const iterator = this.#wrap(call() as Iterator<unknown>, ["next"], (next) => {
        if (this.#attempt?.fatal) throw this.#attempt.fatal;
        return step(self, next);
      });
      iterators.push(iterator);
      return iterator;
    });
    return this.#wrap(prototype, ["columns"], (call, _, self) => {
      if (this.#attempt === null || this.#attempt.strictness === "lax") return call();
      return native.columns.call(this.#database.prepare(self.sourceSQL));
    });
  }

  /** Puts `around` before those methods that `target` inherits, and notes their faults. */
  #wrap<T extends object>(
    target: T,
    names: readonly PropertyKey[],
    around: Around<T> = (call) => call(),
  ): T {
    const inherited = Object.getPrototypeOf(target) as object;
    const noted = (error: unknown): unknown => this.#noted(error);
    for (const name of names) {
      if (!(name in inherited)) continue;
      const value = function (this: T, ...given: unknown[]): unknown {
        try {
          return around(
            () => Reflect.apply(Reflect.get(inherited, name), this, given),
            given,
            this,
          );
        } catch (error) {
          throw noted(error);
        }
      };
      Object.defineProperty(target, name, { value, writable: true });
    }
    return target;
  }

  /** Gives the error for the program. */
  #noted(error: unknown): unknown {
    const cause = localCauseOf(error);
    if (running === null || cause === null || (running.isInMemory && isFull(cause))) return error;
    // Under its own authorizer, a command of an old log may have set that.
    const isWanted =
      Object(cause).errcode === SQLITE_READONLY &&
      this.#authorizer !== undefined &&
      this.own.prepare("PRAGMA query_only").get()?.["query_only"] === 1;
    if (isWanted) return new Error(cause.message);
    running.fatal ??= error;
    return error;
  }
}

function mayDrop({ strictness, isMigration }: Attempt, sql: unknown): sql is string {
  return (
    strictness === "judging" && !isMigration && typeof sql === "string" && /\bdrop\b/i.test(sql)
  );
}

function isLarge(value: unknown): boolean {
  if (typeof value === "string") return value.length >= LARGE_PARAMETER;
  return ArrayBuffer.isView(value) && value.byteLength >= LARGE_PARAMETER;
}

/** `iterate` binds anew, and runs nothing until it is asked for a row. */
function unbind(statement: StatementSync): void {
  const native = Object.getPrototypeOf(Object.getPrototypeOf(statement)) as StatementSync;
  // The program may have closed it, which has freed more.
  unlessThrows(() => Reflect.apply(native.iterate, statement, []));
}

/** Some `all` of Node count the columns before SQLite has compiled for a changed schema. */
function allRows(iterator: IterableIterator<unknown>): unknown[] {
  try {
    return [...iterator];
  } finally {
    iterator.return?.();
  }
}

/** SQLite has one error for a damaged file and a damaged changeset. An empty database tells. */
function assertWellFormed(changeset: Uint8Array): void {
  using empty = new DatabaseSync(":memory:");
  try {
    empty.applyChangeset(changeset);
  } catch (error) {
    throw Object(error).errcode === SQLITE_CORRUPT
      ? new Error("the changeset is malformed")
      : error;
  }
}
