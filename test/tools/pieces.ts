/** The commands that tests do not replace, and all the pieces of the release check. */
import { join } from "node:path";
import { GROUPS, type Group, groupOf, isInput } from "./groups.ts";
import { finish, type Outcome, outcomeOfCommand } from "./outcome.ts";
import type { Piece } from "./run-pieces.ts";
import { runTests } from "./run-tests.ts";
import { filesNamed, tierOf } from "./tiers.ts";

export interface Command {
  readonly name: string;
  readonly run: (show: (text: string) => void) => Promise<Outcome>;
}

function command(name: string, text: string): Command {
  const run: Command["run"] = async (show) =>
    outcomeOfCommand(`npx ${text}`, await finish(text, show));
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
const COVERING = [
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
);

/** Only this runs the reduced search on every scope. */
export const EVERY_SCOPE: Command = command("every scope", "node cli/main.ts check --all");

function pieceOf(file: string): Piece {
  const group = groupOf(file);
  return {
    name: file,
    group: group.name,
    dependsOn: (path) => path === file || isInput(group, path),
    run: async (log, resumption) => {
      // The tests of a slow file may build on each other, and take minutes at most.
      const options = tierOf(file) === "nightly" ? { log, resumption } : { log };
      return (await runTests([file], options)).outcome;
    },
  };
}

export function slowPieces(): readonly Piece[] {
  return filesNamed("test/", ["slow"]).map(pieceOf);
}

/** `npm test`, with the tests that `COVERAGE` needs run only there. */
function quickPieces(): readonly Piece[] {
  const covering = COVERING.flatMap((it) => filesNamed(it, ["quick"]));
  const others = filesNamed("test/", ["quick"]).filter((file) => !covering.includes(file));
  const run: Command["run"] = async (log) => (await runTests(others, { log })).outcome;
  return [{ name: "quick tests", run }, ...QUICK_COMMANDS, COVERAGE].map((it) => {
    return { ...it, group: "quick", dependsOn: () => true };
  });
}

/** What fails soonest comes first. The parts of `quorate verify --full` run inside test files. */
export function releasePieces(): readonly Piece[] {
  const checker = GROUPS.find(({ name }) => name === "model-checker") as Group;
  return [
    ...quickPieces(),
    ...slowPieces(),
    { ...EVERY_SCOPE, group: checker.name, dependsOn: (path) => isInput(checker, path) },
    ...filesNamed("test/", ["nightly"]).map(pieceOf),
  ];
}
