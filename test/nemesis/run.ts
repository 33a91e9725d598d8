/**
 * `npm run nemesis -- --minutes 30 --seed 1`: real servers on real disks, whose machines, networks,
 * disks, operators and clients do them every harm of `faults/`, one after another. Meanwhile
 * clients read and write, and note what they see. The exit code is 1 if a promise was broken.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { UNSHARE } from "../e2e/partitions/namespaces.ts";
import { Availability } from "./availability.ts";
import { Cluster, type LoadSettings } from "./cluster.ts";
import { EmbeddedCluster } from "./embedded/cluster.ts";
import { embeddedFaults } from "./embedded/faults.ts";
import { type Fault, Prng } from "./fault.ts";
import { FAULTS } from "./faults/index.ts";
import { earlierFaults, releaseFaults } from "./faults/releases.ts";
import type { Fleet } from "./fleet.ts";
import { hasPayments, MAIN, programsOf, type Workload } from "./programs.ts";
import { LEDGER_BUGS } from "./releases/bundle.ts";
import { Operator } from "./releases/operator.ts";
import { reportOf, textOf } from "./report.ts";
import { Violation } from "./violation.ts";

const HELP = `npm run nemesis -- [--minutes N] [--seed S] [--releases] [--in-place] [--stored]
                   [--earlier] [--embedded] [--only TEXT] [--plant BUG] [--json FILE] [--keep]

  --minutes N   go on for N minutes, and until every kind of fault came (5)
  --seed S      which faults, in which order, and to whom (1)
  --releases    also upgrade and roll back the state machine, which throws at some commands
  --stored      keep the state in SQLite, by sqliteMachine; without restores, and not with
                --releases or --in-place
  --in-place    the machine changes a Map in place, and servers take snapshots often. Without
                --releases it also changes the Map before it throws
  --earlier     also move servers between the latest pinned release of quorate and this tree
  --embedded    programs that embed a server take the place of the service. Their clients use
                sessions, and their operator the membership calls. With --earlier, the run begins
                with a rolling upgrade. Not with --releases or --in-place
  --only TEXT   only faults whose names contain this
  --plant BUG   no-sync: servers acknowledge what no disk has; lost-writes: clients take a write
                for done that they never sent; stale-reads: clients ask for old values.
                With --releases also failures-settled, failures-unrecorded and version-ignored.
                With --in-place also early-apply: a leader applies uncommitted commands.
                With --embedded only blind-retries: clients repeat a plain proposal
  --json FILE   write the verdict and the figures to FILE
  --keep        keep journals and the history, also if all is well

It needs Linux and root: servers get network namespaces and disks of their own.
`;

const CLIENT_BUGS: readonly string[] = ["lost-writes", "stale-reads"];

interface Options extends Workload {
  readonly minutes: number;
  readonly seed: number;
  readonly only: string;
  readonly json?: string;
  readonly keep: boolean;
  readonly embedded: boolean;
}

/** The cluster, and those who watch it. */
interface Bench {
  readonly cluster: Cluster;
  readonly operator: Operator | undefined;
  readonly availability: Availability;
}

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
const started = performance.now();

function say(text: string): void {
  const seconds = Math.floor((performance.now() - started) / 1000);
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  console.log(`${clock.padStart(6)}  ${text}`);
}

/** The faults of one round. Each change of releases comes three times, as there are few kinds. */
function chosenBy({ only, releases, stored, earlier }: Options): readonly Fault[] {
  const changes: Fault[] = [];
  if (releases) changes.push(...releaseFaults);
  if (earlier) changes.push(...earlierFaults);
  // `quorate restore` makes directories for a machine in memory.
  const faults = FAULTS.filter(({ name }) => !(stored && name.includes("restored")));
  return [...faults, ...changes, ...changes, ...changes].filter(({ name }) => name.includes(only));
}

/** The faults in the order that the seed draws: each kind once, then each once more. */
function* plan<F>(chosen: readonly F[], seed: number): Generator<readonly [F, Prng]> {
  const random = new Prng(randomNumbers(seed));
  for (;;) {
    const rest = [...chosen];
    while (rest.length > 0) {
      const [fault] = rest.splice(random.below(rest.length), 1);
      // Each fault has its own PRNG, so that its draws do not change the next fault.
      yield [fault as F, new Prng(randomNumbers(random.below(2 ** 31)))];
    }
  }
}

