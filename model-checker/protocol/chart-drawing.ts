/**
 * Draws a chart of messages as SVG elements: a column for each process, and time runs down. Raft
 * and a user's protocols share this drawing, and each adds its own words.
 */
import { escaped } from "../../lib/text/html.ts";
import { STYLE, toneOf } from "./chart-style.ts";

/** How a lifeline looks: `role` decides its thickness, and `term` its colour. */
export interface Look {
  readonly role: "leader" | "candidate" | "pre-candidate" | "follower" | "down";
  readonly term: number;
}

/** A message that arrives, or is lost on its way. */
export interface Arrow {
  /** Columns. */
  readonly from: number;
  readonly to: number;
  /** It decides the colour. */
  readonly term: number;
  /** The step in which it was sent, or 0 if no step has sent it. */
  readonly sentIn: number;
  readonly isLost: boolean;
  readonly isIgnored: boolean;
}

/** One step. */
export interface DrawnRow {
  /** From 1. */
  readonly number: number;
  /** The processes after it. */
  readonly statuses: readonly Look[];
  /** The column of the process that took the step; null for a step of the network. */
  readonly at: number | null;
  readonly sign: "crash" | "restart" | "event";
  readonly flight: Arrow | null;
  /** The explanation of the violation names this step. */
  readonly isMarked: boolean;
}

/** Where things are: the column of a process, and the height of a step. */
export interface Layout {
  readonly width: number;
  readonly x: (column: number) => number;
  readonly y: (step: number) => number;
}

// All lengths are pixels of the picture in full size.
export const MARGIN = 28;
export const ROW = 25;
/** Between two lines of a sentence. */
const LINE = 20;

/** The height of the start of a run, below a title and so many lines. */
export function topBelow(sentence: readonly string[]): number {
  return MARGIN + 56 + sentence.length * LINE;
}

/** A whole picture: `drawing` on paper, below a title and the lines of a sentence. */
export function framed(
  { width, height }: { readonly width: number; readonly height: number },
  title: string,
  sentence: readonly string[],
  drawing: readonly string[],
): string {
  const frame = { class: "paper", x: 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 12 };
  const all = [
    tag("title", {}, xmlText(title)),
    STYLE,
    tag("rect", frame),
    textAt(MARGIN, MARGIN + 10, title, "bad title"),
    ...sentence.map((line, i) => textAt(MARGIN, MARGIN + 34 + i * LINE, line)),
    ...drawing,
  ];
  const size = { viewBox: `0 0 ${width} ${height}`, width, height };
  const root = { xmlns: "http://www.w3.org/2000/svg", ...size, role: "img" };
  return `${tag("svg", root, `\n${all.join("\n")}\n`)}\n`;
}

type Attributes = Readonly<Record<string, string | number>>;

export function tag(name: string, attributes: Attributes, content = ""): string {
  const given = Object.entries(attributes).map(([key, value]) => ` ${key}="${value}"`);
  const start = `<${name}${given.join("")}`;
  return content === "" ? `${start}/>` : `${start}>${content}</${name}>`;
}

/** XML allows no control characters, which a user's value may contain. */
function xmlText(text: string): string {
  return escaped(text.replace(/\p{Cc}/gu, " "));
}

export function textAt(x: number, y: number, text: string, style = ""): string {
  return tag("text", { x, y, ...(style === "" ? {} : { class: style }) }, xmlText(text));
}

export function path(style: string, d: string): string {
  return tag("path", { class: style, d });
}

/** Marks each step that the sentence names. */
export function bandsOf(rows: readonly DrawnRow[], { width, y }: Layout): readonly string[] {
  return rows
    .filter(({ isMarked }) => isMarked)
    .map(({ number }) => {
      const top = y(number) - ROW / 2;
      return tag("rect", { class: "band", x: 1, y: top, width: width - 2, height: ROW });
    });
}

