/** The tables that `sqliteMachine` keeps beside the program's, and foreign keys among them all. */

import type { OpenedMachine } from "../../state-machine/index.ts";
import { StrictRefusal } from "../machine/strictness.ts";
import { fail, OTHER_RELEASE } from "../storage/errors.ts";
import type { OwnConnection } from "./sqlite-guard.ts";

export const FORMAT = 1;
export const TABLES = `
  CREATE TABLE quorate_machine (format INTEGER, owner TEXT, applied INTEGER);
  CREATE TABLE quorate_sessions (key INTEGER PRIMARY KEY, text TEXT, used INTEGER);
  CREATE INDEX quorate_sessions_used ON quorate_sessions (used);`;
export const SET_OWNER = "UPDATE quorate_machine SET owner = ?";

export function positionOf(database: OwnConnection, path: string): OpenedMachine {
  const has = "SELECT 1 FROM sqlite_schema WHERE name = 'quorate_machine'";
  const row =
    database.prepare(has).get() && database.prepare("SELECT * FROM quorate_machine").get();
  if (!row)
    fail(
      path,
      "it has data that no log has made",
      "give the name of a new file, and bring this one in by `importSqlite`",
    );
  if (row["format"] !== FORMAT) {
    fail(path, `its format is ${row["format"]}, not ${FORMAT}`, OTHER_RELEASE);
  }
  return { index: Number(row["applied"]), owner: String(row["owner"]) };
}

/** With a foreign key to the table that holds the index, every later command would fail. */
export const KEYS_TO_POSITION = `
  SELECT it.name FROM sqlite_schema AS it, temp.pragma_foreign_key_list(it.name) AS link
  WHERE it.type = 'table' AND link."table" = 'quorate_machine' COLLATE NOCASE`;

export function assertForeignKeys(database: OwnConnection): void {
  const broken = database
    .prepare('SELECT "table", parent FROM temp.pragma_foreign_key_check')
    .get();
  if (broken === undefined) return;
  const { table, parent } = broken;
  throw new Error(`the migration leaves a row of ${table} whose FOREIGN KEY is not in ${parent}`);
}

export function assertNoKeyToPosition(database: OwnConnection): void {
  if (database.prepare(KEYS_TO_POSITION).get() === undefined) return;
  throw new StrictRefusal("a command must not make a FOREIGN KEY to quorate_machine");
}
