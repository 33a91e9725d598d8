/**
 * The sequence chart: a line for each server, coloured by its term and thick while it leads; an
 * arrow from where a message was sent to where it arrived. What is in flight shows both its ends.
 */

import type { VNode } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Process } from "../../model-checker/raft/model/process.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import { type Moment, newlyBroken } from "../model/run.ts";
import { at, go, pointed, run, world } from "../model/store.ts";
import { inTerm, styleOf } from "./colour.ts";
import { Title } from "./guide.tsx";
import { isOld } from "./inboxes.tsx";

const ROW = 26;
const FOOT = 26;
/** More of the past is behind the time line. */
const SHOWN = 60;
/** Steps after which a message in flight is no longer drawn unless asked for. */
const RECENT = 6;

/** Where servers and moments are on the chart. */
interface Places {
  readonly x: (id: string) => number;
  readonly y: (i: number) => number;
  readonly width: number;
  /** Columns are too narrow for whole phrases. */
  readonly isTight: boolean;
  readonly row: (moment: Moment, i: number, before: Moment | undefined) => VNode;
}

export function Past() {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(600);
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return;
    setWidth(element.clientWidth);
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  const now = at.value;
  const { moments } = run.value;
  const first = Math.max(0, now - SHOWN);
  const names = world.value.configs.map(({ id }) => id);
  const places = usePlaces(width, names.length);
  const top = first * ROW;
  const height = (now + 1) * ROW + FOOT;
  const columns = names.map((id, column) => ({ id, lives: livesOf(moments, column, first, now) }));
  return (
    <section class="past" ref={box} aria-label="What happened">
      <svg
        width={width}
        height={height - top}
        viewBox={`0 ${top} ${width} ${height - top}`}
        role="img"
        aria-label={`${now} steps`}
      >
        {columns.flatMap(({ id, lives }) =>
          lives.map((life) => (
            <line
              key={`${id}${life.from}`}
              class={`life ${life.role}`}
              style={life.style}
              x1={places.x(id)}
              x2={places.x(id)}
              y1={life.from === first ? top : places.y(life.from)}
              y2={life.to === now ? height : places.y(life.to + 1)}
            />
          )),
        )}
        <Flights moment={moments[now] as Moment} now={now} height={height} places={places} />
        {moments
          .slice(first, now + 1)
          .map((moment, i) => places.row(moment, first + i, moments[first + i - 1]))
          // An arrow crosses earlier rows. Their words are drawn over it.
          .reverse()}
      </svg>
      {first === 0 && run.value.opening === 0 && <Title />}
    </section>
  );
}

/** The places on a chart of this size. A row once drawn is kept: a moment never changes. */
function usePlaces(width: number, count: number): Places {
  return useMemo(() => {
    const gutter = width < 500 ? 20 : 56;
    const gap = (width - gutter) / count;
    const rows = new WeakMap<Moment, VNode>();
    const places: Places = {
      width,
      isTight: gap < 150,
      x: (id) => gutter + gap * (Number(id.slice(1)) - 0.5),
      y: (i) => i * ROW + ROW / 2,
      row: (moment, i, before) => {
        const row = rows.get(moment) ?? <Event key={i} {...{ moment, i, before, places }} />;
        rows.set(moment, row);
        return row;
      },
    };
    return places;
  }, [width, count]);
}

interface Life {
  readonly from: number;
  readonly to: number;
  readonly role: string;
  readonly style: string;
}

/** The stretches in which a server kept its term and role. */
function livesOf(
  moments: readonly Moment[],
  column: number,
  first: number,
  now: number,
): readonly Life[] {
  const result: Life[] = [];
  for (let i = first; i <= now; i++) {
    const { role, style } = styleOf(moments[i]?.outcome.world.processes[column] as Process);
    const last = result.at(-1);
    if (last?.role === role && last.style === style) result[result.length - 1] = { ...last, to: i };
    else result.push({ from: i, to: i, role, style });
  }
  return result;
}

