/**
 * `npm run bench:shell`: the whole service, three servers on this machine and disk, next to etcd
 * at its best. Figures of one machine mean little: read the ratios.
 *
 *   npm run bench:shell                              3 rounds of 3 s a point, 1 to 256 in flight
 *   npm run bench:shell -- --only put --connections 64 --seconds 1 --rounds 1 --keys 1000
 *
 * `--connections` are the requests in flight. quorate speaks HTTP/1.1, so each has a connection.
 * etcd speaks gRPC, and is tried with one shared connection, with four, and with one for each.
 *
 * Needs Debian's `wrk`; without `etcd` (Debian's `etcd-server`) only this project is measured.
 * Both clusters run throughout and take turns, so that a slow moment of the disk hits both.
 */
import { cpus } from "node:os";
import { parseArgs } from "node:util";
import { tableLines } from "../cli/common/table.ts";
import { defaultTiming } from "../shell/interfaces/timers.ts";
import { bestRatio, measureAll } from "./shell/compare.ts";
import { crashFigures, ready } from "./shell/crashes.ts";
import { startEtcd } from "./shell/etcd.ts";
import { loadKeys } from "./shell/load.ts";
import { cleanUp, isInstalled, makeTempDirectory, residentBytes } from "./shell/process.ts";
import { startQuorate } from "./shell/quorate.ts";
import { leaderOf, type System } from "./shell/system.ts";

/** Leaders killed for each system. */
const FAILOVERS = 5;

const PARTS = ["put", "get", "crash"];

interface Options {
  readonly seconds: number;
  readonly connections: readonly number[];
  readonly keys: number;
  /** How often each point is measured. The median counts. */
  readonly rounds: number;
  readonly only: readonly string[];
}

/** Throws where an option is unknown or no positive whole number. */
function optionsOf(words: readonly string[]): Options {
  const text = (value: string) => ({ type: "string", default: value }) as const;
  const { values } = parseArgs({
    args: [...words],
    options: {
      seconds: text("3"),
      connections: text("1,64,256"),
      keys: text("100000"),
      rounds: text("3"),
      only: text(PARTS.join()),
    },
  });
  const whole = (name: string, value: string): number => {
    if (/^[1-9][0-9]{0,6}$/.test(value)) return Number(value);
    throw new Error(`--${name}: ${value}: expected whole numbers from 1`);
  };
  const only = values.only.split(",");
  const unknown = only.find((it) => !PARTS.includes(it));
  if (unknown !== undefined) throw new Error(`--only: ${unknown}: expected ${PARTS.join(", ")}`);
  return {
    only,
    rounds: whole("rounds", values.rounds),
    seconds: whole("seconds", values.seconds),
    connections: values.connections.split(",").map((it) => whole("connections", it)),
    keys: whole("keys", values.keys),
  };
}

/** Wide enough for what comes: a line is printed as soon as it was measured. */
const LAYOUT = { words: 2, widths: [9, 21, 12, 9, 9, 9, 7], isIndented: true };

function row(cells: readonly (string | number)[]): string {
  const texts = cells.map((cell) =>
    typeof cell === "number" ? Math.round(cell).toLocaleString("en-US") : cell,
  );
  return tableLines([texts], LAYOUT).join();
}

const milliseconds = (us: number): string => (us / 1000).toFixed(2);

/** Measures one operation of every system at each number of connections, and prints it. */
async function loadTable(
  kind: "put" | "get",
  systems: readonly System[],
  options: Options,
  place: string,
): Promise<void> {
  console.log(kind === "put" ? "durable puts of 256 bytes" : "linearizable reads");
  console.log(row(["", "in flight/connections", "ops/s", "p50 ms", "p99 ms", "CPU us", "errors"]));
  for (const inFlight of options.connections) {
    const run = { inFlight, seconds: options.seconds, keys: options.keys };
    const results = await measureAll(systems, kind, run, options.rounds, place);
    for (const { name, connections, perSecond, p50, p99, cpuMicros, errors } of results) {
      const figures = [perSecond, milliseconds(p50), milliseconds(p99), cpuMicros, errors];
      console.log(row([name, `${inFlight}/${connections}`, ...figures]));
    }
    if (systems.length === 1) continue;
    const ratio = bestRatio(results)?.toFixed(2) ?? "none, because of errors";
    console.log(`  ratio to etcd's best with ${inFlight} in flight: ${ratio}`);
  }
}

async function measure(options: Options): Promise<void> {
  const place = makeTempDirectory();
  const { length, 0: first } = cpus();
  console.log(`Node ${process.version}, ${length} x ${first?.model}; data in ${place}`);
  const systems = [startQuorate(place)];
  if (isInstalled("etcd")) systems.push(startEtcd(place));
  else console.log("etcd is not installed (Debian: etcd-server): only quorate is measured");
  for (const system of systems) {
    for (const at of system.urls.keys()) await ready(system, at);
    await loadKeys(system, await leaderOf(system), options.keys);
  }
  for (const kind of ["put", "get"] as const) {
    if (options.only.includes(kind)) await loadTable(kind, systems, options, place);
  }
  console.log("memory of each server, after that");
  for (const system of systems) {
    const servers = [...system.urls.keys()];
    const megabytes = servers.map((at) => residentBytes(system.pid(at)) / 2 ** 20);
    console.log(row([system.name, `${megabytes.map((it) => it.toFixed(0)).join(", ")} MiB`]));
  }
  if (options.only.includes("crash")) await crashTable(systems, options.keys);
}

/** Election timeouts are each system's defaults: most of a failover is waiting for one. */
async function crashTable(systems: readonly System[], count: number): Promise<void> {
  const keys = count.toLocaleString("en-US");
  const { electionTimeout: ours } = defaultTiming;
  console.log(
    `kill -9 of a leader, median of ${FAILOVERS}; election timeouts from ${ours} ms (quorate)`,
  );
  console.log(`  and from 1000 ms (etcd); restart of a server with ${keys} keys, median of 3`);
  console.log(row(["", "a leader works after", "answers", "ready"]));
  for (const system of systems) {
    const { failoverMs, answersMs, readyMs } = await crashFigures(system, FAILOVERS);
    const figures = [failoverMs, answersMs, readyMs].map((ms) => `${ms.toFixed(0)} ms`);
    console.log(row([system.name, ...figures]));
  }
}

async function main(words: readonly string[]): Promise<void> {
  const options = optionsOf(words);
  if (!isInstalled("wrk")) {
    console.log("wrk is not installed (Debian: wrk): nothing is measured");
    return;
  }
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.once(signal, () => void cleanUp().then(() => process.exit(130)));
  }
  try {
    await measure(options);
  } finally {
    await cleanUp();
  }
}

await main(process.argv.slice(2)).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
