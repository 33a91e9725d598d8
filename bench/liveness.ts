/**
 * `npm run bench -- liveness [NAME...]`: the processor time of `quorate tla check`, as it is
 * packaged, against TLC with one worker, on liveness models of github.com/tlaplus/Examples. Each
 * figure is the median of whole runs, start-up included. The two tools take turns.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type PublishedModel, smallModels } from "../test/tools/published-models.ts";
import { median, timedRun } from "./measure.ts";

const HOW_TO = `TLA2TOOLS should be the path of tla2tools.jar, and TLA_EXAMPLES that of a checkout of
https://github.com/tlaplus/Examples. For modules with proofs, TLC also needs TLA_LIBRARY: the folder
library of https://github.com/tlaplus/tlapm and the jar of the CommunityModules, as a class path.
`;
const MAIN = fileURLToPath(new URL("../dist/cli/main.js", import.meta.url));
const ROUNDS = 3;

const MODELS = [
  "Disruptor/Disruptor_MPMC_liveliness.cfg",
  "CoffeeCan/CoffeeCan100Beans.cfg",
  "LoopInvariance/MCQuicksort.cfg",
  "MultiCarElevator/ElevatorLivenessMedium.cfg",
  "SingleLaneBridge/MC.cfg",
  "AdvancedExamples/MCInnerSequential.cfg",
];

interface Round {
  readonly distinct: number;
  readonly own: number;
  readonly tlc: number;
}

/** Both tools must verify the model, and count the same states. */
function round(classPath: string, checkout: string, { module, path }: PublishedModel): Round {
  const check = [process.execPath, MAIN, "tla", "check", module, "--config", path, "--json"];
  const own = timedRun("quorate", checkout, check);
  const { distinct, generated } = JSON.parse(own.stdout);
  const scratch = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const java = ["java", "-XX:+UseParallelGC", "-cp", classPath, "tlc2.TLC", "-workers", "1"];
    // TLC's fastest setting: it searches for cycles once, at the end.
    const options = ["-lncheck", "final", "-metadir", scratch, "-config", path, module];
    const tlc = timedRun("TLC", checkout, [...java, ...options]);
    const counts = `${generated} states generated, ${distinct} distinct states found`;
    if (!tlc.stdout.includes(counts)) throw new Error(`TLC does not say: ${counts}`);
    return { distinct, own: own.processorSeconds, tlc: tlc.processorSeconds };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function printRow(name: string, ...figures: readonly string[]): void {
  console.log([name.padEnd(44), ...figures.map((figure) => figure.padStart(10))].join(" "));
}

function main(classPath: string, checkout: string, names: readonly string[]): void {
  const published = smallModels(checkout);
  printRow("processor seconds", "states", "quorate", "TLC", "ratio");
  for (const name of names.length === 0 ? MODELS : names) {
    const model = published.find(({ path }) => path.includes(name));
    if (model === undefined) throw new Error(`${checkout} has no small model ${name}`);
    const rounds = Array.from({ length: ROUNDS }, () => round(classPath, checkout, model));
    const own = median(rounds.map((it) => it.own));
    const tlc = median(rounds.map((it) => it.tlc));
    printRow(name, String(rounds[0]?.distinct), ...[own, tlc, own / tlc].map((n) => n.toFixed(2)));
  }
}

const { TLA2TOOLS, TLA_EXAMPLES, TLA_LIBRARY } = process.env;
if (TLA2TOOLS === undefined || TLA_EXAMPLES === undefined) {
  process.stderr.write(HOW_TO);
  process.exitCode = 2;
} else {
  const paths = [TLA2TOOLS, ...(TLA_LIBRARY?.split(delimiter) ?? [])].map((it) => resolve(it));
  main(paths.join(delimiter), TLA_EXAMPLES, process.argv.slice(2));
}
