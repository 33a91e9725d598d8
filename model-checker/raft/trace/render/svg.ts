/**
 * A sequence chart as SVG: a column for each server, and time runs down. Colour shows the term,
 * thickness the role. The picture follows the reader's light or dark theme.
 */

import type { Entry } from "../../../../kernel/index.ts";
import { wrapped } from "../../../../lib/text/format.ts";
import type { Explanation } from "../explain.ts";
import type { PlayedStep } from "../lasso.ts";
import type { ServerLog, ServerStatus } from "../server-status.ts";
import { type Chart, chartOf, type Flight, type Row } from "./chart.ts";
import { STYLE, toneOf } from "./svg-style.ts";
import { titleOf } from "./titles.ts";

/** The violation and its explanation, shown above the chart. */
export interface Headline {
  readonly title: string;
  readonly explanation: Explanation | null;
}

// All lengths are pixels of the picture in full size.
const WIDTH = 880;
const MARGIN = 28;
/** Room for the labels of the first server and of the last. */
const LEFT = 205;
const RIGHT = 175;
/** Between two servers, at least. */
const GAP = 130;
const ROW = 25;
const BOX = 26;
/** Between two lines of the sentence; characters on one. */
const LINE = 20;
const COLUMNS = 108;

/** Where things are: the column of a server, and the height of a step. */
interface Layout {
  readonly width: number;
  readonly x: (column: number) => number;
  readonly y: (step: number) => number;
}

/** The picture of a run that ends in `violation`, or in none. */
export function pictureOf(
  steps: readonly PlayedStep[],
  violation: string | null,
  explanation: Explanation | null,
): string {
  const how = explanation?.own?.kind === "goal" ? "reached" : "violated";
  const title = violation === null ? "Every property holds" : `${titleOf(violation)} is ${how}`;
  return svgOf(chartOf(steps, explanation?.steps), { title, explanation });
}

/** Labels are SVG text, so they can be searched and read aloud. */
export function svgOf(chart: Chart, { title, explanation }: Headline): string {
  const { servers, rows, logs } = chart;
  const sentence = explanation === null ? [] : wrapped(explanation.sentence, 0, COLUMNS);
  const layout = layoutFor(servers.length, MARGIN + 56 + sentence.length * LINE);
  const { width, x, y } = layout;
  const end = y(rows.length + 1) + 4;
  const height = end + 2 * BOX + 50;
  const frame = { class: "paper", x: 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 12 };
  const drawing = [
    tag("title", {}, escaped(title)),
    STYLE,
    tag("rect", frame),
    textAt(MARGIN, MARGIN + 10, title, "bad title"),
    ...sentence.map((line, i) => textAt(MARGIN, MARGIN + 34 + i * LINE, line)),
    ...rows.flatMap((row) => (row.isMarked ? [bandOf(row, layout)] : [])),
    ...servers.map((name, i) => textAt(x(i), y(0) - 12, name, "name middle")),
    ...servers.flatMap((_, i) => lifelineOf(chart, i, layout)),
    ...rows.flatMap((row) => (row.flight === null ? [] : [arrowOf(row.flight, row, layout)])),
    ...rows.flatMap((row) => labelOf(row, servers.length, layout)),
    ...logs.flatMap((log, i) => logOf(log, x(i), end, ringsOf(servers[i], explanation))),
    textAt(MARGIN, end + BOX / 2 + 5, "logs at the end", "soft"),
    ...legend(end + 2 * BOX + 24),
  ];
  const size = { viewBox: `0 0 ${width} ${height}`, width, height };
  const root = { xmlns: "http://www.w3.org/2000/svg", ...size, role: "img" };
  return `${tag("svg", root, `\n${drawing.join("\n")}\n`)}\n`;
}

function layoutFor(servers: number, top: number): Layout {
  const gaps = Math.max(1, servers - 1);
  const width = Math.max(WIDTH, LEFT + RIGHT + gaps * GAP);
  const gap = (width - LEFT - RIGHT) / gaps;
  return { width, x: (column) => Math.round(LEFT + column * gap), y: (step) => top + step * ROW };
}

type Attributes = Readonly<Record<string, string | number>>;

function tag(name: string, attributes: Attributes, content = ""): string {
  const given = Object.entries(attributes).map(([key, value]) => ` ${key}="${value}"`);
  const start = `<${name}${given.join("")}`;
  return content === "" ? `${start}/>` : `${start}>${content}</${name}>`;
}

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

function textAt(x: number, y: number, text: string, style = ""): string {
  return tag("text", { x, y, ...(style === "" ? {} : { class: style }) }, escaped(text));
}

function path(style: string, d: string): string {
  return tag("path", { class: style, d });
}

/** Marks a step that the sentence names. */
function bandOf({ number }: Row, { width, y }: Layout): string {
  const [top, height] = [y(number) - ROW / 2, ROW];
  return tag("rect", { class: "band", x: 1, y: top, width: width - 2, height });
}

