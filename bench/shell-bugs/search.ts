/** The runs of `quorate simulate` in one process, until one fails: `SEED RUNS MINUTES`. */
import { runBlock } from "../../cli/simulate/simulate-block.ts";

const [first = 1, maxRuns = 0, minutes = 0] = process.argv.slice(2).map(Number);
let runs = 0;
let found: string | null = null;
for (let seed = first; runs < maxRuns && process.uptime() < 60 * minutes && !found; seed++) {
  const block = runBlock(seed, {});
  runs += block.runs;
  found = block.failure?.story.split("\n")[0] ?? null;
}
console.log(JSON.stringify({ runs, found, seconds: process.uptime() }));
