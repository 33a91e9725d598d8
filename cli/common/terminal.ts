/** Terminal capabilities, colours, and safe printing. */

import { styleText } from "node:util";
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

/** The colours of terms 1, 2, ..., and then from the start. */
const TERM_COLOURS = ["blue", "yellow", "green", "magenta", "cyan"] as const;

/** Until this process colours something, a colour in its output comes from a user's text. */
let usesColour = false;

function coloured(text: string, style: Parameters<typeof styleText>[0]): string {
  usesColour = true;
  // The caller has already decided that its stream can show colours.
  return styleText(style, printable(text), { validateStream: false });
}

/** Paints a chart: a colour for each term, red for what to look at. */
function chartInk(text: string, tone: Tone): string {
  if (tone === 0) return text;
  if (tone === "mark") return coloured(text, ["bold", "red"]);
  if (tone === "dim") return coloured(text, "dim");
  return coloured(text, TERM_COLOURS[(tone - 1) % TERM_COLOURS.length] ?? []);
}

/** How to emphasise, where colours can be shown. */
export function paint(canColor: boolean): Paint {
  return (text, colour) => (canColor ? coloured(text, ["bold", colour]) : text);
}

/** Whether a line on standard error can be rewritten in place. */
export function canRewrite(): boolean {
  return process.stderr.isTTY === true && process.env["TERM"] !== "dumb";
}

/** Rewrites the last line of the terminal; an empty text clears it. */
export function rewrite(text: string): void {
  process.stderr.write(`\r\u001b[2K${text.slice(0, (process.stderr.columns || PLAIN_WIDTH) - 1)}`);
}

/** A pattern for `inner` between the codes that turn a style on and off. */
const styled = (on: string, inner: string, off: string): string =>
  `\u001b\\[${on}m${inner}\u001b\\[${off}m`;
const PLAIN = "\\P{Cc}*";
const IN_COLOUR = styled("3[1-6]", PLAIN, "39");
/** A piece of a line as `paint` and `chartInk` colour it. */
const PAINTED = new RegExp(
  `(${styled("1", IN_COLOUR, "22")}|${IN_COLOUR}|${styled("2", PLAIN, "22")})`,
  "u",
);

/** Prints lines to standard output. Control characters are escaped, but for our colours. */
export function printLines(lines: readonly string[]): void {
  const text = lines.join("\n");
  const pieces = usesColour ? text.split(PAINTED) : [text];
  process.stdout.write(`${pieces.map((it, at) => (at % 2 ? it : printable(it))).join("")}\n`);
}
