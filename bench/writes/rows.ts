/** The figures of one cluster under one load: of a round, and of several together. */
import { median } from "../measure.ts";
import type { Point } from "../shell/load.ts";
import { processorMicros, residentBytes } from "../shell/process.ts";
import type { Contender, Order } from "./contenders.ts";

/** The medians or means of a contender's rounds, and the errors of all. */
export interface Row extends Omit<Point, "done"> {
  readonly name: string;
  readonly inFlight: number;
  /** Processor time of the three servers together, for one write. */
  readonly cpuMicros: number;
  /** The peak memory of the largest server, from its start on. */
  readonly bytes: number;
  readonly isSliced: boolean;
  /** Of each round: writes a second, or for a lone write without slices the inverse of its latency. */
  readonly speeds: readonly number[];
}

/** Measures one round. In slices, `shares` is the number of clusters that share the time. */
export async function sample(contender: Contender, order: Order, shares = 1): Promise<Row> {
  const { inFlight } = order;
  const isSliced = shares > 1;
  const used = (): number => contender.pids().reduce((sum, it) => sum + processorMicros(it), 0);
  const before = used();
  const point = await contender.load({ ...order, seconds: order.seconds * shares });
  const { done } = point;
  const perSecond = point.perSecond * shares;
  const cpuMicros = (used() - before) / done;
  // A round without an answer has no latency, and must not pass for a fast one.
  const stalled = done === 0 && { p50: Infinity, p99: Infinity };
  const speed = inFlight <= 1 && done > 0 && !isSliced ? 1 / point.p50 : perSecond;
  const costs = {
    cpuMicros,
    bytes: Math.max(...contender.pids().map((it) => residentBytes(it, "VmHWM"))),
  };
  const speeds = { perSecond, isSliced, speeds: [speed] };
  return { ...point, ...stalled, ...costs, ...speeds, name: contender.name, inFlight };
}

/** In slices, a slow round is slow for all, so none need be left out. */
function typical({ isSliced }: Row, figures: readonly number[]): number {
  return isSliced ? figures.reduce((sum, it) => sum + it) / figures.length : median(figures);
}

export const speedOf = (row: Row): number => typical(row, row.speeds);

export function typicalRow(samples: readonly Row[]): Row {
  const first = samples[0] as Row;
  const of = (field: "perSecond" | "p50" | "p99" | "cpuMicros"): number => {
    const figures = samples.map((it) => it[field]);
    return typical(first, figures);
  };
  return {
    ...first,
    ...{ perSecond: of("perSecond"), p50: of("p50"), p99: of("p99"), cpuMicros: of("cpuMicros") },
    bytes: Math.max(...samples.map(({ bytes }) => bytes)),
    speeds: samples.flatMap(({ speeds }) => speeds),
    errors: samples.reduce((sum, { errors }) => sum + errors, 0),
  };
}

const whole = (it: number): string => Math.round(it).toLocaleString("en-US");

export function cellsOf({
  name,
  inFlight,
  perSecond,
  p50,
  p99,
  cpuMicros,
  bytes,
  errors,
}: Row): string[] {
  const latencies = [p50, p99].map((it) => (it / 1000).toFixed(2));
  const costs = [cpuMicros, bytes / 2 ** 20].map(whole);
  return [name, `${inFlight || "random"}`, whole(perSecond), ...latencies, ...costs, `${errors}`];
}
