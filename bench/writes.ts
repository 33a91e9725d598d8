/**
 * `npm run bench -- writes COMMIT`: durable writes of 256 bytes on three processes, in this tree,
 * in an earlier commit, in a peer, and in etcd. They take turns, and the median round counts. It
 * takes about 50 minutes.
 *
 *   COMMIT          from 0.10.0 on; it is cloned and built. Or the folder of a built checkout
 *   --peer COMMAND  another library, to compare the embedded writes with
 *   --only PART     one of `PARTS` below, or several with commas; all unless given
 *   --trip MS       a round trip between two servers, added by a relay; 0 unless given
 *   --fsync MS      each fsync takes so long, on a disk in memory; it needs `cc`. Unless given,
 *                   the disk is real
 *   --node FLAGS    `NODE_OPTIONS` of all servers. In a container of 512 MiB, V8 sizes its heap as
 *                   with `--node="--max-old-space-size=256 --max-semi-space-size=1"`
 *   --ours FLAGS    further ones for this tree only. With `.` as the folder, it measures them
 *   --in-flight N,N the loads of the parts that have 1,64,256 unless given
 *   --rate N        writes a second in the part `arrivals`, at random times; 500 unless given
 *   --rounds N      4 unless given
 *   --starts N      repeats all with new processes; 1 unless given. Two clusters of the same code
 *                   can differ by a tenth for as long as they run, so a small gap needs several.
 *                   Give an even number: every second time, the other tree starts and goes first
 *   --seconds N     of one round; 2 unless given. Where the machine's speed wavers, many rounds of
 *                   0.25 give steadier ratios. wrk rounds it up to whole seconds. It opens its
 *                   connections anew in each round, so the part `service` takes 5 unless given
 *   --slice MS      for such a machine: the clusters share each round in slices of at most 100 ms,
 *                   as `writes/slices.ts` explains. Then the mean of all rounds counts. It cannot
 *                   go with --trip or --fsync, and leaves out random arrivals and tables with etcd
 *   --warm-up N     writes at each load before the rounds; 20,000 unless given. V8 goes on
 *                   compiling for about 15,000 lone writes, which take a third longer until then
 *
 * The part `service` needs wrk, and leaves out etcd if that is not installed. It has no delays.
 *
 * A peer is started three times, as `COMMAND INDEX FIRST_PORT DIRECTORY`. Server INDEX, from 0,
 * listens on 127.0.0.1 at FIRST_PORT + INDEX, and stores its log in DIRECTORY. Its machine counts
 * commands. It answers each line of JSON on its input with one line on its output:
 *
 *   null                         true if it leads, else false
 *   {"inFlight":64,"seconds":2}  {"done":41000,"perSecond":20500,"p50":2900,"p99":7100,"errors":0}
 *
 * For the second, the leader runs so many clients in its own process. Each proposes 256 bytes,
 * waits until they are durable on a majority and applied, and begins again. Latencies are in
 * microseconds. A request may also have `bytes`, the size of a command, and `rate`: then so many
 * proposals a second begin at random times, instead of the clients. Other fields can be ignored.
 *
 * Two variables of its environment give the delays. It must dial server INDEX at DIAL_PORT + INDEX.
 * And unless it syncs through the C library, it must add FSYNC_US microseconds to each fsync.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { cpus, loadavg, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { buildSync } from "esbuild";
import { tableLines } from "../cli/common/table.ts";
import { cloneAndBuild, REPOSITORY } from "../test/compatibility/clone.ts";
import { startEtcd } from "./shell/etcd.ts";
import { cleanUp, isInstalled, makeTempDirectory } from "./shell/process.ts";
import { startQuorate } from "./shell/quorate.ts";
import { ready, type System } from "./shell/system.ts";
import {
  batchedPuts,
  type Contender,
  clientPuts,
  type Embedded,
  embedded,
  followerWrites,
  type Order,
  readsAt,
  singlePuts,
  withoutKeepAlive,
} from "./writes/contenders.ts";
import { meanTrip } from "./writes/delays.ts";
import { distantService } from "./writes/distant-service.ts";
import { watchLargeState } from "./writes/large-state.ts";
import { type Comparison, named, pooled, ratioRows } from "./writes/ratios.ts";
import { cellsOf, type Row, sample, typicalRow } from "./writes/rows.ts";
import { canBeSliced, inSlices, MAX_SLICE_MS } from "./writes/slices.ts";

const KEYS = 100_000;
/** Stands for random arrivals, in the place of a number in flight. */
const RANDOM = 0;
const BATCH_SIZES = [16, 64];

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    peer: { type: "string" },
    only: { type: "string" },
    trip: { type: "string", default: "0" },
    fsync: { type: "string", default: "0" },
    node: { type: "string", default: "" },
    ours: { type: "string", default: "" },
    "in-flight": { type: "string", default: "1,64,256" },
    rate: { type: "string", default: "500" },
    rounds: { type: "string", default: "4" },
    starts: { type: "string", default: "1" },
    seconds: { type: "string" },
    slice: { type: "string", default: "0" },
    "warm-up": { type: "string", default: "20000" },
  },
});
const [other = "", rounds] = [positionals[0], Number(values.rounds)];
const seconds = Number(values.seconds ?? 2);
const serviceSeconds = Number(values.seconds ?? 5);

