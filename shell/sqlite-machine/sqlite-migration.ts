/** Foreign keys while tables are rebuilt. */
import type { DatabaseSync } from "node:sqlite";
import { StrictRefusal } from "../outcomes/strictness.ts";

type Connection = Pick<DatabaseSync, "prepare">;

/** With a foreign key to the table that holds the index, every later command would fail. */
export const KEYS_TO_POSITION = `
  SELECT it.name FROM sqlite_schema AS it, temp.pragma_foreign_key_list(it.name) AS link
  WHERE it.type = 'table' AND link."table" = 'quorate_machine' COLLATE NOCASE`;

export function assertForeignKeys(database: Connection): void {
  const broken = database
    .prepare('SELECT "table", parent FROM temp.pragma_foreign_key_check')
    .get();
  if (broken === undefined) return;
  const { table, parent } = broken;
  throw new Error(`the migration leaves a row of ${table} whose FOREIGN KEY is not in ${parent}`);
}

export function assertNoKeyToPosition(database: Connection): void {
  if (database.prepare(KEYS_TO_POSITION).get() === undefined) return;
  throw new StrictRefusal("a command must not make a FOREIGN KEY to quorate_machine");
}
