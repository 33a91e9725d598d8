/** The steps of each npm script that runs tests. */
import { availableParallelism } from "node:os";
import {
  COVERAGE,
  COVERING,
  type Command,
  EVERY_SCOPE,
  nemeses,
  PREPARATIONS,
  QUICK_COMMANDS,
  simulation,
} from "./commands.ts";
import { filesOfPart, NIGHTLY_PARTS, NIGHTLY_STEPS, type NightlyStep } from "./nightly-parts.ts";
import { filesThat, isInCi, isInRelease, isShort, isSlow } from "./suites.ts";
import { filesNamed, tierOf } from "./tiers.ts";

export interface Tests {
  readonly name: string;
  readonly files: readonly string[];
  readonly workers?: number;
}

export type Step = (Command | Tests) & {
  /** They run meanwhile, one after the other, so that no core is idle. */
  readonly beside?: readonly Command[];
};

/** The tests of real servers mostly wait, so one more worker keeps every core busy. */
const workers = availableParallelism() + 1;

const quick: Step = { name: "tests", files: filesThat(isShort), beside: QUICK_COMMANDS };
const slow: Step = { name: "slow tests", files: filesThat(isSlow), workers };

/** What fails soonest comes first. The simulation is given a time, so it has the machine alone. */
function releaseSteps(seed: number): readonly Step[] {
  const covered = COVERING.flatMap((it) => filesNamed(it, ["quick"]));
  const files = filesThat((file) => isInRelease(file) && !covered.includes(file));
  const long = files.filter((file) => !isShort(file));
  return [
    ...PREPARATIONS,
    { name: "quick tests", files: files.filter(isShort), beside: QUICK_COMMANDS },
    { name: "long tests", files: long, workers, beside: [COVERAGE, ...nemeses(seed)] },
    simulation(seed),
  ];
}

function nightlySteps(names: readonly NightlyStep[], files: readonly string[]): readonly Step[] {
  const named = { quick, slow, coverage: COVERAGE, "every scope": EVERY_SCOPE };
  const steps = names.map((name) => named[name]);
  return files.length === 0 ? steps : [...steps, { name: "nightly tests", files }];
}

interface Script {
  readonly steps: (seed: number) => readonly Step[];
  /** Which files of a folder it runs. */
  readonly takes: (file: string) => boolean;
}

const SCRIPTS: Readonly<Record<string, Script>> = {
  quick: { steps: () => [quick], takes: (file) => tierOf(file) === "quick" },
  ci: {
    steps: () => [{ name: "the slow tests of CI", files: filesThat(isInCi), workers }],
    takes: isInCi,
  },
  all: { steps: () => [COVERAGE, slow], takes: isSlow },
  release: { steps: releaseSteps, takes: isInRelease },
  nightly: {
    steps: () =>
      nightlySteps(
        NIGHTLY_STEPS,
        filesThat((file) => tierOf(file) === "nightly"),
      ),
    takes: () => true,
  },
};

/** @throws if a path names no test file: a typo must not pass. */
export function stepsFor(words: readonly string[], seed: number): readonly Step[] {
  const [name = "", ...paths] = words;
  // Its argument is a commit. Most changes reach most tests, so it runs them all.
  if (name === "changed") return [slow];
  const script = SCRIPTS[name];
  if (script === undefined) return stepsFor(["quick", ...words], seed);
  if (paths.length === 0) return script.steps(seed);
  const named = paths.flatMap((path) => {
    const isOfFiles = /\.(?:test|slow|nightly)\b/.test(path);
    const all = filesNamed(path, ["quick", "slow", "nightly"]);
    const files = isOfFiles ? all : all.filter(script.takes);
    if (files.length === 0) throw new Error(`${path} names no test of this command`);
    return files;
  });
  return [{ name: "tests", files: filesThat((file) => named.includes(file)) }];
}

export function stepsOfPart(name: string, words: readonly string[]): readonly Step[] {
  if (words.join() !== "nightly") throw new Error("--part needs test:nightly, and takes no path");
  const part = NIGHTLY_PARTS.find((it) => it.name === name);
  if (name === "harmless") throw new Error("this part is now a command: npm run harmless");
  if (part === undefined) throw new Error(`there is no part ${name}`);
  return nightlySteps(part.steps ?? [], filesOfPart(part));
}

/** The names of the commands, and the test files. */
export function contentsOf(steps: readonly Step[]): readonly string[] {
  return steps.flatMap((it) => [
    ...("files" in it ? it.files : [it.name]),
    ...contentsOf(it.beside ?? []),
  ]);
}