const delays = { trip: Number(values.trip), fsync: Number(values.fsync) };
const rate = Number(values.rate);
const loads = values["in-flight"].split(",").map(Number);
const theirNode = { NODE_OPTIONS: values.node };
const ourNode = { NODE_OPTIONS: `${values.node} ${values.ours}` };
const starts = Number(values.starts);
const sliceMs = Number(values.slice);
const warmUpWrites = Number(values["warm-up"]);

/** The name of the earlier tree in the tables. */
const EARLIER = existsSync(other) ? `./${basename(resolve(other))}` : other;

/** Whether the earlier tree starts and warms up before this one. The order can favour either. */
let isSwapped = false;

/** Calls the `starters`, backwards if `isSwapped`. Their results keep the given order. */
function started<T>(...starters: readonly (() => T)[]): readonly T[] {
  const inOrder = <U>(all: readonly U[]): readonly U[] => (isSwapped ? all.toReversed() : all);
  return inOrder(inOrder(starters).map((start) => start()));
}

function orderOf(inFlight: number, seconds: number): Order {
  return { inFlight, seconds, keys: KEYS, ...(inFlight === RANDOM && { rate }) };
}

/**
 * By a count, because a slow machine would otherwise measure the compiler. They take turns, so that
 * none has been idle for longer than another when the rounds begin.
 */
async function warmUp(contenders: readonly Contender[], inFlight: number): Promise<void> {
  // At the measured rate, random arrivals would take minutes.
  const hurried = inFlight === RANDOM && { rate: Math.max(rate, 3000) };
  const all = contenders.map((contender) => ({ contender, left: warmUpWrites }));
  if (isSwapped) all.reverse();
  while (all.some(({ left }) => left > 0)) {
    for (const it of all) {
      const { done } = await it.contender.load({ ...orderOf(inFlight, 1), ...hurried });
      // Its rounds will show that it stalls.
      it.left = done === 0 ? 0 : it.left - done;
    }
  }
}

/** Measures and prints a table. */
async function table(
  title: string,
  contenders: readonly Contender[],
  counts: readonly number[] = loads,
  roundSeconds = seconds,
): Promise<readonly Row[]> {
  for (const inFlight of counts.toReversed()) await warmUp(contenders, inFlight);
  const isSliced = sliceMs > 0 && !counts.includes(RANDOM) && canBeSliced(contenders);
  const shares = isSliced ? contenders.length : 1;
  const rows: Row[] = [];
  for (const inFlight of counts) {
    const order = orderOf(inFlight, roundSeconds);
    const samples = new Map(contenders.map((contender) => [contender, [] as Row[]]));
    const take = async (it: Contender) => samples.get(it)?.push(await sample(it, order, shares));
    for (let round = 0; round < rounds; round++) {
      // Each follows both of its neighbours, whose work may linger.
      const turns = round % 2 === 0 ? contenders : contenders.toReversed();
      if (isSliced) await inSlices(turns, sliceMs, take);
      else for (const contender of turns) await take(contender);
    }
    rows.push(...samples.values().map(typicalRow));
  }
  const head = ["", "in flight", "a second", "p50 ms", "p99 ms", "CPU us", "peak MiB", "errors"];
  const lines = tableLines([head, ...rows.map(cellsOf)], { words: 1, isIndented: true });
  const method = isSliced
    ? `means of ${rounds} rounds of ${roundSeconds} s, in slices; latencies include the stops`
    : `medians of ${rounds} rounds of ${roundSeconds} s`;
  console.log([`${title}; ${method}`, ...lines].join("\n"));
  return rows;
}

