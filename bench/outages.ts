/**
 * For how long do calls stop after an ordinary fault? docs/benchmarks.md has the figures.
 *
 *     npm run bench -- outages [--voters 3|5] [--call write|batch|read] [--times N]
 *       [--rows killed,frozen,stopped,restarted,silent,overload]
 *       [--of service,embedded,bundled,etcd] [--checkout DIRECTORY]
 *
 * Servers run on loopback, with an election timeout T of 1 s and a heartbeat every 100 ms. The load
 * is one call at a time, 10 ms apart. It moves to the next server after an error, or after T/4
 * without an answer. Embedded servers have `forwardProposals`, behind a small HTTP server, and
 * `bundled` are the same after esbuild. etcd has its JSON gateway.
 *
 *   frozen     The leader gets SIGSTOP. The service is called by `quorate/client`.
 *   stopped    The leader gets SIGTERM while eight callers without retries use the followers. A
 *              call fails by an error, or after 3 T.
 *   restarted  The time includes the start of the processes.
 *   silent     Relays stop passing the bytes of open connections. New connections work.
 *   overload   Batches of 64 puts for 4 s, at four times the best rate of a closed loop. Each
 *              client gives up after T. The puts that are acknowledged in the last 2.5 s count.
 */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { median } from "./measure.ts";
import { Cluster, type Figure } from "./outages/cluster.ts";
import { bundled, CALLS, embedded, etcd, type Product, service, T } from "./outages/products.ts";
import { ROWS, type Row } from "./outages/rows.ts";
import { isInstalled } from "./shell/process.ts";

const { values: flags } = parseArgs({
  options: {
    voters: { type: "string", default: "3" },
    call: { type: "string", default: "write" },
    times: { type: "string", default: "3" },
    rows: { type: "string", default: Object.keys(ROWS).join() },
    of: { type: "string", default: `service,embedded${isInstalled("etcd") ? ",etcd" : ""}` },
    checkout: { type: "string", default: resolve(import.meta.dirname, "..") },
  },
});

function chosen<A>(flag: string, word: string, choices: Readonly<Record<string, A>>): A {
  if (Object.hasOwn(choices, word)) return choices[word] as A;
  throw new RangeError(`--${flag}: ${word} is none of ${Object.keys(choices).join(", ")}`);
}

const root = resolve(flags.checkout);
const known = { service: service(root), embedded: embedded(root), bundled: bundled(root), etcd };
const products = flags.of.split(",").map((name) => chosen("of", name, known));
const rows = flags.rows.split(",").map((name) => chosen("rows", name, ROWS));
const voters = chosen("voters", flags.voters, { 3: 3, 5: 5 });
const call = chosen("call", flags.call, Object.fromEntries(CALLS.map((it) => [it, it])));
const times = Number(flags.times);
if (!Number.isInteger(times) || times < 1) throw new RangeError("--times: expected 1 or more");

async function figuresOf(row: Row, product: Product): Promise<readonly Figure[]> {
  const cluster = new Cluster(product);
  const interrupt = (): void => void cluster.close().then(() => process.exit(130));
  process.once("SIGINT", interrupt).once("SIGTERM", interrupt);
  try {
    while (cluster.places.length < voters) await cluster.addPlace(row.isRelayed === true);
    const figures: Figure[] = [];
    while (figures.length < times) {
      figures.push(await row.measure(cluster, await cluster.heal(), call));
    }
    return figures;
  } finally {
    await cluster.close();
    process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
  }
}

async function cellOf(row: Row, product: Product): Promise<string> {
  if (row.without?.includes(product.name)) return "";
  const figures = await figuresOf(row, product);
  const values = figures.map(({ value }) => value);
  const notes = new Set(figures.flatMap(({ note }) => note ?? []));
  if (row.isCount) return [values.reduce((sum, it) => sum + it), ...notes].join(", ");
  const shown = (value: number): string => value.toFixed(value < 1 ? 2 : 1);
  const range = times > 1 ? ` (${shown(Math.min(...values))}–${shown(Math.max(...values))})` : "";
  return [shown(median(values)) + range, ...notes].join(", ");
}

console.log(`The longest gap between successful calls (${call}), in timeouts of ${T} ms.`);
console.log(`${voters} voters. The median and range of ${times}; failed calls are a sum.\n`);
console.log(`| Fault | ${products.map(({ name }) => name).join(" | ")} | aim |`);
console.log(`| --- |${" ---: |".repeat(products.length + 1)}`);
for (const row of rows) {
  const cells: string[] = [];
  for (const product of products) cells.push(await cellOf(row, product));
  console.log(`| ${row.title} | ${cells.join(" | ")} | ${row.aim} |`);
}
