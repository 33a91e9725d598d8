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
const TO_LOCAL = /^localtime(\0|$)/i;
const TO_UTC = /^utc(\0|$)/i;
/** 'utc' does nothing to such a time. For +00:00, that depends on the version of SQLite. */
const WITH_ZONE = /^\d{4}-\d\d-\d\d[ T][\d:.]+ *([Zz]|[+-](?!00:00)\d\d:\d\d) *$/;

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
  return statement.get(...given)?.["value"] ?? null;
}

function usesClock(name: string, given: readonly SQLOutputValue[]): boolean {
  if (given.length === 0 || given[0] === null) return false;
  const texts = given.map((it) => String(ArrayBuffer.isView(it) ? Buffer.from(it) : it));
  if (name === "timediff") return texts.some((it) => NOW.test(it));
  const [time = "now", ...modifiers] = name === "strftime" ? texts.slice(1) : texts;
  if (NOW.test(time) || modifiers.some((it) => TO_LOCAL.test(it))) return true;
  return modifiers.some((it) => TO_UTC.test(it)) && !WITH_ZONE.test(time);
}

interface DateRules {
  /** The program's own functions. */
  readonly spared: ReadonlySet<string>;
  readonly isUtf8: boolean;
  readonly refuse: (what: string) => never;
}

/** Other replicas run SQLite's own function, so this gives exactly its result, or none. */
function resultOf(
  name: string,
  given: readonly SQLOutputValue[],
  rules: DateRules,
): SQLOutputValue {
  if (usesClock(name, given))
    rules.refuse(`use the clock or the time zone, as ${name}() does here`);
  if (!rules.isUtf8 && given.some(ArrayBuffer.isView)) {
    rules.refuse(`give ${name}() a blob in a database of UTF-16`);
  }
  const result = computed(name, given);
  // Node has put it in the place of bytes that it cannot decode.
  if (typeof result === "string" && result.includes("\ufffd")) {
    rules.refuse(`give ${name}() a format with invalid UTF-8 or U+FFFD`);
  }
  return result;
}

/** This lasts as long as the connection. */
export function replaceDateFunctions(
  database: Pick<DatabaseSync, "function">,
  rules: DateRules,
): void {
  const options = { deterministic: true, useBigIntArguments: true };
  for (const name of [...DATE_FUNCTIONS, "strftime", "timediff"]) {
    if (rules.spared.has(name)) continue;
    const call = (...given: SQLOutputValue[]): SQLOutputValue => resultOf(name, given, rules);
    if (name === "timediff") database.function(name, options, (to, from) => call(to, from));
    else database.function(name, { ...options, varargs: true }, call);
  }
}
