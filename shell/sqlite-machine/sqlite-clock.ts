/**
 * SQLite's date functions without the clock and the time zone. Only their arguments tell, which may
 * come from a parameter or a row. So they are replaced, and another connection computes them.
 */
import { DatabaseSync, type SQLOutputValue, type StatementSync } from "node:sqlite";

/** Without an argument, these give the present time. */
export const DATE_FUNCTIONS: readonly string[] = [
  "date",
  "time",
  "datetime",
  "julianday",
  "unixepoch",
];
const NOW = /^(now|subsec|subsecond)(\0|$)/i;
const ZONE = /^(localtime|utc)(\0|$)/i;

let calculator: DatabaseSync | undefined;
const statements = new Map<string, StatementSync>();

function computed(name: string, given: readonly SQLOutputValue[]): SQLOutputValue {
  const sql = `SELECT ${name}(${given.map(() => "?")}) AS value`;
  let statement = statements.get(sql);
  if (statement === undefined) {
    calculator ??= new DatabaseSync(":memory:");
    statement = calculator.prepare(sql);
    statement.setReadBigInts(true);
    statements.set(sql, statement);
  }
  // Node 24.10 would bind an empty blob as NULL.
  const bound = given.map((it) => (ArrayBuffer.isView(it) && it.length === 0 ? "" : it));
  return statement.get(...bound)?.["value"] ?? null;
}

function usesClock(name: string, given: readonly SQLOutputValue[]): boolean {
  if (given.length === 0) return false;
  const texts = given.map((it) => String(ArrayBuffer.isView(it) ? Buffer.from(it) : it));
  if (name === "timediff") return texts.some((it) => NOW.test(it));
  const [time = "now", ...modifiers] = name === "strftime" ? texts.slice(1) : texts;
  return NOW.test(time) || modifiers.some((it) => ZONE.test(it));
}

/** This lasts as long as the connection. The functions in `spared` are the program's own. */
export function replaceDateFunctions(
  database: Pick<DatabaseSync, "function">,
  spared: ReadonlySet<string>,
  onClock: (name: string) => never,
): void {
  const options = { deterministic: true, useBigIntArguments: true };
  for (const name of [...DATE_FUNCTIONS, "strftime", "timediff"]) {
    if (spared.has(name)) continue;
    const call = (...given: SQLOutputValue[]): SQLOutputValue =>
      usesClock(name, given) ? onClock(name) : computed(name, given);
    if (name === "timediff") database.function(name, options, (to, from) => call(to, from));
    else database.function(name, { ...options, varargs: true }, call);
  }
}
