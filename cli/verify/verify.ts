/** `quorate verify`: runs the chain of evidence, and writes a report. */

import * as Argument from "effect/cli/Argument";
import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import { ProtocolError } from "../../model-checker/protocol/plain-data.ts";
import { kernelFlag } from "../check/kernel-file.ts";
import { bugGiven } from "../check/seeded-bugs.ts";
import { assertFreshBuild } from "../common/build-record.ts";
import { type Conclusion, listing, type Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import {
  flagOf,
  limitFlag,
  outputFlags,
  positional,
  switchFlag,
  textFlag,
  workersFlag,
} from "../common/flags.ts";
import { concluding } from "../common/handler.ts";
import { outcome } from "./part.ts";
import { allParts, partsOfShard, planOf, type Shard } from "./plan.ts";
import { DEFAULT_FOLDER, runMerge, runPlan, runShard } from "./run-verify.ts";
import { MAX_SHARDS } from "./shards.ts";
import { type Variant, variantOf } from "./variant.ts";

const parameters = {
  files: positional("file", "With --merge: the files of all shards").pipe(Argument.variadic()),
  full: switchFlag("full", "Run every part, for hours, and not the quick plan"),
  bug: textFlag("bug", "NAME", "Put a seeded bug into the kernel, and see the report fail"),
  kernel: kernelFlag,
  only: Flag.String("only").pipe(
    Flag.withMetavar("PART"),
    Flag.withDescription("Run this part, or kind of parts, and skip the others (repeatable)"),
    Flag.atLeast(0),
  ),
  list: switchFlag("list", "Print the parts that would run"),
  shard: textFlag("shard", "I/N", "Run the Ith of N shares of the work, and save it for --merge"),
  merge: switchFlag("merge", "Make the report from the files of all shards"),
  out: textFlag("out", "DIR", `Where the report and certificates go (default: ${DEFAULT_FOLDER})`),
  workers: workersFlag(
    "How many parts run at once (default: one a core, as memory allows)",
    "jobs",
  ),
  maxSeconds: limitFlag("max-seconds", "SECONDS", "Stop each part after this time"),
  compute: textFlag("compute", "PART", "Do a part's work for another process").pipe(
    Flag.withHidden,
  ),
  ...outputFlags,
};

type Given = Command.Command.Config.Infer<typeof parameters>;

function shardOf(text: string): Shard {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return { index, count };
  throw new UsageError(`--shard must be I/N with 1 <= I <= N <= ${MAX_SHARDS}, not "${text}"`);
}

function merge(given: Given, session: Session): Conclusion {
  const names = [
    "full",
    "bug",
    "kernel",
    "only",
    "list",
    "shard",
    "workers",
    "maxSeconds",
  ] as const;
  const others = names.filter((name) => [given[name]].flat().some(Boolean)).map(flagOf);
  if (others.length > 0) {
    throw new UsageError(`--merge takes the plan from the shards: leave out ${others.join(", ")}`);
  }
  const [first, ...rest] = given.files;
  if (first === undefined) throw new UsageError("--merge needs the files of all shards");
  return runMerge([first, ...rest], { ...given, ...session });
}

async function compute(id: string, variant: Variant): Promise<null> {
  assertFreshBuild();
  const work = allParts(variant).find((part) => part.id === id)?.compute;
  if (work === undefined) throw new UsageError(`cannot compute the part ${id}`);
  const result = await work().catch((error) => {
    if (!(error instanceof ProtocolError)) throw error;
    return outcome("failed", `The kernel breaks its contract: ${error.message}.`);
  });
  process.stdout.write(JSON.stringify(result));
  return null;
}

async function run(given: Given, session: Session): Promise<Conclusion | null> {
  if (given.merge) return merge(given, session);
  if (given.files.length > 0) {
    throw new UsageError(`only --merge takes files, such as "${given.files[0]}"`);
  }
  const bug = given.bug === undefined ? null : bugGiven(given.bug);
  const { kernel } = given;
  if (bug !== null && kernel !== undefined) {
    throw new UsageError(`--kernel does not go with the seeded bug ${bug.name}`);
  }
  if (given.compute !== undefined) return compute(given.compute, variantOf(bug, kernel));
  const plan = planOf({ plan: given.full ? "full" : "quick", bug, kernel, only: given.only });
  const shard = given.shard === undefined ? null : shardOf(given.shard);
  if (given.list) {
    const ids = (shard === null ? plan.selected : partsOfShard(plan, shard)).map(({ id }) => id);
    return listing(ids, ids);
  }
  const settings = { ...given, ...session };
  return shard === null ? runPlan(plan, settings) : runShard(plan, shard, settings);
}

const ABOUT = `Run the chain of evidence for the kernel, and write a report as JSON and HTML

The parts are the proofs of the source and RaftCore.tla, the refinement, the specification, scopes
with conformance and canaries, certificates, a second count of states, and random schedules and
steps. The proofs need the package z3-solver, and the random parts need fast-check.
It is Verified only if every part of the plan passed.`;

export const command = Command.make("verify", parameters, (input) =>
  concluding(input, (session) => run(input, session)),
).pipe(
  Command.withDescription(ABOUT),
  Command.withExamples([
    { command: "quorate verify", description: "The quick plan, in some minutes" },
    { command: "quorate verify --bug vote-twice", description: "See the report fail" },
    { command: "quorate verify --kernel mine/index.ts", description: "For a changed kernel" },
    { command: "quorate verify --only scope/default", description: "Repeat one part" },
    { command: "quorate verify --full --shard 3/16", description: "On one of 16 machines" },
    { command: "quorate verify --merge shard-*.json", description: "Then on any of them" },
  ]),
);