/** The lifelines of processes that begin as `start`, and the arrows of all messages. */
export function linesOf(
  start: readonly Look[],
  rows: readonly DrawnRow[],
  layout: Layout,
): readonly string[] {
  const looks = [start, ...rows.map((row) => row.statuses)];
  return [
    ...start.flatMap((_, column) => lifelineOf(looks, column, layout)),
    ...rows.flatMap((row) => (row.flight === null ? [] : [arrowOf(row.flight, row, layout)])),
  ];
}

/** A segment for each stretch with the same look. */
function lifelineOf(
  looks: readonly (readonly Look[])[],
  column: number,
  { x, y }: Layout,
): readonly string[] {
  const statuses = looks.map((all) => all[column]);
  const lines: string[] = [];
  let from = 0;
  statuses.forEach((was, i) => {
    const is = statuses[i + 1];
    if (was === undefined || (was.role === is?.role && was.term === is.term)) return;
    const until = is === undefined ? y(i) + ROW / 2 : y(i + 1);
    const style = `line ${was.role} ${toneOf(was.term)}`;
    if (was.role !== "down") lines.push(path(style, `M${x(column)} ${y(from)}V${until}`));
    from = i + 1;
  });
  return lines;
}

/** Half of the thickness of a lifeline. */
const HALF: Readonly<Record<Look["role"], number>> = {
  leader: 4,
  candidate: 3,
  "pre-candidate": 3,
  follower: 1,
  down: 0,
};

/** How far a message of a process to itself bends away from its lifeline. */
const BEND = 26;
/** How far from the lifeline of its receiver a lost message ends. */
export const LOSS_GAP = 16;

/** From when a message was sent to when it arrived. A lost one ends short of its receiver. */
function arrowOf(flight: Arrow, { number, statuses }: DrawnRow, { x, y }: Layout): string {
  const { from, to, term, sentIn, isLost, isIgnored } = flight;
  const way = to > from ? 1 : -1;
  const [startX, startY] = [x(from) + way * 2, y(sentIn === 0 ? number : sentIn)];
  const [endX, endY] = [x(to) - way * (HALF[statuses[to]?.role ?? "down"] + 1), y(number)];
  const middleX = from === to ? endX + BEND : (startX + endX) / 2;
  const [tipX, tipY] = [isLost ? endX - way * LOSS_GAP : endX, endY];
  const head = isLost
    ? path("line", `M${tipX - 4} ${tipY - 4}l8 8m0-8l-8 8`)
    : path("fill", `M${tipX} ${tipY}l${-way * 9}-4v8z`);
  const via = from === to && !isLost ? `C${middleX} ${startY} ${middleX} ${endY} ` : "L";
  const style = `arrow ${toneOf(term)}${isIgnored || isLost ? " faint" : ""}`;
  return tag(
    "g",
    { class: style },
    path("line", `M${startX} ${startY}${via}${tipX} ${tipY}`) + head,
  );
}

/** The symbol of a step of one process that has no arrow. */
export function signOf(
  { number, at, flight, sign }: DrawnRow,
  { x, y }: Layout,
): readonly string[] {
  if (at === null || flight !== null) return [];
  return sign === "crash"
    ? [path("line t0 cross", `M${x(at) - 5} ${y(number) - 5}l10 10m0-10l-10 10`)]
    : [tag("circle", { class: "dot", cx: x(at), cy: y(number), r: 5 })];
}

export function numberOf({ number, isMarked }: DrawnRow, { y }: Layout): string {
  return textAt(MARGIN + 14, y(number) + 5, String(number), isMarked ? "bad end" : "soft end");
}

/** Letters are about so many pixels wide. */
export const LETTER = 7;

/** `text`, cut where it is wider than `room`. */
export function fitted(text: string, room: number): string {
  const most = Math.floor(room / LETTER);
  return text.length <= most ? text : `${text.slice(0, most - 1).trimEnd()}…`;
}
