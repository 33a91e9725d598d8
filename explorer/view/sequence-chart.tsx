/**
 * The sequence chart: a line for each server, coloured by its term and thick while it leads; an
 * arrow from where a message was sent to where it arrived. What is in flight shows both its ends.
 */

import type { VNode } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { LOSS_GAP } from "../../model-checker/protocol/chart-drawing.ts";
import type { Process } from "../../model-checker/raft/model/process.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import { type Frame, newlyBroken } from "../model/run.ts";
import { at, go, hovered, run, world } from "../model/store.ts";
import { inTerm, styleOf } from "./colour.ts";
import { isOld } from "./inboxes.tsx";
import { Title } from "./legend.tsx";
import { useWidth } from "./width.ts";

const ROW = 26;
const FOOT = 26;
/** Earlier steps are reached through the time line. */
const SHOWN = 60;
/** Steps after which a message in flight is no longer drawn unless asked for. */
const RECENT = 6;

/** Where servers and frames are on the chart. */
interface Layout {
  readonly x: (id: string) => number;
  readonly y: (i: number) => number;
  readonly width: number;
  /** Columns are too narrow for whole phrases. */
  readonly isTight: boolean;
  readonly row: (frame: Frame, i: number, before: Frame | undefined) => VNode;
}

export function SequenceChart() {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const now = at.value;
  const { frames } = run.value;
  const first = Math.max(0, now - SHOWN);
  const names = world.value.configs.map(({ id }) => id);
  const layout = useLayout(width, names.length);
  const top = first * ROW;
  const height = (now + 1) * ROW + FOOT;
  const columns = names.map((id, column) => ({
    id,
    segments: lifelineOf(frames, column, first, now),
  }));
  return (
    <section class="chart" ref={box} aria-label="What happened">
      <svg
        width={width}
        height={height - top}
        viewBox={`0 ${top} ${width} ${height - top}`}
        role="img"
        aria-label={`${now} steps`}
      >
        {columns.flatMap(({ id, segments }) =>
          segments.map((segment) => (
            <line
              key={`${id}${segment.from}`}
              class={`lifeline ${segment.role}`}
              style={segment.style}
              x1={layout.x(id)}
              x2={layout.x(id)}
              y1={segment.from === first ? top : layout.y(segment.from)}
              y2={segment.to === now ? height : layout.y(segment.to + 1)}
            />
          )),
        )}
        <Flights frame={frames[now] as Frame} now={now} height={height} layout={layout} />
        {frames
          .slice(first, now + 1)
          .map((frame, i) => layout.row(frame, first + i, frames[first + i - 1]))
          // An arrow crosses earlier rows. Their words are drawn over it.
          .reverse()}
      </svg>
      {first === 0 && run.value.opening === 0 && <Title />}
    </section>
  );
}

/** Rows are cached, since frames are immutable. */
function useLayout(width: number, count: number): Layout {
  return useMemo(() => {
    const gutter = width < 500 ? 20 : 56;
    const gap = (width - gutter) / count;
    const rows = new WeakMap<Frame, VNode>();
    const layout: Layout = {
      width,
      isTight: gap < 150,
      x: (id) => gutter + gap * (Number(id.slice(1)) - 0.5),
      y: (i) => i * ROW + ROW / 2,
      row: (frame, i, before) => {
        const row = rows.get(frame) ?? <Event key={i} {...{ frame, i, before, layout }} />;
        rows.set(frame, row);
        return row;
      },
    };
    return layout;
  }, [width, count]);
}

interface Segment {
  readonly from: number;
  readonly to: number;
  readonly role: string;
  readonly style: string;
}

/** The stretches in which a server kept its term and role. */
function lifelineOf(
  frames: readonly Frame[],
  column: number,
  first: number,
  now: number,
): readonly Segment[] {
  const result: Segment[] = [];
  for (let i = first; i <= now; i++) {
    const { role, style } = styleOf(frames[i]?.outcome.world.processes[column] as Process);
    const last = result.at(-1);
    if (last?.role === role && last.style === style) result[result.length - 1] = { ...last, to: i };
    else result.push({ from: i, to: i, role, style });
  }
  return result;
}

/** Messages in flight: those sent just now, older ones faintly, any when it is pointed at. */
function Flights({
  frame,
  now,
  height,
  layout: { x, y },
}: {
  frame: Frame;
  now: number;
  height: number;
  layout: Layout;
}) {
  const { processes } = frame.outcome.world;
  return (
    <>
      {frame.flights.map((flight) => {
        const { message, sentAt } = flight;
        const key = textOf(message);
        const isHovered = hovered.value === key;
        const to = processes.find(({ id }) => id === message.to);
        const isLate = now - sentAt > RECENT || to?.kind === "down" || isOld(flight, to);
        if (isLate && !isHovered) return null;
        const direction = Math.sign(x(message.to) - x(message.from));
        return (
          <line
            key={key}
            class={`flight ${isHovered ? "is-hovered" : ""}`}
            style={`${inTerm(message.term)};--age:${(now - sentAt) / RECENT}`}
            x1={x(message.from)}
            y1={y(sentAt)}
            x2={x(message.to) - direction * 12}
            y2={height}
          />
        );
      })}
    </>
  );
}

function Event({
  frame,
  before,
  i,
  layout: { x, y, width, isTight },
}: {
  frame: Frame;
  before: Frame | undefined;
  i: number;
  layout: Layout;
}) {
  const { action, outcome, sentAt } = frame;
  if (action === null) return null;
  const { server } = outcome;
  const isNew = newlyBroken(frame, before).length > 0;
  const message = "message" in action ? action.message : null;
  const direction = message === null ? 0 : Math.sign(x(message.to) - x(message.from));
  // A local step of the last server is labelled on its left, where there is room.
  const side = direction || (server === `n${outcome.world.configs.length}` ? -1 : 1);
  const room = server === null ? width : side < 0 ? x(server) - 34 : width - x(server) - 12;
  const label = labelOf(frame, room / LETTER, isTight);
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
          {...{ direction }}
          isLost={action.kind === "drop"}
          from={[x(message.from), y(sentAt)]}
          to={[x(message.to), y(i)]}
        />
      )}
      {server !== null && message === null && <circle cx={x(server)} cy={y(i)} r="5" />}
      {server === null && message === null && (
        <>
          <line class="cut" x1="30" x2={width} y1={y(i)} y2={y(i)} />
          <text class="summary" x={x("n1") + 10} y={y(i) - 4}>
            {frame.text}
          </text>
        </>
      )}
      {server !== null && label !== "" && (
        <text
          class="summary"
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

/** The first phrase of the summary, abbreviated to fit. Colour shows the term. */
function labelOf({ summary: [first = ""] }: Frame, letters: number, isTight: boolean): string {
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
  direction,
  isLost,
}: {
  from: readonly [number, number];
  to: readonly [number, number];
  direction: number;
  isLost: boolean;
}) {
  if (isLost) {
    const mx = bx - LOSS_GAP * direction;
    return <path class="lost" d={`M ${ax} ${ay} L ${mx} ${by} m -4 -4 l 8 8 m 0 -8 l -8 8`} />;
  }
  return (
    <>
      <line class="arrow" x1={ax} y1={ay} x2={bx - 8 * direction} y2={by} />
      <path class="tip" d={`M ${bx - 3 * direction} ${by} l ${-8 * direction} -4.500 v 9 z`} />
    </>
  );
}