/** Injects a fault, looks whether clients are served, and heals it. */
async function injectAndHeal<C extends Fleet>(
  cluster: C,
  fault: Fault<C>,
  random: Prng,
  operator?: Operator,
): Promise<void> {
  say(fault.name);
  const { what, heal } = await fault.inject(cluster, random, operator);
  say(`    ${what}`);
  if (fault.staysAvailable) await cluster.works();
  else await wait(500 + random.below(3_000));
  await heal();
  await cluster.isWell();
  await cluster.answersAll();
  // Some logs are compacted, so that servers that come back need a snapshot.
  if (random.below(2) === 0) await cluster.takesSnapshot(random.oneOf(cluster.servers));
}

/** `counts` has every kind, and learns how often it came. */
async function attack<F extends { readonly name: string }>(
  faults: readonly F[],
  options: Options,
  counts: Map<string, number>,
  inject: (fault: F, random: Prng) => Promise<void>,
): Promise<void> {
  let isOver = false;
  process.once("SIGINT", () => {
    isOver = true;
    say("interrupted: this is the last fault");
  });
  const end = performance.now() + options.minutes * 60_000;
  for (const [fault, random] of plan(faults, options.seed)) {
    // However slow the machine is, no kind is left out.
    if (isOver || (performance.now() > end && ![...counts.values()].includes(0))) return;
    await inject(fault, random);
    counts.set(fault.name, (counts.get(fault.name) ?? 0) + 1);
  }
}

/** Saves what the clients saw; gives the file. */
function saveHistory({ directory, load }: Cluster): string {
  const history = join(directory, "history.jsonl");
  writeFileSync(history, load.events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  return history;
}

/** Checks what the clients saw and what the servers recorded. Gives the exit code. */
async function verify(cluster: Cluster): Promise<number> {
  const history = saveHistory(cluster);
  const clients = ["--history", history, "--model", "key-value"];
  // The clients outlive each restore, so their history is checked once, as a whole.
  for (const [at, { journals }] of cluster.generations.entries()) {
    const code = await audit([...journals, ...(at === 0 ? clients : [])]);
    if (code !== 0) return code;
  }
  return 0;
}

async function audit(given: readonly string[]): Promise<number> {
  const words = [MAIN, "audit", ...given];
  for (let attempt = 1; attempt <= 3; attempt++) {
    const child = spawn(process.execPath, words, { stdio: "inherit" });
    const [code] = (await once(child, "close")) as [number | null];
    if (code !== null) return code;
    // Node.js itself crashed, which it does rarely when threads end. That is no verdict.
    say("the audit crashed, and is repeated");
  }
  return 70;
}

async function found(directory: string, options: Options): Promise<Cluster> {
  const { plant } = options;
  const load = CLIENT_BUGS.includes(plant ?? "") ? ({ plant } as LoadSettings) : {};
  return await Cluster.found(directory, await programsOf(directory, options), load);
}

/** Ends the clients, reads what is left of their writes, and ends the servers. */
async function finish({ cluster, operator }: Bench): Promise<void> {
  await cluster.load.stop();
  say("clients read all keys once more");
  await cluster.soon("all keys are read", cluster.load.readAll());
  await operator?.payments.check();
  await operator?.payments.checkReplicas();
  await cluster.stop();
}

async function run(options: Options): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-nemesis-"));
  const cluster = await found(directory, options);
  const counts = new Map(chosenBy(options).map(({ name }) => [name, 0]));
  await cluster.isWell();
  const operator = hasPayments(options) ? new Operator(cluster) : undefined;
  const bench = { cluster, operator, availability: new Availability(cluster) };
  let round = 0;
  let error = await attack(chosenBy(options), options, counts, (fault, random) => {
    cluster.load.prefix = `${++round}.`;
    bench.availability.fault = fault.name;
    return injectAndHeal(cluster, fault, random, operator);
  }).catch((it: unknown) => it);
  cluster.isOver = true;
  const measured = bench.availability.stop();
  error ??= await finish(bench).catch((it: unknown) => it);
  const report = reportOf(cluster, operator, counts, measured);
  console.log(textOf(report));
  if (error !== undefined) {
    saveHistory(cluster);
    console.log(error);
  }
  // Another error is a command that this machine lacks, for example.
  const code = error === undefined ? await verify(cluster) : error instanceof Violation ? 1 : 70;
  conclude(options, code, report);
  if (code === 0 && !options.keep) rmSync(directory, { recursive: true, force: true });
  else console.log(`Journals and history are in ${directory}`);
  return code;
}

