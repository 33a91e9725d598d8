/**
 * `npm run bench -- snapshot [ENTRIES] [ROUNDS] [STATE...]`: the cost of the default snapshot for
 * small records in a Map, and for the same data as plain JSON. The defaults are a million entries,
 * 5 rounds and all states.
 *
 * It makes a snapshot as the full server does: with the check, and chunk by chunk. A *pause* is the
 * work for one chunk, during which the event loop stands still. The peer is a hand-written snapshot:
 * one call of `JSON.stringify`, with a Map spread into its entries. Both end with bytes. Times are
 * the processor time of the thread. Each round has a new process, and the table shows the medians.
 */
import { execFileSync } from "node:child_process";
import { chunksOfText } from "../shell/base/snapshot-source.ts";
import { withDefaultSnapshot } from "../state-machine/default-snapshot.ts";
import { snapshotParts } from "../state-machine/index.ts";
import { SnapshotCheck } from "../state-machine/snapshot-check.ts";
import { median } from "./measure.ts";

type Figures = Record<string, number>;

const dateOf = (at: number): Date => new Date(1_700_000_000_000 + 1000 * at);
const textOf = (at: number): string => dateOf(at).toISOString();

function entriesOf(count: number, due: (at: number) => unknown): [string, object][] {
  return Array.from({ length: count }, (_, at) => [
    `order-${at}`,
    { item: `tea ${at % 100}`, cents: at, due: due(at) },
  ]);
}

const STATES: Readonly<Record<string, (count: number) => unknown>> = {
  map: (count) => new Map(entriesOf(count, (at) => at % 30)),
  "map-with-dates": (count) => new Map(entriesOf(count, dateOf)),
  "map-with-lists": (count) => new Map(entriesOf(count, (at) => [at % 30, at % 12])),
  "json-object": (count) => Object.fromEntries(entriesOf(count, textOf)),
  "json-array": (count) => entriesOf(count, textOf).map(([id, it]) => ({ id, ...it })),
};

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

function liveMiB(): number {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

function handWrittenMs(state: unknown): number {
  globalThis.gc?.();
  const began = cpuMs();
  Buffer.from(JSON.stringify(state instanceof Map ? [...state] : state));
  return cpuMs() - began;
}

function measure(initial: unknown): Figures {
  const machine = withDefaultSnapshot({ initial, apply: (state) => ({ state, response: null }) });
  const chunks = (): Iterable<Uint8Array> =>
    chunksOfText(new SnapshotCheck(machine).parts(initial, snapshotParts(machine, initial)));
  const before = liveMiB();
  // A server's trial snapshots have warmed up this code too.
  const written = [...chunks()];
  const peer = handWrittenMs(initial);
  globalThis.gc?.();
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
  const write = pauses.reduce((sum, it) => sum + it);
  return {
    "longest pause, ms": Math.max(...pauses),
    "write, ms": write,
    "JSON.stringify, ms": peer,
    "ratio, %": (100 * write) / peer,
    "restore, ms": cpuMs() - began,
    "extra heap, MiB": extra,
  };
}

function compare(count: string, rounds: number, names: readonly string[]): void {
  const runs = new Map(names.map((name): [string, Figures[]] => [name, []]));
  for (let round = 0; round < rounds; round++) {
    for (const [name, figures] of runs) {
      const args = ["--expose-gc", import.meta.filename, "--measure", count, name];
      figures.push(JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })));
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

const words = process.argv.slice(2);
if (words[0] === "--measure") {
  console.log(JSON.stringify(measure(STATES[words[2] ?? ""]?.(Number(words[1])))));
} else {
  const [count = "1000000", rounds = "5", ...names] = words;
  const unknown = names.find((name) => !Object.hasOwn(STATES, name));
  if (unknown)
    throw new RangeError(`${unknown}: expected one of ${Object.keys(STATES).join(", ")}`);
  compare(count, Number(rounds), names.length > 0 ? names : Object.keys(STATES));
}