function againstOther(what: string, rows: readonly Row[]): Comparison {
  return {
    what: `${what}, to ${EARLIER}`,
    ours: named(rows, "quorate"),
    theirs: named(rows, EARLIER),
  };
}

/** The command that runs a program as JavaScript, because Node's type stripper takes memory. */
function bundled(program: string): readonly string[] {
  const outfile = join(makeTempDirectory(), "server.mjs");
  const entryPoints = [join(import.meta.dirname, "writes", program)];
  buildSync({ entryPoints, outfile, bundle: true, platform: "node", format: "esm" });
  return [process.execPath, outfile];
}

function serverOf(root: string, load: string): readonly string[] {
  return [...bundled("embedded-server.ts"), root, load];
}

/** This tree and the earlier one. */
function both(root: string, load: string, variables = {}): readonly Embedded[] {
  const [ours, theirs] = [serverOf(REPOSITORY, load), serverOf(root, load)];
  return started(
    () => embedded("quorate", ours, 18_431, delays, { ...variables, ...ourNode }),
    () => embedded(EARLIER, theirs, 18_441, delays, { ...variables, ...theirNode }),
  );
}

function peers(): readonly Embedded[] {
  // By `exec`, the process whose costs are measured is the peer's own.
  const command = ["sh", "-c", `exec ${values.peer} "$@"`, "peer"];
  return values.peer === undefined ? [] : [embedded("the peer", command, 18_451, delays)];
}

function againstAll(what: string, rows: readonly Row[]): readonly Comparison[] {
  const [ours, theirs] = [named(rows, "quorate"), named(rows, "the peer")];
  return [againstOther(what, rows), { what: `${what}, to the peer`, ours, theirs }];
}

const RECOMMENDED = "typed commands in a session at a follower, with TLS";

function recommended(root: string): readonly Contender[] {
  const CERTIFICATES = join(makeTempDirectory(), "certificates");
  const members = [0, 1, 2].map(
    (at) => `n${at}=127.0.0.1:${18_431 + at}@https://127.0.0.1:${18_437 + at}`,
  );
  const words = ["certs", CERTIFICATES, "--cluster", "bench", "--members", members.join()];
  execFileSync(process.execPath, [join(REPOSITORY, "dist/cli/main.js"), ...words]);
  return both(root, "recommended", { CERTIFICATES }).map(followerWrites);
}

async function measureArrivals(root: string): Promise<readonly Comparison[]> {
  const atRandom = async (what: string, contenders: readonly Contender[]) =>
    againstAll(what, await table(`${rate} writes a second: ${what}`, contenders, [RANDOM]));
  const clusters = both(root, "writes");
  const found = [...(await atRandom("writes at the leader", [...clusters, ...peers()]))];
  for (const role of ["leader", "follower"] as const) {
    const readers = clusters.map((it) => readsAt(role, it));
    found.push(...(await atRandom(`reads at the ${role}`, readers)));
  }
  await cleanUp();
  return [...found, ...(await atRandom(RECOMMENDED, recommended(root)))];
}

async function measureEmbedded(root: string): Promise<readonly Comparison[]> {
  const contenders = [...both(root, "writes"), ...peers()];
  return againstAll("embedded", await table("embedded: proposals at the leader", contenders));
}

async function measureRecommended(root: string): Promise<readonly Comparison[]> {
  const clusters = recommended(root);
  const rows = await table(RECOMMENDED, clusters);
  const signalled = clusters.map((it) => ({
    ...it,
    load: (run: Order) => it.load({ ...run, hasSignals: true }),
  }));
  const withSignals = await table("the same, each with a signal", signalled, loads.slice(-1));
  return [againstOther("recommended", rows), againstOther("with signals", withSignals)];
}

async function measureSizes(root: string): Promise<readonly Comparison[]> {
  const large = async (what: string, clusters: readonly Contender[]) => {
    const contenders = clusters.map((it) => ({
      ...it,
      load: (run: Order) => it.load({ ...run, bytes: 65_536 }),
    }));
    return againstAll(what, await table(`embedded: commands with ${what}`, contenders, [32]));
  };
  const ofText = await large("64 KB of text", both(root, "writes"));
  await cleanUp();
  return [...ofText, ...(await large("64 KB of bytes", [...both(root, "bytes"), ...peers()]))];
}

