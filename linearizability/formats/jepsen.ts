/**
 * Jepsen's `jepsen.log` and `history.txt`: an event a line, among lines of other kinds.
 *
 *   INFO  jepsen.util - 2	:invoke	:cas	[3 0]
 *   INFO  jepsen.util - 2	:info	:cas	[3 0]	:timeout
 */
import { ednForm } from "./edn.ts";
import { eventTypes, type HistoryError, type HistoryEvent } from "./events.ts";
import { FormError, Scanner } from "./scanner.ts";
import { ValueReader } from "./values.ts";

/** The log prefix before the number of a client process. */
const PREFIX = /^\s*(?=\d+\s+:)|\bjepsen\.(?:util|print):?\s+(?:-\s+)?(?=\d+(?:\s|$))/;
const COLUMNS = /^(\d+)\s+:(\S+)\s+:(\S+)\s+(\S.*)$/s;
/** An event after any prefix. Skipping one could hide a violation. */
const ANY_EVENT = /(?<!\S)(?!:nemesis\s|\S*:type\s)\S+\s+:(?:invoke|ok|fail|info)\s+:/;

export function isJepsenLog(text: string): boolean {
  return /\bjepsen\.(?:util|print)\b|^[ \t]*\d+[ \t]+:invoke\s/m.test(text);
}

/** Reads the events of clients; other lines are skipped. */
export function parseJepsen(text: string): readonly HistoryEvent[] | HistoryError {
  const events: HistoryEvent[] = [];
  const values = new ValueReader();
  let line = 1;
  for (const [content] of text.matchAll(/[^\n]+|\n/g)) {
    if (content === "\n") line++;
    const prefix = PREFIX.exec(content);
    if (prefix === null) {
      if (!ANY_EVENT.test(content)) continue;
      return { line, fault: "an event, but not of a numbered process after jepsen.util" };
    }
    const event = eventOf(content.slice(prefix.index + prefix[0].length).trimEnd(), line, values);
    if (typeof event === "string") return { line, fault: event };
    events.push(event);
  }
  return events;
}

/** A string result is an error message. */
function eventOf(columns: string, line: number, values: ValueReader): HistoryEvent | string {
  const [, process, written, f = "", rest = ""] = COLUMNS.exec(columns) ?? [];
  if (process === undefined) return "expected process, :type, :operation and value";
  const type = eventTypes.find((it) => it === written);
  if (type === undefined) return `expected one of :${eventTypes.join(", :")}, found :${written}`;
  const event = { line, process, type, f, key: undefined, value: undefined };
  if (type === "fail" || type === "info") return event;
  const scanner = new Scanner(rest);
  try {
    const value = values.data(ednForm(scanner));
    // A tab begins the column of the error.
    if (scanner.take(/ *(?:[\t;]|$)/y) === null) throw scanner.expected("the end of the line");
    return { ...event, value };
  } catch (error) {
    if (!(error instanceof FormError)) throw error;
    return `in the value, column ${error.at + 1}: ${error.message}`;
  }
}
