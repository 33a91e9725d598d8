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
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { randomNumbers } from "../../tables/random-numbers.ts";
import { UNSHARE } from "../e2e/partitions/namespaces.ts";
import { Cluster, type LoadSettings, Violation } from "./cluster.ts";
import { type Fault, Prng } from "./fault.ts";
import { FAULTS } from "./faults/index.ts";

const HELP = `npm run nemesis -- [--minutes N] [--seed S] [--only TEXT] [--plant BUG] [--keep]

  --minutes N   go on for N minutes, and until every kind of fault came (5)
  --seed S      which faults, in which order, and to whom (1)
  --only TEXT   only faults whose names contain this
  --plant BUG   no-sync: servers acknowledge what no disk has; lost-writes: clients take a write
                for done that they never sent; stale-reads: clients ask for old values
  --keep        keep journals and the history, also if all is well

It needs Linux and root: servers get network namespaces and disks of their own.
`;

/** The command as it is built: it starts faster than from its sources. */
const MAIN = fileURLToPath(new URL("../../dist/cli/main.js", import.meta.url));

interface Options {
  readonly minutes: number;
  readonly seed: number;
  readonly only: string;
  readonly plant: string | undefined;
  readonly keep: boolean;
}

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
const started = performance.now();

function say(text: string): void {
  const seconds = Math.floor((performance.now() - started) / 1000);
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  console.log(`${clock.padStart(6)}  ${text}`);
}

/** The kinds of faults that were asked for. */
function chosenBy(only: string): readonly Fault[] {
  return FAULTS.filter(({ name }) => name.includes(only));
}

/** The faults in the order that the seed draws: each kind once, then each once more. */
function* plan(chosen: readonly Fault[], seed: number): Generator<readonly [Fault, Prng]> {
  const random = new Prng(randomNumbers(seed));
  for (;;) {
    const rest = [...chosen];
    while (rest.length > 0) {
      const [fault] = rest.splice(random.below(rest.length), 1);
      // Each fault has its own PRNG, so that its draws do not change the next fault.
      yield [fault as Fault, new Prng(randomNumbers(random.below(2 ** 31)))];
    }
  }
}

/** Injects a fault, looks whether clients are served, and heals it. */
async function injectAndHeal(cluster: Cluster, fault: Fault, random: Prng): Promise<void> {
  say(fault.name);
  const { what, heal } = await fault.inject(cluster, random);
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
async function attack(cluster: Cluster, options: Options, counts: Map<string, number>) {
  let isOver = false;
  process.once("SIGINT", () => {
    isOver = true;
    say("interrupted: this is the last fault");
  });
  const end = performance.now() + options.minutes * 60_000;
  let round = 0;
  for (const [fault, random] of plan(chosenBy(options.only), options.seed)) {
    // However slow the machine is, no kind is left out.
    if (isOver || (performance.now() > end && round >= counts.size)) return;
    cluster.load.prefix = `${++round}.`;
    await injectAndHeal(cluster, fault, random);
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

function summary(cluster: Cluster, counts: ReadonlyMap<string, number>): void {
  console.log("\nInjected, and survived:");
  for (const [name, count] of counts) {
    console.log(`${String(count).padStart(6)}  ${name}${count === 0 ? ": DID NOT COME" : ""}`);
  }
  const { answers } = cluster.load;
  const count = (outcome: string): string =>
    answers.filter((it) => it.outcome === outcome).length.toLocaleString("en");
  console.log(
    `\n${count("ok")} operations of clients succeeded, ${count("fail")} were refused, and of ` +
      `${count("info")} nobody knows; servers were started ${cluster.starts} times\n`,
  );
}

async function run(options: Options): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-nemesis-"));
  const { plant } = options;
  const withoutFsync = ["--import", new URL("no-sync.mjs", import.meta.url).href];
  const program = [...(plant === "no-sync" ? withoutFsync : []), MAIN];
  const load = plant === undefined || plant === "no-sync" ? {} : ({ plant } as LoadSettings);
  const cluster = await Cluster.found(directory, program, load);
  const counts = new Map(chosenBy(options.only).map(({ name }) => [name, 0]));
  let code = 1;
  try {
    await cluster.isWell();
    await attack(cluster, options, counts);
    await cluster.load.stop();
    say("clients read all keys once more");
    await cluster.soon("all keys are read", cluster.load.readAll());
    await cluster.stop();
    summary(cluster, counts);
    code = await verify(cluster);
  } catch (error) {
    saveHistory(cluster);
    summary(cluster, counts);
    console.log(error);
    // A command that this machine lacks, for example.
    if (!(error instanceof Violation)) code = 70;
  }
  const { minutes, seed, only } = options;
  const more = `${only && ` --only "${only}"`}${plant === undefined ? "" : ` --plant ${plant}`}`;
  const again = `npm run nemesis -- --minutes ${minutes} --seed ${seed}${more}`;
  const verdict = { 0: "Everything held", 70: "The nemesis itself failed" }[code];
  console.log(`\n${verdict ?? "A PROMISE WAS BROKEN"}. Again: ${again}`);
  if (code === 0 && !options.keep) rmSync(directory, { recursive: true, force: true });
  else console.log(`Journals and history are in ${directory}`);
  return code;
}

function parse(): Options | null {
  const { values } = parseArgs({
    options: {
      minutes: { type: "string", default: "5" },
      seed: { type: "string", default: "1" },
      only: { type: "string", default: "" },
      plant: { type: "string" },
      keep: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
  const isPlant = [undefined, "no-sync", "lost-writes", "stale-reads"].includes(values.plant);
  if (values.help || !(minutes >= 0) || !Number.isSafeInteger(seed) || !isPlant) return null;
  if (chosenBy(values.only).length === 0) return null;
  return { ...values, minutes, seed, plant: values.plant };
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
  process.exit(await run(options));
}