/** Only of this tree: two such clusters would need gigabytes, and stall each other. */
async function measureState(): Promise<readonly Comparison[]> {
  console.log("a typed machine with one large object, and 20 writes a second");
  const cluster = embedded("quorate", serverOf(REPOSITORY, "state"), 18_431, delays, ourNode);
  await watchLargeState(cluster, seconds);
  return [];
}

async function measureClient(root: string): Promise<readonly Comparison[]> {
  const contenders = await Promise.all(
    started(
      () => distantService("quorate", REPOSITORY, 18_431, delays, ourNode),
      () => distantService(EARLIER, root, 18_441, delays, theirNode),
    ),
  );
  const rows = await table("service: quorate/client with default options", contenders, [256]);
  return [againstOther("the default client", rows)];
}

async function measureLoad(
  root: string,
  load: string,
  title: string,
): Promise<readonly Comparison[]> {
  return [againstOther(`with ${load}`, await table(`embedded: ${title}`, both(root, load)))];
}

async function measureReads(root: string): Promise<readonly Comparison[]> {
  const contenders = both(root, "writes").map((it) => readsAt("follower", it));
  const rows = await table("embedded: reads at a follower, beside one writer", contenders);
  return [againstOther("follower reads", rows)];
}

async function measureService(root: string): Promise<readonly Comparison[]> {
  const place = makeTempDirectory();
  const [today, earlier] = started(
    () => startQuorate(makeTempDirectory(), REPOSITORY, 18_401, ourNode),
    () => startQuorate(makeTempDirectory(), root, 18_421, theirNode),
  ) as readonly [System, System];
  const etcd = isInstalled("etcd") ? [startEtcd(place)] : [];
  const version = etcd.length > 0 && `${execFileSync("etcd", ["--version"])}`.split("\n")[0];
  console.log(version || "etcd is left out: it is not installed");
  for (const system of [today, earlier, ...etcd]) {
    for (const at of system.urls.keys()) await ready(system, at);
  }
  const etcdWith = etcd.flatMap((system) => [
    { system, name: "etcd, 1 connection", connections: 1 },
    { system, name: "etcd, 4 connections", connections: 4 },
  ]);
  const measure = (title: string, contenders: readonly Contender[], counts = loads) =>
    table(`service: ${title}`, contenders, counts, serviceSeconds);
  // In slices both loads begin at once, so each needs its own folder for wrk's script.
  const overHttp = [
    singlePuts("quorate", today, makeTempDirectory()),
    singlePuts(EARLIER, earlier, makeTempDirectory()),
  ];
  const single = await measure("a request for each put", [
    ...overHttp,
    ...etcdWith.map(({ name, system, connections }) =>
      singlePuts(name, system, place, connections),
    ),
  ]);
  const reconnecting = await measure(
    "a new connection for each put",
    overHttp.map(withoutKeepAlive),
  );
  const clients = started(
    () => clientPuts("quorate", today, REPOSITORY),
    () => clientPuts(EARLIER, earlier, root),
  );
  const client = await measure("quorate/client, with sessions", clients);
  const batched = await measure(
    "batched puts, for etcd as a Txn; latency of a batch",
    BATCH_SIZES.flatMap((size) => [
      batchedPuts("quorate", today, size),
      ...etcd.map((system) => batchedPuts("etcd", system, size)),
    ]),
    loads.filter((it) => BATCH_SIZES.every((size) => it % size === 0)),
  );
  const theirs = named(single, "etcd");
  const ofBatches = BATCH_SIZES.flatMap((size): Comparison[] => {
    const what = `batches of ${size}`;
    const [ours, txn] = [named(batched, `quorate, ${what}`), named(batched, `etcd, ${what}`)];
    return [
      { what: `${what}, to etcd's single puts`, ours, theirs },
      { what: `${what}, to etcd's Txn`, ours, theirs: txn },
    ];
  });
  return [
    againstOther("single puts", single),
    { what: "single puts, to etcd's", ours: named(single, "quorate"), theirs },
    againstOther("puts on new connections", reconnecting),
    againstOther("the client", client),
    ...ofBatches,
  ];
}