/** A server's lifeline: a segment for each stretch with the same role and term. */
function lifelineOf({ start, rows }: Chart, column: number, { x, y }: Layout): readonly string[] {
  const statuses = [start, ...rows.map((row) => row.statuses)].map((all) => all[column]);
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
const HALF: Readonly<Record<ServerStatus["role"], number>> = {
  leader: 4,
  candidate: 3,
  "pre-candidate": 3,
  follower: 1,
  down: 0,
};

/** From when a message was sent to when it arrived. A lost one gets half of the way. */
function arrowOf(flight: Flight, { number, statuses }: Row, { x, y }: Layout): string {
  const { from, to, term, sentIn, isLost, isIgnored } = flight;
  const way = to > from ? 1 : -1;
  const [startX, startY] = [x(from) + way * 2, y(sentIn === 0 ? number : sentIn)];
  const [endX, endY] = [x(to) - way * (HALF[statuses[to]?.role ?? "down"] + 1), y(number)];
  const [tipX, tipY] = isLost ? [(startX + endX) / 2, (startY + endY) / 2] : [endX, endY];
  const head = isLost
    ? path("line", `M${tipX - 4} ${tipY - 4}l8 8m0-8l-8 8`)
    : path("fill", `M${tipX} ${tipY}l${-way * 9}-4v8z`);
  const style = `arrow ${toneOf(term)}${isIgnored || isLost ? " faint" : ""}`;
  return tag("g", { class: style }, path("line", `M${startX} ${startY}L${tipX} ${tipY}`) + head);
}

/** A step's number, its symbol if it has no arrow, and its summary. */
function labelOf(row: Row, servers: number, { x, y }: Layout): readonly string[] {
  const { number, at, flight, sign, phrases, isMarked, title } = row;
  const line = y(number) + 5;
  const count = textAt(MARGIN + 14, line, String(number), isMarked ? "bad end" : "soft end");
  if (at === null) return [count, textAt(x(0) + 12, line, title, "soft halo")];
  const isMiddle = at > 0 && at < servers - 1;
  const isLeft = at === 0 || (isMiddle && flight !== null && flight.from > at);
  const style = `${isMarked ? "bad " : ""}halo${isLeft ? " end" : ""}`;
  // The colour says in which term.
  const all = (phrases[0] ?? "").replace(/ in term \d+$/, "");
  const summary = fitted(all, at === 0 ? LEFT - 60 : RIGHT - 20);
  // From a server in the middle messages leave to both sides: its label goes above them.
  const height = isMiddle && flight === null ? line - 9 : line;
  const label = summary === "" ? [] : [textAt(x(at) + (isLeft ? -12 : 12), height, summary, style)];
  if (flight !== null) return [count, ...label];
  const dot =
    sign === "crash"
      ? path("line t0 cross", `M${x(at) - 5} ${y(number) - 5}l10 10m0-10l-10 10`)
      : tag("circle", { class: "dot", cx: x(at), cy: y(number), r: 5 });
  return [count, dot, ...label];
}

/** `text`, cut where it is wider than `room`: letters are about seven pixels wide. */
function fitted(text: string, room: number): string {
  const most = Math.floor(room / 7);
  return text.length <= most ? text : `${text.slice(0, most - 1).trimEnd()}…`;
}

/** The entries to circle in a server's log: those that the explanation names. */
function ringsOf(server = "", explanation: Explanation | null): readonly number[] {
  return explanation?.servers.includes(server) ? explanation.indexes : [];
}

/** Of longer logs only the end is drawn. */
const ENTRIES_SHOWN = 6;

/** A log as a row of boxes, first to last: full where committed, as far as its server knows. */
function logOf(
  { entries, commitIndex }: ServerLog,
  middle: number,
  y: number,
  rings: readonly number[],
): readonly string[] {
  const boxes = entries.slice(-ENTRIES_SHOWN).map((entry) => {
    return { entry, text: wordOf(entry), width: Math.max(BOX, 12 + wordOf(entry).length * 8) };
  });
  let x = middle - boxes.reduce((sum, { width }) => sum + width + 4, -4) / 2;
  return boxes.flatMap(({ entry, text, width }) => {
    const isFull = entry.index <= commitIndex;
    const style = `${isFull ? "fill" : "line"} ${toneOf(entry.term)}`;
    const box = tag("rect", { class: style, x, y, width, height: BOX, rx: 4 });
    const label = textAt(x + width / 2, y + BOX / 2 + 5, text, isFull ? "on middle" : "middle");
    const around = { x: x - 4, y: y - 4, width: width + 8, height: BOX + 8, rx: 7 };
    x += width + 4;
    const isRinged = rings.includes(entry.index);
    return [box, label, ...(isRinged ? [tag("rect", { class: "ring", ...around })] : [])];
  });
}

function wordOf({ payload }: Entry): string {
  if (payload.kind === "command") return payload.command;
  return payload.kind === "no-op" ? "·" : "members";
}

function legend(y: number): readonly string[] {
  const line = (x: number, role: string, text: string): string =>
    path(`line ${role} t1`, `M${x} ${y - 5}h26`) + textAt(x + 34, y, text, "soft");
  const box = (x: number, style: string): string =>
    tag("rect", { class: style, x, y: y - 11, width: 13, height: 13, rx: 3 });
  return [
    line(28, "leader", "leads"),
    line(120, "candidate", "asks for votes"),
    line(266, "follower", "follows"),
    ...[1, 2, 3, 4].map((term, i) => box(378 + i * 16, `fill t${term}`)),
    textAt(448, y, "a colour a term", "soft"),
    box(573, "fill t1") + textAt(592, y, "committed", "soft"),
    box(673, "line t1") + textAt(692, y, "not yet", "soft"),
    textAt(754, y, "·  no command", "soft"),
  ];
}
