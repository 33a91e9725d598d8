/**
 * A chart as a picture that explains itself: a column a server, time runs down. Colour is
 * the term, thickness is the role. It follows the light or dark scheme of its reader.
 */
import type { Entry } from "../../../../kernel/index.ts";
import type { Explanation } from "../explain.ts";
import type { Chart, FinalLog, Flight, Row, Standing } from "./chart.ts";
import { wrapped } from "./format.ts";
import { STYLE, toneOf } from "./svg-style.ts";

/** What is violated and why, for the head of the picture. */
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
interface Plan {
  readonly width: number;
  readonly x: (column: number) => number;
  readonly y: (step: number) => number;
}

/** The picture. Its text is text, so it can be searched and read aloud. */
export function svgOf(chart: Chart, { title, explanation }: Headline): string {
  const { servers, rows, logs } = chart;
  const sentence = explanation === null ? [] : wrapped(explanation.sentence, 0, COLUMNS);
  const plan = planFor(servers.length, MARGIN + 56 + sentence.length * LINE);
  const { width, x, y } = plan;
  const end = y(rows.length + 1) + 4;
  const height = end + 2 * BOX + 50;
  const frame = { class: "paper", x: 0.5, y: 0.5, width: width - 1, height: height - 1, rx: 12 };
  const drawing = [
    tag("title", {}, escaped(title)),
    STYLE,
    tag("rect", frame),
    words(MARGIN, MARGIN + 10, title, "bad title"),
    ...sentence.map((line, i) => words(MARGIN, MARGIN + 34 + i * LINE, line)),
    ...rows.flatMap((row) => (row.isMarked ? [bandOf(row, plan)] : [])),
    ...servers.map((name, i) => words(x(i), y(0) - 12, name, "name middle")),
    ...servers.flatMap((_, i) => lifeOf(chart, i, plan)),
    ...rows.flatMap((row) => (row.flight === null ? [] : [arrowOf(row.flight, row, plan)])),
    ...rows.flatMap((row) => labelOf(row, servers.length, plan)),
    ...logs.flatMap((log, i) => logOf(log, x(i), end, ringsOf(servers[i], explanation))),
    words(MARGIN, end + BOX / 2 + 5, "logs at the end", "soft"),
    ...legend(end + 2 * BOX + 24),
  ];
  const size = { viewBox: `0 0 ${width} ${height}`, width, height };
  const root = { xmlns: "http://www.w3.org/2000/svg", ...size, role: "img" };
  return `${tag("svg", root, `\n${drawing.join("\n")}\n`)}\n`;
}

