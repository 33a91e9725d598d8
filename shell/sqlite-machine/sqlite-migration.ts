/** Foreign keys while tables are rebuilt. */
import { constants, type DatabaseSync } from "node:sqlite";
import { StrictRefusal } from "../replica/strictness.ts";
import { quoted } from "./sqlite-rows.ts";
import { type About, changedTable, TO_MIGRATE } from "./sqlite-rules.ts";

type Connection = Pick<DatabaseSync, "prepare">;

const CHILDREN = `
  SELECT it.name AS child, link."from" AS field
  FROM sqlite_schema AS it, pragma_foreign_key_list(it.name) AS link
  WHERE it.type = 'table' AND link.on_delete IN ('CASCADE', 'SET NULL', 'SET DEFAULT')`;

export function assertForeignKeys(database: Connection): void {
  const broken = database.prepare('SELECT "table", parent FROM pragma_foreign_key_check').get();
  if (broken === undefined) return;
  const { table, parent } = broken;
  throw new Error(`the migration leaves a row of ${table} whose FOREIGN KEY is not in ${parent}`);
}

/** With a foreign key to the table that holds the index, every later command would fail. */
export function assertNoKeyToPosition(database: Connection): void {
  const keys = `SELECT 1 FROM sqlite_schema AS it, pragma_foreign_key_list(it.name) AS link
    WHERE it.type = 'table' AND link."table" = 'quorate_machine' COLLATE NOCASE`;
  if (database.prepare(keys).get() === undefined) return;
  throw new StrictRefusal("a command must not make a FOREIGN KEY to quorate_machine");
}

/** `DROP TABLE` first deletes all rows, and so runs the `ON DELETE` of other tables. */
export class DropWatch {
  #dropping: string | null = null;
  /** The drops that have reached another table. */
  readonly #reached: { readonly parent: string; readonly child: string }[] = [];

  /** Takes all that an authorizer is asked. A drop ends with a change of SQLite's own tables. */
  saw(action: number, about: About): void {
    if (action === constants.SQLITE_DROP_TABLE) this.#dropping = `${about[0]}`;
    if (this.#dropping === null) return;
    const table = changedTable(action, about);
    if (table === "sqlite_master") this.#dropping = null;
    else if (table !== "" && table !== this.#dropping && !table.startsWith("sqlite_")) {
      this.#reached.push({ parent: this.#dropping, child: table });
    }
  }

  /** Compares the tables that are left `after` a command with what they were `before` it. */
  assertNoLoss(before: () => Connection, after: Connection): void {
    const last = this.#reached.at(-1);
    if (last === undefined) return;
    const links = before().prepare(CHILDREN).all();
    for (const { child, field } of links) {
      const count = (database: Connection): number => references(database, `${child}`, `${field}`);
      if (count(after) < count(before())) refuseDrop(last.parent, `${child}`);
    }
    // A child that the command has made, renamed or linked has nothing to be compared with.
    for (const { parent, child } of this.#reached) {
      const isNew = links.every((it) => it["child"] !== child);
      if (isNew && hasRows(before(), parent)) refuseDrop(parent, child);
    }
  }
}

function refuseDrop(parent: string, child: string): never {
  const what = `drop ${parent}, since ON DELETE changes rows of ${child}`;
  throw new StrictRefusal(`a command must not ${what}: ${TO_MIGRATE}`);
}

function hasRows(database: Connection, table: string): boolean {
  if (database.prepare("SELECT 1 FROM pragma_table_xinfo(?)").get(table) === undefined)
    return false;
  return database.prepare(`SELECT 1 FROM ${quoted(table)}`).get() !== undefined;
}

/** How many rows have neither NULL nor the default in `field`; infinite without the table. */
function references(database: Connection, table: string, field: string): number {
  const columns = database.prepare("SELECT * FROM pragma_table_xinfo(?)").all(table);
  if (columns.length === 0) return Number.POSITIVE_INFINITY;
  const column = columns.find(({ name }) => name === field);
  const resets = `SELECT 1 FROM pragma_foreign_key_list(?)
    WHERE "from" = ? AND on_delete = 'SET DEFAULT'`;
  const unset = database.prepare(resets).get(table, field) ? column?.["dflt_value"] : null;
  const counted = column ? `nullif(${quoted(field)}, ${unset})` : "*";
  return Number(
    database.prepare(`SELECT count(${counted}) AS n FROM ${quoted(table)}`).get()?.["n"],
  );
}
