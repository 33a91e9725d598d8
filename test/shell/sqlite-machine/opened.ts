/** A SQLite machine without a server, whose commands are SQL or functions. */
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { onTestFinished } from "vitest";
import { type Strictness, withStrictness } from "../../../shell/machine/strictness.ts";
import { sqliteMachine } from "../../../shell/sqlite-machine/sqlite-machine.ts";
import { newFolder } from "../../tools/folders.ts";

export type Work = string | ((db: DatabaseSync) => unknown);

export async function opened(
  schema = "CREATE TABLE t (n INTEGER PRIMARY KEY AUTOINCREMENT, x UNIQUE)",
  file = join(newFolder(), "db"),
) {
  let work: Work = "";
  let index = 0;
  const machine = sqliteMachine({
    file,
    schema,
    isMigration: (text) => text.startsWith("/* migration */"),
    apply: (db) => (typeof work === "string" ? db.exec(work) : work(db)),
  });
  await machine.open("n1");
  onTestFinished(() => machine.close?.());
  const view = () => machine.view?.() as DatabaseSync;
  const apply = (given: Work, strictness: Strictness = "judging") => {
    work = given;
    return withStrictness(strictness, () => machine.apply(String(given), ++index, 0));
  };
  const values = (sql = "SELECT x FROM t") => view().prepare(sql).all().flatMap(Object.values);
  const failureOf = (given: Work, strictness?: Strictness) => {
    try {
      apply(given, strictness);
    } catch (error) {
      return error as Error;
    }
    throw new Error("it has not failed");
  };
  const reopen = async () => {
    await machine.close?.();
    await machine.open("n1");
  };
  return { machine, file, view, apply, values, failureOf, reopen };
}

export function ignoring(work: () => unknown): void {
  try {
    work();
  } catch {}
}
