/** The commands that tests do not replace. */
import { join } from "node:path";
import { finish, type Outcome, outcomeOfCommand } from "./outcome.ts";

export interface Command {
  readonly name: string;
  readonly run: (show: (text: string) => void) => Promise<Outcome>;
}

/** In minutes. They only end a command that hangs, so they leave a slow machine much room. */
const DEADLINES = { short: 20, long: 120, hours: 330 } as const;

function command(name: string, text: string, minutes: number = DEADLINES.short): Command {
  const run: Command["run"] = async (show) =>
    outcomeOfCommand(`npx ${text}`, await finish(text, minutes, show));
  return { name, run };
}

/** With the compiler's record of the last run, it checks only what a change can have affected. */
function types(name: string, folder: string): Command {
  const record = join("node_modules/.cache/types", folder, "tsconfig.tsbuildinfo");
  const config = join(folder, "tsconfig.json");
  // Each further thread would work out the types that the files share once more.
  return command(
    name,
    `tsc -p ${config} --singleThreaded --incremental --tsBuildInfoFile ${record}`,
  );
}

/** What `npm test` runs beside the quick tests. */
export const QUICK_COMMANDS: readonly Command[] = [
  types("types", "."),
  types("types of the kernel alone", "kernel"),
  types("types of the host core alone", "host"),
  types("types of the explorer", "explorer"),
  command("lint", "biome check --error-on-warnings ."),
  command("exhaustive check", "node cli/main.ts check"),
];

/** The tests of kernel and spec, and runs of clusters: only these reach what must be reachable. */
export const COVERING: readonly string[] = [
  "test/kernel/",
  "test/spec/",
  "test/state-machine/",
  "test/scripts/",
  "test/model-checker/raft/random/adversary",
];
/** Only these folders have a threshold. `npm run coverage` reports on the whole product. */
const THRESHOLD = "--check-coverage --include=kernel --include=spec";

/** Its seed is fixed, so that the coverage is reproducible. */
export const COVERAGE: Command = command(
  "coverage of kernel and spec",
  `c8 ${THRESHOLD} node test/tools/run-all.ts --seed 1 ${COVERING.join(" ")}`,
  DEADLINES.long,
);

/** Only this runs the reduced search on every scope. */
export const EVERY_SCOPE: Command = command(
  "every scope",
  "node cli/main.ts check --all",
  DEADLINES.hours,
);

/** Done first, because a test that did this would disturb those beside it. */
export const PREPARATIONS: readonly Command[] = [
  command("build", "npm run --silent build"),
  command("installation of the oldest Node", "node test/tools/other-node.ts"),
];

export function simulation(seed: number): Command {
  return command("simulation", `node cli/main.ts simulate --minutes 4 --seed ${seed}`);
}

export function nemeses(seed: number): readonly Command[] {
  const run = `node test/nemesis/run.ts --seed ${seed} --earlier`;
  return [
    command("nemesis, with upgrades", `${run} --minutes 10 --releases --in-place`, DEADLINES.long),
    command(
      "nemesis, on embedded servers",
      `${run} --minutes 3 --embedded --stored`,
      DEADLINES.long,
    ),
  ];
}
