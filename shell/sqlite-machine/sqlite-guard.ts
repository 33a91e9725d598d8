/**
 * Keeps a command of `sqliteMachine` inside its transaction, and away from what belongs to one
 * connection. Otherwise replicas could differ, or a failed command could leave changes behind.
 */
import { constants, DatabaseSync, type StatementSync } from "node:sqlite";

/** These give each server another value. */
const UNSTEADY = [
  "random",
  "randomblob",
  "current_date",
  "current_time",
  "current_timestamp",
  "total_changes",
];
/** So do these, without an argument. */
const NOW = ["date", "time", "datetime", "julianday", "unixepoch"];
/** With an argument, these only read, or set what is in the file or ends with the transaction. */
const STEADY_PRAGMAS =
  /^(user_version|application_id|defer_foreign_keys|(table|index|foreign_key)_\w+|\w+_check)$/i;
/** Even without an argument, these depend on the server. */
const UNSTEADY_PRAGMAS = /^(optimize|schema_version|database_list)$/i;
const SQLITE_CORRUPT = 11;

/** Why no command may do what SQLite asks about; null if it may. */
function refusalOf(
  action: number,
  [name, value, schema]: readonly (string | null)[],
): string | null {
  if (action === constants.SQLITE_TRANSACTION) return "begin or end a transaction";
  if (action === constants.SQLITE_ATTACH) return "attach a database";
  if (action === constants.SQLITE_INSERT && schema === "temp") return "make anything temporary";
  if (action !== constants.SQLITE_PRAGMA) return null;
  const isSteady =
    value === null ? !UNSTEADY_PRAGMAS.test(`${name}`) : STEADY_PRAGMAS.test(`${name}`);
  return isSteady ? null : `use PRAGMA ${name}`;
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

/** The machine's own way to a connection, which no guard is in. */
export type OwnConnection = Pick<DatabaseSync, "exec" | "prepare" | "isTransaction">;

export class SqliteGuard {
  readonly own: OwnConnection;
  readonly #database: DatabaseSync;
  /** Whether a command runs. */
  #isActive = false;
  #refusal: string | null = null;
  /** One that is left unfinished would hold up the commit, until it is collected as garbage. */
  #iterators: Iterator<unknown>[] = [];

  constructor(database: DatabaseSync) {
    this.#database = database;
    this.own = {
      exec: database.exec.bind(database),
      prepare: database.prepare.bind(database),
      get isTransaction(): boolean {
        return database.isTransaction;
      },
    };
    for (const name of [...UNSTEADY, ...NOW]) {
      database.function(name, { varargs: UNSTEADY.includes(name) }, () => {
        throw new Error(`${name} differs between servers: put the value into the command`);
      });
    }
    database.setAuthorizer((action, ...about) => {
      const refusal = this.#isActive ? refusalOf(action, about) : null;
      this.#refusal ??= refusal;
      return refusal === null ? constants.SQLITE_OK : constants.SQLITE_DENY;
    });
    this.#guardStatements();
  }

  /** Runs a command in the transaction that the caller has begun. */
  run<A>(work: (database: DatabaseSync) => A): A {
    [this.#isActive, this.#refusal] = [true, null];
    try {
      const result = work(this.#database);
      this.#assertInTransaction();
      return result;
    } catch (error) {
      const isRefused = this.#refusal !== null && /not authorized/.test(`${Object(error).message}`);
      throw isRefused ? new Error(`a command must not ${this.#refusal}`) : error;
    } finally {
      this.#isActive = false;
      for (const it of this.#iterators.splice(0)) it.return?.();
    }
  }

  /** A conflict clause or a trigger can roll it back. What follows would then commit by itself. */
  #assertInTransaction(): void {
    // First, because this throws if an install has closed it: that is no failure of the command.
    const { isTransaction } = this.#database;
    if (!this.#isActive) throw new Error("use `db` only during the call that gets it");
    if (!isTransaction) throw new Error("the command has ended its transaction");
  }

  #guardStatements(): void {
    const database = this.#database;
    const guarded = (target: object, names: readonly string[]): PropertyDescriptorMap =>
      Object.fromEntries(names.map((name) => [name, { value: this.#guarded(target, name) }]));
    const statements = Object.getPrototypeOf(database.prepare("SELECT 1")) as object;
    const own: object = Object.create(
      statements,
      guarded(statements, ["run", "get", "all", "iterate"]),
    );
    const shared = Object.getPrototypeOf(database) as DatabaseSync;
    Object.defineProperties(database, guarded(shared, ["exec", "applyChangeset"]));
    database.prepare = (...given): StatementSync =>
      Object.setPrototypeOf(shared.prepare.apply(database, given), own);
    database.createTagStore = (): never => {
      throw new TypeError("a command must not use a tag store: use `prepare`");
    };
  }

  #guarded(prototype: object, name: string): (...given: unknown[]) => unknown {
    const before = ([first]: readonly unknown[]): void => {
      this.#assertInTransaction();
      if (name === "applyChangeset") assertWellFormed(first as Uint8Array);
    };
    const after = (result: unknown): void => {
      if (name === "iterate") this.#iterators.push(result as Iterator<unknown>);
    };
    return function (this: unknown, ...given) {
      before(given);
      const result: unknown = Reflect.apply(Reflect.get(prototype, name), this, given);
      after(result);
      return result;
    };
  }
}