/** Messages in flight: those sent just now, older ones faintly, any when it is pointed at. */
function Flights({
  moment,
  now,
  height,
  places: { x, y },
}: {
  moment: Moment;
  now: number;
  height: number;
  places: Places;
}) {
  const { processes } = moment.outcome.world;
  return (
    <>
      {moment.flights.map((flight) => {
        const { message, sentAt } = flight;
        const key = textOf(message);
        const isPointed = pointed.value === key;
        const to = processes.find(({ id }) => id === message.to);
        const isLate = now - sentAt > RECENT || to?.kind === "down" || isOld(flight, to);
        if (isLate && !isPointed) return null;
        const way = Math.sign(x(message.to) - x(message.from));
        return (
          <line
            key={key}
            class={`flight ${isPointed ? "is-pointed" : ""}`}
            style={`${inTerm(message.term)};--age:${(now - sentAt) / RECENT}`}
            x1={x(message.from)}
            y1={y(sentAt)}
            x2={x(message.to) - way * 12}
            y2={height}
          />
        );
      })}
    </>
  );
}

function Event({
  moment,
  before,
  i,
  places: { x, y, width, isTight },
}: {
  moment: Moment;
  before: Moment | undefined;
  i: number;
  places: Places;
}) {
  const { action, outcome, sentAt } = moment;
  if (action === null) return null;
  const { server } = outcome;
  const isNew = newlyBroken(moment, before).length > 0;
  const message = "message" in action ? action.message : null;
  const way = message === null ? 0 : Math.sign(x(message.to) - x(message.from));
  // What happens by itself to the last server is told on its left, where there is room.
  const side = way || (server === `n${outcome.world.configs.length}` ? -1 : 1);
  const room = server === null ? width : side < 0 ? x(server) - 34 : width - x(server) - 12;
  const label = labelOf(moment, room / LETTER, isTight);
  const isQuiet = message?.kind.startsWith("heartbeat") ?? false;
  const style = inTerm(message?.term ?? 0);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the time line does the same, by keys too
    <g
      class={`event ${action.kind} ${isNew ? "is-broken" : ""} ${isQuiet ? "is-quiet" : ""}`}
      style={style}
      onClick={() => go(i)}
    >
      <rect class="row" x="0" width={width} y={y(i) - ROW / 2} height={ROW} />
      <text class="number" x="4" y={y(i) + 4}>
        {i}
      </text>
      {message !== null && (
        <Arrow
          {...{ way }}
          isLost={action.kind === "drop"}
          from={[x(message.from), y(sentAt)]}
          to={[x(message.to), y(i)]}
        />
      )}
      {server !== null && message === null && <circle cx={x(server)} cy={y(i)} r="5" />}
      {server === null && message === null && (
        <>
          <line class="cut" x1="30" x2={width} y1={y(i)} y2={y(i)} />
          <text class="news" x={x("n1") + 10} y={y(i) - 4}>
            {moment.text}
          </text>
        </>
      )}
      {server !== null && label !== "" && (
        <text
          class="news"
          x={x(server) + 10 * side}
          y={y(i) + (message === null ? -2 : 1)}
          text-anchor={side < 0 ? "end" : "start"}
        >
          {label}
        </text>
      )}
    </g>
  );
}

/** About the width of a letter, and how many letters every label may have. */
const LETTER = 6;
const LEAST = 8;

/** The most important news, in so many letters if that is possible. Colours tell the term. */
function labelOf({ news: [first = ""] }: Moment, letters: number, isTight: boolean): string {
  if (/^(moves to|has the)/.test(first)) return "";
  const text = first.replace(/ in term \d+$/, "").replace(/the members \{.*?\}/, "new members");
  if (text.length <= letters && !isTight) return text;
  const short = text
    .replace(/^(ignores|rejects) it: .*/, "$1 it")
    .replace(/( for)? term \d+$/, "")
    .replace(/votes? for/, "→")
    .replace("commits", "✓")
    .replace("goes back", "back")
    .replace(" index", "")
    .replace(/(up )?to entry/, "to");
  const most = Math.max(letters, LEAST);
  return short.length <= most ? short : `${short.slice(0, most - 1).trimEnd()}…`;
}

function Arrow({
  from: [ax, ay],
  to: [bx, by],
  way,
  isLost,
}: {
  from: readonly [number, number];
  to: readonly [number, number];
  way: number;
  isLost: boolean;
}) {
  if (isLost) {
    const [mx, my] = [(ax + bx) / 2, (ay + by) / 2];
    return <path class="lost" d={`M ${ax} ${ay} L ${mx} ${my} m -4 -4 l 8 8 m 0 -8 l -8 8`} />;
  }
  return (
    <>
      <line class="arrow" x1={ax} y1={ay} x2={bx - 8 * way} y2={by} />
      <path class="tip" d={`M ${bx - 3 * way} ${by} l ${-8 * way} -4.500 v 9 z`} />
    </>
  );
}
