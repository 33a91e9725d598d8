/** `quorate simulate`: deterministic simulation of clusters, with fault injection. */

import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import { assertFreshBuild } from "../common/build-record.ts";
import { type Conclusion, listing, type Session } from "../common/conclusion.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { limitFlag, outputFlags, switchFlag, textFlag } from "../common/flags.ts";
import { concluding } from "../common/handler.ts";
import { HOSTS } from "../common/package-files.ts";
import { answerRequests } from "../common/workers.ts";
import { runSimulation } from "./run-simulation.ts";
import { bugsOf, runBlock } from "./simulate-block.ts";

const parameters = {
  minutes: limitFlag("minutes", "N", "Run for this many minutes (default: 1)"),
  seed: limitFlag("seed", "S", "Begin with this seed (default: another one each time)"),
  bug: textFlag("bug", "NAME", "Put a seeded bug into the kernel: see quorate check --bug"),
  replay: textFlag("replay", "TOKEN", "Run only the run that a failure printed"),
  ...outputFlags,
  verbose: switchFlag("verbose", "Count every kind of event and fault"),
  worker: switchFlag("worker", "Run the blocks that another process sends").pipe(Flag.withHidden),
};

type Input = Command.Command.Config.Infer<typeof parameters>;

const ABOUT = `Deterministic simulation testing: clusters in virtual time, with random faults

The servers are those of startServer, with the key-value machine. Only sockets, files, SQLite's own
I/O, clocks and chance are simulated. Servers crash, lose power, leave and join; messages are lost,
late or cut off; and the operator loses disks, puts back copies, upgrades and restores. With --bug,
the kernel runs on bare drivers instead, which is faster.

All processors are used, and some runs are made twice, in two processes: both must be the same. To
simulate a state machine of your own, import quorate/simulator.`;

async function run(input: Input, session: Session): Promise<Conclusion | null> {
  const { minutes = 1, bug = null, replay, verbose } = input;
  const seed = input.seed ?? Math.floor(Math.random() * 1e9);
  if (!Number.isSafeInteger(seed)) throw new UsageError(`--seed: ${seed} is not a whole number`);
  if (!input.worker) assertFreshBuild(HOSTS);
  const bugs = await bugsOf(bug).catch((error: Error) => {
    throw new UsageError(`--bug: ${error.message}`);
  });
  if (input.worker) {
    answerRequests(async (first: number) => runBlock(first, bugs));
    return null;
  }
  if (replay === undefined) return runSimulation({ minutes, seed, bug, verbose, ...session });
  const { failure } = replayed(replay, bugs);
  const exitCode = failure === null ? EXIT.ok : EXIT.violated;
  return { ...listing({ failure }, [failure?.story ?? "This run has no violation."]), exitCode };
}

/** Throws UsageError if `token` is none. */
function replayed(
  token: string,
  bugs: Parameters<typeof runBlock>[1],
): ReturnType<typeof runBlock> {
  try {
    return runBlock(0, bugs, token);
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(`--${error.message}`);
    throw error;
  }
}

export const command = Command.make("simulate", parameters, (input) =>
  concluding(input, (session) => run(input, session)),
).pipe(
  Command.withDescription(ABOUT),
  Command.withExamples([
    { command: "quorate simulate", description: "For a minute" },
    { command: "quorate simulate --minutes 60 --seed 1", description: "Overnight, or in CI" },
    { command: "quorate simulate --bug lease-never-ends", description: "See a bug being found" },
  ]),
);
