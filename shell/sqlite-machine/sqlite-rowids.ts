/**
 * Lets `run` of a statement succeed with a rowid beyond 2^53, such as a snowflake id. Some releases
 * of Node round that rowid, and others throw after the row is written. All servers must agree.
 */
import type { StatementResultingChanges, StatementSync } from "node:sqlite";

const withBigInts = new WeakSet<StatementSync>();

/** Node does not tell whether a statement reads big integers. */
export function noteBigInts(statement: StatementSync, isOn: unknown): void {
  if (isOn === true) withBigInts.add(statement);
  else withBigInts.delete(statement);
}

/** Calls `run`. The rowid is rounded, unless the program has asked for big integers. */
export function runWithAnyRowid(
  native: StatementSync,
  statement: StatementSync,
  run: () => unknown,
): unknown {
  if (withBigInts.has(statement)) return run();
  native.setReadBigInts.call(statement, true);
  try {
    const result = run() as StatementResultingChanges;
    result.changes = Number(result.changes);
    result.lastInsertRowid = Number(result.lastInsertRowid);
    return result;
  } finally {
    native.setReadBigInts.call(statement, false);
  }
}