async function runEmbedded(options: Options): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-nemesis-"));
  const cluster = new EmbeddedCluster(directory, options);
  const faults = embeddedFaults.filter(({ name }) => name.includes(options.only));
  const counts = new Map(faults.map(({ name }) => [name, 0]));
  let code = 0;
  try {
    await cluster.found(say);
    await attack(faults, options, counts, (fault, random) => injectAndHeal(cluster, fault, random));
    await cluster.stop();
  } catch (error) {
    console.log(error);
    code = error instanceof Violation ? 1 : 70;
  }
  const report = { faults: Object.fromEntries(counts), deposits: cluster.deposits.outcomes };
  console.log(report);
  conclude(options, code, report);
  if (code === 0 && !options.keep) rmSync(directory, { recursive: true, force: true });
  else console.log(`The servers' logs are in ${cluster.saveLogs()}`);
  return code;
}

function conclude(options: Options, code: number, report: object): void {
  const { minutes, seed, releases, stored, inPlace, earlier, embedded, only, plant, json } =
    options;
  const again = [
    `npm run nemesis -- --minutes ${minutes} --seed ${seed}`,
    ...Object.entries({ releases, stored, "in-place": inPlace, earlier, embedded })
      .filter(([, isGiven]) => isGiven)
      .map(([flag]) => `--${flag}`),
    ...(only ? [`--only "${only}"`] : []),
    ...(plant ? [`--plant ${plant}`] : []),
  ].join(" ");
  const verdict = { 0: "Everything held", 70: "The nemesis itself failed" }[code];
  if (code === 0) console.log("No acknowledged write was lost.");
  console.log(`\n${verdict ?? "A PROMISE WAS BROKEN"}. Again: ${again}`);
  // A failed check stops at its first violation, so it gives no count.
  const result = { command: again, held: code === 0, lostWrites: code === 0 ? 0 : null, ...report };
  if (json !== undefined) writeFileSync(json, `${JSON.stringify(result, null, 2)}\n`);
}

function parse(): Options | null {
  const { values } = parseArgs({
    options: {
      minutes: { type: "string", default: "5" },
      seed: { type: "string", default: "1" },
      releases: { type: "boolean", default: false },
      stored: { type: "boolean", default: false },
      "in-place": { type: "boolean", default: false },
      earlier: { type: "boolean", default: false },
      embedded: { type: "boolean", default: false },
      json: { type: "string" },
      only: { type: "string", default: "" },
      plant: { type: "string" },
      keep: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
  const options = { ...values, minutes, seed, inPlace: values["in-place"], plant: values.plant };
  const bugs = [undefined, "no-sync", ...CLIENT_BUGS];
  if (options.releases) bugs.push(...Object.keys(LEDGER_BUGS));
  if (options.inPlace && !options.earlier) bugs.push("early-apply");
  const isPlant = (options.embedded ? [undefined, "blind-retries"] : bugs).includes(options.plant);
  if (values.help || !(minutes >= 0) || !Number.isSafeInteger(seed) || !isPlant) return null;
  if ((options.stored || options.embedded) && (options.releases || options.inPlace)) return null;
  const faults = options.embedded ? embeddedFaults : chosenBy(options);
  return faults.some(({ name }) => name.includes(options.only)) ? options : null;
}

/** The command that gives another one namespaces of its own, and ends all with it. */
const APART: readonly string[] = [...UNSHARE, "--pid", "--fork", "--kill-child"];
const INSIDE = "QUORATE_NEMESIS";

const options = parse();
if (options === null) {
  process.stdout.write(HELP);
  process.exitCode = 2;
} else if (process.env[INSIDE] === undefined) {
  const [program = "", ...words] = [...APART, process.execPath, ...process.argv.slice(1)];
  const env = { ...process.env, [INSIDE]: "1" };
  const { status, error } = spawnSync(program, words, { stdio: "inherit", env });
  if (error !== undefined) console.error(`${error.message}\n${HELP}`);
  process.exitCode = status ?? 1;
} else {
  process.exit(await (options.embedded ? runEmbedded : run)(options));
}
