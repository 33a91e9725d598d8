/** The history formats, and their detection. */

import { ednRecords } from "./edn.ts";
import {
  type Call,
  callsOf,
  type HistoryError,
  type HistoryEvent,
  isHistoryError,
} from "./events.ts";
import { isJepsenLog, parseJepsen } from "./jepsen.ts";
import { jsonRecords } from "./json.ts";
import { parseRecords } from "./records.ts";
import { Scanner } from "./scanner.ts";

export type HistoryFormat = "json" | "jepsen" | "porcupine";
export const historyFormats: readonly HistoryFormat[] = ["json", "jepsen", "porcupine"];

const PARSERS: Readonly<
  Record<HistoryFormat, (text: string) => readonly HistoryEvent[] | HistoryError>
> = {
  json: (text) => parseRecords(text, jsonRecords(text)),
  jepsen: parseJepsen,
  porcupine: (text) => parseRecords(text, ednRecords(text)),
};

/** The format of a text, by its first lines; null where it is none of them. */
export function formatOf(text: string): HistoryFormat | null {
  const scanner = new Scanner(text);
  while (scanner.take(/[\s,[(]+|;[^\n\r]*/y) !== null);
  if (scanner.take(/#_|(?:#[\w./-]+\s*)?\{[\s,]*[:;#]/y) !== null) return "porcupine";
  if (scanner.peek() === "{" || scanner.peek() === "]") return "json";
  return isJepsenLog(text) ? "jepsen" : null;
}

/**
 * Parses the calls of a history. Never throws: malformed input gives a `HistoryError`. So does a
 * text without operations, which would pass vacuously.
 */
export function parseHistory(
  text: string,
  format: HistoryFormat | "auto" = "auto",
): readonly Call[] | HistoryError {
  if (format !== "auto" && !historyFormats.includes(format)) {
    const fault = `expected the format auto, ${historyFormats.join(", ")}; found ${format}`;
    return { line: 1, fault };
  }
  const content = text.replace(/^\uFEFF/, "").replace(/\r\n?/g, "\n");
  if (content.trim() === "") return { line: 1, fault: "the history is empty" };
  const actual = format === "auto" ? formatOf(content) : format;
  if (actual === null) {
    const error = 'expected JSON lines, EDN maps or lines with "jepsen.util"; found none of them';
    return { line: 1, fault: error };
  }
  const events = PARSERS[actual](content);
  if (isHistoryError(events)) return events;
  if (events.length === 0) return { line: 1, fault: "there is no operation in it" };
  return callsOf(events);
}