function planFor(servers: number, top: number): Plan {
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

function words(x: number, y: number, text: string, style = ""): string {
  return tag("text", { x, y, ...(style === "" ? {} : { class: style }) }, escaped(text));
}

function path(style: string, d: string): string {
  return tag("path", { class: style, d });
}

/** Marks a step that the sentence names. */
function bandOf({ number }: Row, { width, y }: Plan): string {
  const [top, height] = [y(number) - ROW / 2, ROW];
  return tag("rect", { class: "band", x: 1, y: top, width: width - 2, height });
}

/** The life of a server, a line for each stretch in which its role and term stay the same. */
function lifeOf({ start, rows }: Chart, column: number, { x, y }: Plan): readonly string[] {
  const standings = [start, ...rows.map((row) => row.standings)].map((all) => all[column]);
  const lines: string[] = [];
  let from = 0;
  standings.forEach((was, i) => {
    const is = standings[i + 1];
    if (was === undefined || (was.role === is?.role && was.term === is.term)) return;
    const until = is === undefined ? y(i) + ROW / 2 : y(i + 1);
    const style = `line ${was.role} ${toneOf(was.term)}`;
    if (was.role !== "down") lines.push(path(style, `M${x(column)} ${y(from)}V${until}`));
    from = i + 1;
  });
  return lines;
}

/** Half of the thickness of a lifeline. */
const HALF: Readonly<Record<Standing["role"], number>> = {
  leader: 4,
  candidate: 3,
  "pre-candidate": 3,
  follower: 1,
  down: 0,
};

/** From when a message was sent to when it arrived. A lost one gets half of the way. */
function arrowOf(flight: Flight, { number, standings }: Row, { x, y }: Plan): string {
  const { from, to, term, sentIn, isLost, isIgnored } = flight;
  const way = to > from ? 1 : -1;
  const [startX, startY] = [x(from) + way * 2, y(sentIn === 0 ? number : sentIn)];
  const [endX, endY] = [x(to) - way * (HALF[standings[to]?.role ?? "down"] + 1), y(number)];
  const [tipX, tipY] = isLost ? [(startX + endX) / 2, (startY + endY) / 2] : [endX, endY];
  const head = isLost
    ? path("line", `M${tipX - 4} ${tipY - 4}l8 8m0-8l-8 8`)
    : path("fill", `M${tipX} ${tipY}l${-way * 9}-4v8z`);
  const style = `arrow ${toneOf(term)}${isIgnored || isLost ? " faint" : ""}`;
  return tag("g", { class: style }, path("line", `M${startX} ${startY}L${tipX} ${tipY}`) + head);
}

/** The number of a step, its sign if no message brought it about, and what the server did. */
function labelOf(row: Row, servers: number, { x, y }: Plan): readonly string[] {
  const { number, at, flight, sign, news, isMarked, what } = row;
  const line = y(number) + 5;
  const count = words(MARGIN + 14, line, String(number), isMarked ? "bad end" : "soft end");
  if (at === null) return [count, words(x(0) + 12, line, what, "soft halo")];
  const isMiddle = at > 0 && at < servers - 1;
  const isLeft = at === 0 || (isMiddle && flight !== null && flight.from > at);
  const style = `${isMarked ? "bad " : ""}halo${isLeft ? " end" : ""}`;
  // The colour says in which term.
  const all = (news[0] ?? "").replace(/ in term \d+$/, "");
  const said = fitted(all, at === 0 ? LEFT - 60 : RIGHT - 20);
  // From a server in the middle messages leave to both sides: its label goes above them.
  const height = isMiddle && flight === null ? line - 9 : line;
  const label = said === "" ? [] : [words(x(at) + (isLeft ? -12 : 12), height, said, style)];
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

/** The indexes to ring in the log of a server: those that the reason names, if it names both. */
function ringsOf(server = "", explanation: Explanation | null): readonly number[] {
  return explanation?.servers.includes(server) ? explanation.indexes : [];
}

/** Of longer logs only the end is drawn. */
const ENTRIES_SHOWN = 6;

/** A log as a row of boxes, first to last: full where committed, as far as its server knows. */
function logOf(
  { entries, commitIndex }: FinalLog,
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
    const label = words(x + width / 2, y + BOX / 2 + 5, text, isFull ? "on middle" : "middle");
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

/** What lines, colours and boxes mean. */
function legend(y: number): readonly string[] {
  const line = (x: number, role: string, text: string): string =>
    path(`line ${role} t1`, `M${x} ${y - 5}h26`) + words(x + 34, y, text, "soft");
  const box = (x: number, style: string): string =>
    tag("rect", { class: style, x, y: y - 11, width: 13, height: 13, rx: 3 });
  return [
    line(28, "leader", "leads"),
    line(120, "candidate", "asks for votes"),
    line(266, "follower", "follows"),
    ...[1, 2, 3, 4].map((term, i) => box(378 + i * 16, `fill t${term}`)),
    words(448, y, "a colour a term", "soft"),
    box(573, "fill t1") + words(592, y, "committed", "soft"),
    box(673, "line t1") + words(692, y, "not yet", "soft"),
    words(754, y, "·  no command", "soft"),
  ];
}
