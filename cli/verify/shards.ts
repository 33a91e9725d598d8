/** The record of one run, which is the file of a shard, and the checks before shards are merged. */
import { availableParallelism, cpus } from "node:os";
import * as Schema from "effect/Schema";
import { encode } from "../../model-checker/search/canonical.ts";
import { bugGiven } from "../check/seeded-bugs.ts";
import { UsageError } from "../common/exit-codes.ts";
import { sha256 } from "../common/package-files.ts";
import { readUserFile } from "../common/user-files.ts";
import { OwnKernel } from "./own-kernel.ts";
import { Outcome } from "./part.ts";
import { type Plan, partsOfShard, planOf } from "./plan.ts";
import { installedVersion, type Subject } from "./subject.ts";

export const SHARD_FORMAT = "quorate verify shard 2";
export const MAX_SHARDS = 256;

const Strings = Schema.Record(Schema.String, Schema.String);
const Position = Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: MAX_SHARDS }));

/** A run without `--shard` is shard 1 of 1. */
const Run = Schema.Struct({
  format: Schema.Literal(SHARD_FORMAT),
  version: Schema.String,
  hashes: Strings,
  plan: Schema.Literals(["quick", "full"]),
  bug: Schema.NullOr(Schema.String),
  kernel: Schema.optionalKey(OwnKernel),
  only: Schema.Array(Schema.String),
  index: Position,
  count: Position,
  started: Schema.String,
  seconds: Schema.Number,
  /** The machine, and the versions of Node and of the optional packages. */
  environment: Strings,
  parts: Schema.Array(
    Schema.Struct({ id: Schema.String, ...Outcome.fields, seconds: Schema.Number }),
  ),
});
export type Run = typeof Run.Type;

export function currentEnvironment(): Run["environment"] {
  const peers = ["z3-solver", "fast-check"].map((it) => [it, installedVersion(it) ?? "missing"]);
  return {
    node: process.versions.node,
    ...Object.fromEntries(peers),
    system: `${process.platform} ${process.arch}`,
    processors: `${availableParallelism()} of ${cpus()[0]?.model ?? "an unknown model"}`,
  };
}

/** The checksum shows damage and edits. It is no signature: anybody can compute it anew. */
export function shardText(run: Run): string {
  return `${JSON.stringify({ ...run, checksum: sha256(encode(run)) }, null, 2)}\n`;
}

function readShard(file: string): Run {
  const text = readUserFile(file, "--merge");
  try {
    const { checksum, ...run } = JSON.parse(text) ?? {};
    if (run.format !== SHARD_FORMAT) throw new Error(`its format is not "${SHARD_FORMAT}"`);
    if (checksum !== sha256(encode(run))) throw new Error("it was altered: its checksum is wrong");
    return Schema.decodeUnknownSync(Run)(run);
  } catch (error) {
    throw new UsageError(`${file} is no valid shard: ${(error as Error).message}`);
  }
}

type Facts = Readonly<Record<string, string>>;

function subjectFacts({ version, hashes }: Pick<Subject, "version" | "hashes">): Facts {
  const named = Object.entries(hashes).map(([files, hash]) => [`the hash of ${files}`, hash]);
  return { "the version": version, ...Object.fromEntries(named) };
}

function planFacts({ plan, bug, kernel, only, count }: Run): Facts {
  const selection = only.join(" ") || "none";
  return {
    "the plan": plan,
    "--bug": bug ?? "none",
    "--kernel": kernel ? `${kernel.file} with the hash ${kernel.hash}` : "none",
    "--only": selection,
    "N of I/N": `${count}`,
  };
}

function assertSame(file: string, own: Facts, other: string, theirs: Facts): void {
  const name = Object.keys({ ...own, ...theirs }).find((it) => own[it] !== theirs[it]);
  if (name === undefined) return;
  const [one, two] = [own[name] ?? "absent", theirs[name] ?? "absent"];
  throw new UsageError(`the shards do not match: ${name} is ${one} in ${file}, ${two} in ${other}`);
}

/**
 * The runs in `files` with their plan. The claims come from this package, so it must be theirs.
 * @throws UsageError unless they are all shards of one plan for `subject`, each once and whole.
 */
export function readShards(
  files: readonly [string, ...string[]],
  subject: Subject,
): { readonly plan: Plan; readonly runs: readonly Run[] } {
  const shards = files.map((file) => ({ file, run: readShard(file) }));
  const first = shards[0]!.run;
  for (const { file, run } of shards) {
    assertSame(file, subjectFacts(run), "this package", subjectFacts(subject));
    assertSame(file, planFacts(run), files[0], planFacts(first));
    if (run.index > run.count) throw new UsageError(`${file} is shard ${run.index}/${run.count}`);
  }
  const bug = first.bug === null ? null : bugGiven(first.bug);
  const plan = planOf({ plan: first.plan, bug, kernel: first.kernel?.file, only: first.only });
  const runs = Array.from({ length: first.count }, (_, at) => {
    const name = `shard ${at + 1}/${first.count}`;
    const [shard, twin] = shards.filter(({ run }) => run.index === at + 1);
    if (shard === undefined) throw new UsageError(`${name} is missing`);
    if (twin !== undefined) throw new UsageError(`${name} is both ${shard.file} and ${twin.file}`);
    const [has, needs] = [shard.run.parts, partsOfShard(plan, shard.run)].map((parts) =>
      parts.map(({ id }) => id).sort(),
    );
    if (encode(has) !== encode(needs)) {
      throw new UsageError(
        `${shard.file} does not have the parts of ${name}: ${needs?.join(", ")}`,
      );
    }
    return shard.run;
  });
  return { plan, runs };
}
