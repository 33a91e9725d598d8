/**
 * `npm run bench -- adapter [--seed N] [--sample N] [--assertions] [BUG...]`: the CPU time in which
 * `check --adapter --random`, without other flags, finds each seeded bug that harms safety. The
 * kernel runs behind its example adapter, in a process of its own, and by default without its
 * assertions. The time is that of both processes up to the first violation, before shrinking.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { quoted } from "../cli/common/shell-quote.ts";
import { Chance } from "../lib/tables/chance.ts";
import { randomNumbers } from "../lib/tables/random-numbers.ts";
import {
  checkRandomly,
  DEFAULT_RUNS,
  DEFAULT_STEPS,
} from "../model-checker/raft/adapter/check-randomly.ts";
import { DEFAULT_TIMEOUT_SECONDS, withAdapter } from "../model-checker/raft/adapter/connection.ts";
import { AdapterError } from "../model-checker/raft/adapter/wire.ts";
import { bugGroups, bugNamed } from "../model-checker/raft/catalog/bugs/index.ts";
import { median, timedRun } from "./measure.ts";

const LIMIT_SECONDS = 60;
const NODE = [process.execPath, "--conditions=quorate-source"];
const ADAPTER = new URL("../test/model-checker/raft/adapter/seeded-adapter.ts", import.meta.url);

/** The protocol has no event for these. */
const INEXPRESSIBLE_GROUPS = ["Leases", "Leadership transfer", "Client sessions"];
const INEXPRESSIBLE = [
  // They harm only leases.
  ...["heartbeats-do-not-renew-contact", "higher-term-ends-leader-contact"],
  // A proposal has one command.
  ...["batch-loses-last-command", "batch-writes-last-entry", "rejected-batch-half-appended"],
  // An event ends with its writes, so no message arrives during one.
  ...["commit-before-durable", "one-write-counts-for-all", "answer-overtakes-term"],
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    sample: { type: "string", default: "Infinity" },
    assertions: { type: "boolean", default: false },
    child: { type: "boolean", default: false },
  },
});
const [seed, sample] = [Number(values.seed), Number(values.sample)];
if (!(Number.isInteger(seed) && sample > 0)) {
  throw new RangeError("--seed takes a whole number, and --sample a positive one");
}

async function search(bug: string): Promise<void> {
  const mode = values.assertions ? "with-assertions" : "";
  // With `exec`, the adapter is a child of this process, and its time counts.
  const command = `exec ${[...NODE, fileURLToPath(ADAPTER), bug, mode].map(quoted).join(" ")}`;
  const options = { runs: DEFAULT_RUNS, steps: DEFAULT_STEPS, seed, shrinks: false };
  try {
    const { counterexample, figures } = await withAdapter(command, DEFAULT_TIMEOUT_SECONDS, (it) =>
      checkRandomly(it, {}, options),
    );
    console.log(JSON.stringify({ ...figures, property: counterexample?.violation?.property }));
  } catch (error) {
    if (!(error instanceof AdapterError)) throw error;
    console.log(JSON.stringify({ runs: "?", miss: "ADAPTER ERROR" }));
  }
}

function measureAll(): void {
  const expressible = bugGroups
    .flatMap(({ title, bugs }) => (INEXPRESSIBLE_GROUPS.includes(title) ? [] : bugs))
    .filter(({ name, harms }) => harms === "safety" && !INEXPRESSIBLE.includes(name));
  const shuffled = new Chance(randomNumbers(seed)).shuffled(expressible);
  const chosen = positionals.length > 0 ? positionals.map(bugNamed) : shuffled.slice(0, sample);
  const times: number[] = [];
  const missed: string[] = [];
  for (const { name } of chosen) {
    const command = [...NODE, import.meta.filename, "--child", "--seed", String(seed), name];
    if (values.assertions) command.push("--assertions");
    const { stdout, processorSeconds: seconds } = timedRun(name, ".", command);
    const { runs, property, miss = "NOT FOUND" } = JSON.parse(stdout);
    if (property !== undefined && seconds <= LIMIT_SECONDS) times.push(seconds);
    else missed.push(name);
    const figures = `${seconds.toFixed(1).padStart(5)} s ${String(runs).padStart(5)} runs`;
    console.log(`${name.padEnd(38)}${figures}  ${property ?? miss}`);
  }
  console.log(
    `\nSeed ${seed}: tried ${chosen.length} of ${expressible.length} bugs, and found ` +
      `${times.length} within ${LIMIT_SECONDS} CPU seconds each (median ${median(times).toFixed(1)} s).`,
  );
  console.log(`Not found: ${missed.join(", ") || "none"}.`);
}

if (values.child) await search(positionals[0] ?? "");
else measureAll();
