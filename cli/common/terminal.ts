/** Terminal capabilities, colours, and safe printing. */

import { printable } from "../../lib/text/printable.ts";
import type { Screen, Tone } from "../../model-checker/raft/trace/render/sequence.ts";

const PLAIN_WIDTH = 80;
const WIDEST = 120;

/** The width of standard output, its Unicode support, and its colours. */
export function screen(
  canColor: boolean,
  env = process.env,
  columns = process.stdout.columns,
): Screen {
  const locale = env["LC_ALL"] || env["LC_CTYPE"] || env["LANG"] || "";
  const unicode = process.platform === "win32" || /utf-?8/i.test(locale);
  const width = Math.min(columns || PLAIN_WIDTH, WIDEST);
  return { width, unicode, ...(canColor ? { ink: chartInk } : {}) };
}

/** Text in bold and in a colour, or as it is. */
export type Paint = (text: string, colour: "red" | "green" | "yellow") => string;

const CODES = { red: 31, green: 32, yellow: 33 };

/** The colours of terms 1, 2, ...: blue, yellow, green, magenta, cyan, then from the start. */
const TERM_CODES = [34, 33, 32, 35, 36];

/** Until this process colours something, a colour in its output comes from a user's text. */
let usesColour = false;

function coloured(text: string, code: string): string {
  usesColour = true;
  return `\u001b[${code}m${printable(text)}\u001b[0m`;
}

/** Paints a chart: a colour for each term, red for what to look at. */
function chartInk(text: string, tone: Tone): string {
  if (tone === 0) return text;
  const ofTerm = typeof tone === "number" ? TERM_CODES[(tone - 1) % TERM_CODES.length] : 0;
  const code = tone === "mark" ? "1;31" : tone === "dim" ? "2" : ofTerm;
  return coloured(text, `${code}`);
}

/** How to emphasise, where colours can be shown. */
export function paint(canColor: boolean): Paint {
  return (text, colour) => (canColor ? coloured(text, `1;${CODES[colour]}`) : text);
}

/** Whether a line on standard error can be rewritten in place. */
export function canRewrite(): boolean {
  return process.stderr.isTTY === true && process.env["TERM"] !== "dumb";
}

/** Rewrites the last line of the terminal; an empty text clears it. */
export function rewrite(text: string): void {
  process.stderr.write(`\r\u001b[2K${text.slice(0, (process.stderr.columns || PLAIN_WIDTH) - 1)}`);
}

const ESCAPE = "\u001b";
/** A piece of a line as `paint` and `chartInk` colour it. */
const PAINTED = new RegExp(`(${ESCAPE}\\[(?:2|(?:1;)?3[1-6])m\\P{Cc}*${ESCAPE}\\[0m)`, "u");

/** Prints lines to standard output. Control characters are escaped, but for our colours. */
export function printLines(lines: readonly string[]): void {
  const text = lines.join("\n");
  const pieces = usesColour ? text.split(PAINTED) : [text];
  process.stdout.write(`${pieces.map((it, at) => (at % 2 ? it : printable(it))).join("")}\n`);
}