/** The two servers of this tree. The portable one encrypts its link, and the full one does not. */
async function measurePortable(): Promise<readonly Comparison[]> {
  const portable = [...bundled("portable-server.ts"), REPOSITORY];
  const rows = await table("the portable server and the full one", [
    embedded("portable", portable, 18_451, delays, ourNode),
    embedded("full", serverOf(REPOSITORY, "writes"), 18_431, delays, ourNode),
  ]);
  const [ours, theirs] = [named(rows, "portable"), named(rows, "full")];
  const costs = ours.map(({ inFlight, cpuMicros, bytes }, at) => {
    const full = theirs[at] as Row;
    // Rounded up, so that no miss looks like a tie.
    const ratios = [cpuMicros / full.cpuMicros, bytes / full.bytes];
    return [`${inFlight}`, ...ratios.map((it) => (Math.ceil(it * 100) / 100).toFixed(2))];
  });
  console.log("costs of the portable server, as multiples of the full one's without TLS");
  const head = ["in flight", "CPU a write", "peak memory"];
  console.log(tableLines([head, ...costs], { words: 0, isIndented: true }).join("\n"));
  return [{ what: "the portable server, to the full one", ours, theirs }];
}

async function measurePortableBefore(root: string): Promise<readonly Comparison[]> {
  const program = bundled("portable-server.ts");
  const contenders = started(
    () => embedded("quorate", [...program, REPOSITORY], 18_451, delays, ourNode),
    () => embedded("before", [...program, root], 18_431, delays, ourNode),
  );
  const rows = await table("the portable server", contenders);
  const [ours, theirs] = [named(rows, "quorate"), named(rows, "before")];
  return [{ what: "the portable server, to the earlier commit", ours, theirs }];
}

const PARTS = {
  arrivals: measureArrivals,
  embedded: measureEmbedded,
  portable: measurePortable,
  "portable-before": measurePortableBefore,
  recommended: measureRecommended,
  sizes: measureSizes,
  state: measureState,
  client: measureClient,
  objects: (root: string) => measureLoad(root, "objects", "the response is a small object"),
  throws: (root: string) => measureLoad(root, "throws", "one command in a hundred throws"),
  reads: measureReads,
  service: measureService,
};
const chosen = values.only?.split(",") ?? Object.keys(PARTS);
const parts = Object.entries(PARTS).filter(([name]) => chosen.includes(name));
const isCount = (it: number): boolean => Number.isInteger(it) && it > 0;
if (
  positionals.length !== 1 ||
  parts.length !== chosen.length ||
  ![rounds, starts, Math.ceil(seconds), warmUpWrites, rate, ...loads].every(isCount) ||
  ![...Object.values(delays), sliceMs].every((it) => Number.isFinite(it) && it >= 0) ||
  sliceMs > MAX_SLICE_MS ||
  (sliceMs > 0 && delays.trip + delays.fsync > 0)
) {
  const flags =
    `[--peer COMMAND] [--only ${Object.keys(PARTS).join("|")}] [--trip MS] [--fsync MS] ` +
    "[--node=FLAGS] [--ours=FLAGS] [--in-flight N,N] " +
    "[--rate N] [--rounds N] [--starts N] [--seconds N] [--slice MS] [--warm-up N]";
  console.error(`usage: npm run bench -- writes COMMIT|FOLDER ${flags}`);
  process.exit(2);
}
if (chosen.includes("service") && !isInstalled("wrk")) {
  console.error("wrk is not installed (Debian: wrk)");
  process.exit(2);
}
const scratch = mkdtempSync(join(tmpdir(), "quorate-writes-"));
process.once("exit", () => rmSync(scratch, { recursive: true, force: true }));
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => void cleanUp().then(() => process.exit(130)));
}
const machine = `${cpus().length} x ${cpus()[0]?.model}, load average ${loadavg()[0]?.toFixed(1)}`;
console.log(`Node ${process.version}, ${machine}`);
if (!existsSync(other)) cloneAndBuild(other, scratch, "ignore");
const comparisons: Comparison[] = [];
for (const [, measure] of parts) {
  const found: Comparison[] = [];
  for (let start = 0; start < starts; start++) {
    isSwapped = start % 2 === 1;
    found.push(...(await measure(existsSync(other) ? resolve(other) : scratch).finally(cleanUp)));
  }
  comparisons.push(...[...Map.groupBy(found, ({ what }) => what).values()].map(pooled));
}
if (delays.trip > 0) console.log(`the relays added ${meanTrip().toFixed(2)} ms to a round trip`);
console.log(
  "ratios of writes a second; for lone writes without slices, their median latency by ours",
);
const ratios = [
  ["", "in flight", "ratio", "its rounds", "sliced", ""],
  ...comparisons.flatMap(ratioRows),
];
console.log(tableLines(ratios, { words: 1, isIndented: true }).join("\n"));
