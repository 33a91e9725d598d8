/** An error in a TLA+ module, with an excerpt of its source. */
import { readText } from "../../lib/text/read.ts";
import type { Span, TlaError } from "../../tla-checker/syntax/tree.ts";

/** The message with its place, and the lines there. */
export function errorLines(error: TlaError): readonly string[] {
  return [...error.message.split("\n"), ...excerpt(error.at)];
}

/** The source line, with carets under the span. */
function excerpt(at: Span | null): readonly string[] {
  if (at === null) return [];
  let line: string | undefined;
  try {
    line = readText(at.file).split(/\r?\n/)[at.line - 1];
  } catch {
    return [];
  }
  if (line === undefined) return [];
  const end = at.endLine === at.line ? at.endColumn : line.length;
  const number = String(at.line);
  const indent = line.slice(0, at.column - 1).replace(/[^\t]/g, " ");
  return [
    `  ${number} | ${line}`,
    `  ${" ".repeat(number.length)} | ${indent}${"^".repeat(Math.max(1, end - at.column + 1))}`,
  ];
}
