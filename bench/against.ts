/**
 * `npm run bench -- against COMMIT`: the model checker of this tree against that of an earlier
 * commit, and against Spin if it is installed. The two take turns, and the median round counts.
 *
 *   COMMIT        from ba2e03ad on; it is cloned and built. Or the folder of a built checkout
 *   --rounds N    3 unless given
 */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { tableLines } from "../cli/common/table.ts";
import { cloneAndBuild, REPOSITORY } from "../test/compatibility/clone.ts";
import { median, timedRun } from "./measure.ts";
import { checkerAt, costIn } from "./search-cost.ts";
import { spinFigures } from "./spin.ts";
import { PARTICIPANTS } from "./two-phase-commit.ts";

/** A run, with its states if it is one search. */
interface Sample {
  readonly size: number | null;
  readonly processorSeconds: number;
}

/** Each checkout runs its own `default`, so the table shows the states of both. */
const WORKLOADS: Readonly<Record<string, (root: string) => Promise<Sample>>> = {
  "two-phase commit": (root) =>
    costIn(root, { search: "two-phase commit", participants: PARTICIPANTS }),
  async default(root) {
    const { scopes, scopeOptions } = await checkerAt(root);
    const scope = scopes.find(({ name }) => name === "default");
    if (scope === undefined) throw new Error(`${root} has no scope default`);
    return costIn(root, { search: "check", options: { ...scopeOptions(scope), threads: 1 } });
  },
  async "npm run check"(root) {
    const { processorSeconds } = timedRun(root, root, [process.execPath, "cli/main.ts", "check"]);
    return { size: null, processorSeconds };
  },
};

function rowOf(name: string, theirs: readonly Sample[], ours: readonly Sample[]): string[] {
  const secondsOf = (samples: readonly Sample[]): number =>
    median(samples.map((it) => it.processorSeconds));
  const cells = [theirs, ours].flatMap((samples) => [
    samples[0]?.size?.toLocaleString("en-US") ?? "",
    secondsOf(samples).toFixed(1),
  ]);
  return [name, ...cells, (secondsOf(theirs) / secondsOf(ours)).toFixed(2)];
}

async function rowsAgainst(root: string, rounds: number): Promise<readonly string[][]> {
  const rows: string[][] = [];
  for (const [name, run] of Object.entries(WORKLOADS)) {
    const [theirs, ours, spin]: [Sample[], Sample[], Sample[]] = [[], [], []];
    for (let round = 0; round < rounds; round++) {
      theirs.push(await run(root));
      ours.push(await run(REPOSITORY));
      const figures = name === "two-phase commit" ? spinFigures(PARTICIPANTS) : null;
      if (figures !== null) spin.push({ ...figures, size: figures.distinct });
    }
    rows.push(rowOf(name, theirs, ours));
    if (spin.length > 0) rows.push(rowOf(`${name}, against Spin`, spin, ours));
  }
  return rows;
}

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: "string", default: "3" } },
});
const [other, rounds] = [positionals[0], Number(values.rounds)];
if (other === undefined || positionals.length > 1 || !Number.isInteger(rounds) || rounds < 1) {
  console.error("usage: npm run bench -- against COMMIT|FOLDER [--rounds N]");
  process.exit(2);
}
const scratch = mkdtempSync(join(tmpdir(), "quorate-against-"));
try {
  const isFolder = existsSync(other);
  if (!isFolder) cloneAndBuild(other, scratch, "ignore");
  const rows = await rowsAgainst(isFolder ? resolve(other) : scratch, rounds);
  const head = ["", "its states", "its CPU seconds", "our states", "our CPU seconds", "faster by"];
  console.log(`Against ${other}. Node ${process.version}, ${cpus()[0]?.model ?? "unknown"}`);
  console.log(tableLines([head, ...rows], { words: 1, isIndented: true }).join("\n"));
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
