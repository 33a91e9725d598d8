/**
 * `npm run bench -- snapshot [ENTRIES] [ROUNDS]`: the cost of the default snapshot for dated entries
 * in a Map, and for the same data as plain JSON. The defaults are 100,000 entries and 7 rounds.
 *
 * It makes a snapshot as the full server does: with the check, and chunk by chunk. A *pause* is the
 * work for one chunk, during which the event loop stands still. Times are the processor time of the
 * thread. Each round has a new process, and the table shows the medians.
 */
import { execFileSync } from "node:child_process";
import { chunksOfText } from "../shell/interfaces/snapshot-source.ts";
import { withDefaultSnapshot } from "../state-machine/default-snapshot.ts";
import { snapshotParts } from "../state-machine/index.ts";
import { SnapshotCheck } from "../state-machine/snapshot-check.ts";
import { median } from "./measure.ts";

type Figures = Record<string, number>;

const dateOf = (at: number): Date => new Date(1_700_000_000_000 + 1000 * at);
const textOf = (at: number): string => dateOf(at).toISOString();

function entriesOf(count: number, due: (at: number) => unknown): [string, object][] {
  return Array.from({ length: count }, (_, at) => [`order-${at}`, { cents: at, due: due(at) }]);
}

const STATES: Readonly<Record<string, (count: number) => unknown>> = {
  "a Map with dates": (count) => new Map(entriesOf(count, dateOf)),
  "a JSON object": (count) => Object.fromEntries(entriesOf(count, textOf)),
  "a JSON array": (count) => entriesOf(count, textOf).map(([id, it]) => ({ id, ...it })),
};

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

function liveMiB(): number {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

function measure(initial: unknown): Figures {
  const machine = withDefaultSnapshot({ initial, apply: (state) => ({ state, response: null }) });
  const chunks = (): Iterable<Uint8Array> =>
    chunksOfText(new SnapshotCheck(machine).parts(initial, snapshotParts(machine, initial)));
  const before = liveMiB();
  // A server's trial snapshots have warmed up this code too.
  const written = [...chunks()];
  const pauses: number[] = [];
  let last = cpuMs();
  for (const _ of chunks()) {
    pauses.push(cpuMs() - last);
    last = cpuMs();
  }
  // The heap is fullest near the end, and free again at the last chunk.
  let [left, extra] = [written.length, 0];
  for (const _ of chunks()) if (--left === 1) extra = liveMiB() - before;
  const text = Buffer.concat(written).toString();
  const began = cpuMs();
  machine.restore(text);
  return {
    "longest pause, ms": Math.max(...pauses),
    "write, ms": pauses.reduce((sum, it) => sum + it),
    "restore, ms": cpuMs() - began,
    "extra heap, MiB": extra,
  };
}

function compare(count: string, rounds: number): void {
  const runs = new Map(Object.keys(STATES).map((name): [string, Figures[]] => [name, []]));
  for (let round = 0; round < rounds; round++) {
    for (const [name, figures] of runs) {
      const words = ["--expose-gc", import.meta.filename, count, "1", name];
      figures.push(JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" })));
    }
  }
  const mediansOf = (all: readonly Figures[]): Figures =>
    Object.fromEntries(
      Object.keys(all[0] ?? {}).map((key) => [
        key,
        Math.round(median(all.map((it) => it[key] ?? 0))),
      ]),
    );
  console.table(Object.fromEntries([...runs].map(([name, all]) => [name, mediansOf(all)])));
}

const [count = "100000", rounds = "7", name = ""] = process.argv.slice(2);
const stateOf = STATES[name];
if (stateOf) console.log(JSON.stringify(measure(stateOf(Number(count)))));
else compare(count, Number(rounds));
