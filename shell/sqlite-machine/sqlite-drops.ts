/** `DROP TABLE` first deletes all rows, and so runs the `ON DELETE` of other tables. */
import type { DatabaseSync } from "node:sqlite";
import { StrictRefusal } from "../machine/strictness.ts";
import { quoted } from "./sqlite-rows.ts";
import { TO_MIGRATE } from "./sqlite-rules.ts";
import { nameOf, tokensOf } from "./sqlite-tokens.ts";

type Connection = Pick<DatabaseSync, "prepare">;

const LINKS_TO = `
  SELECT it.name AS child, link.id, link."from" AS field, link.on_delete AS action
  FROM sqlite_schema AS it, temp.pragma_foreign_key_list(it.name) AS link
  WHERE it.type = 'table' AND link."table" = ? COLLATE NOCASE
    AND link.on_delete IN ('CASCADE', 'SET NULL', 'SET DEFAULT')`;

export interface SqlPart {
  readonly sql: string;
  /** The table, if this part is a `DROP TABLE`. */
  readonly drops?: string;
}

/** Each `DROP TABLE` becomes a part of its own. No trigger has one, so no statement is cut. */
export function* cutAtDrops(given: string): Generator<SqlPart> {
  // SQLite reads no further.
  const [sql = ""] = given.split("\0", 1);
  let done = 0;
  let start = 0;
  let head: string[] = [];
  let last = "";
  // The ending closes any comment, and the last statement.
  for (const { text, at } of tokensOf(`${sql} --*/\n;`)) {
    if (text !== ";") {
      if (head.length < 2) head.push(text.toLowerCase());
      last = text;
      continue;
    }
    if (head.join(" ") === "drop table") {
      yield { sql: sql.slice(done, start) };
      done = at + 1;
      yield { sql: sql.slice(start, done), drops: nameOf(last) };
    }
    start = at + 1;
    head = [];
  }
  yield { sql: sql.slice(done) };
}

export function hasTable(database: Connection, name: string): boolean {
  const sql =
    "SELECT 1 FROM sqlite_schema WHERE type IN ('table', 'view') AND name = ? COLLATE NOCASE";
  return database.prepare(sql).get(name) !== undefined;
}

/** The other tables with rows that a drop of `table` would reach now. */
export function reachedBy(database: Connection, table: string): readonly string[] {
  const hasRow = (name: string, where: string): boolean =>
    database.prepare(`SELECT 1 FROM ${quoted(name)} WHERE ${where}`).get() !== undefined;
  const reached: string[] = [];
  const emptied = new Set(hasTable(database, table) ? [table] : []);
  for (const parent of emptied) {
    const links = database.prepare(LINKS_TO).all(parent);
    for (const { child, id, action } of links) {
      const name = nameOf(quoted(child));
      const key = links.filter((it) => it["child"] === child && it["id"] === id);
      const refers = key.map(({ field }) => `${quoted(field)} NOTNULL`).join(" AND ");
      if (name === table || !hasRow(parent, "1") || !hasRow(name, refers)) continue;
      reached.push(name);
      if (action === "CASCADE") emptied.add(name);
    }
  }
  return reached;
}

/** The drops of one command. They may reach only tables that it drops too. */
export class DropWatch {
  readonly #reached: { readonly parent: string; readonly child: string; isDropped: boolean }[] = [];

  dropped(parent: string, children: readonly string[]): void {
    for (const it of this.#reached) it.isDropped ||= it.child === parent;
    for (const child of children) this.#reached.push({ parent, child, isDropped: false });
  }

  assertNoLoss(database: Connection): void {
    // A child that is there again may have been rebuilt from what was left of it.
    const loss = this.#reached.find((it) => !it.isDropped || hasTable(database, it.child));
    if (loss === undefined) return;
    const what = `drop ${loss.parent}, since ON DELETE changes rows of ${loss.child}`;
    throw new StrictRefusal(`a command must not ${what}: ${TO_MIGRATE}`);
  }
}
