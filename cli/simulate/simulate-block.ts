/** The workload of `quorate simulate`: blocks of random runs of the key-value machine. */

import { type Model, unknown } from "../../linearizability/index.ts";
import { bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import {
  type KeyValueResponse,
  type KeyValueState,
  keyValueMachine,
} from "../../service/machines/key-value.ts";
import type { KeyValueCommand } from "../../service/machines/key-value-command.ts";
import {
  type Bugs,
  type Counts,
  type SimulateOptions,
  SimulationError,
  simulate,
} from "../../simulator/index.ts";

/** The runs of one seed. A bug of the kernel needs no whole server, but many runs. */
const BLOCKS = {
  usual: { runs: 4, wholeServers: 1 },
  withBug: { runs: 20, wholeServers: 0 },
};

/** The clusters of a block are of one size. */
const SIZES = [3, 5, 3, 2, 3, 4, 1];
const KEYS = ["a", "b", "c"];

/** How a block ended. */
export interface Block {
  readonly seed: number;
  readonly runs: number;
  readonly hash: string;
  readonly counts: Counts;
  readonly milliseconds: number;
  readonly failure: Failure | null;
}

export interface Failure {
  readonly rule: string;
  /** The violation and its trace. The name is a key of `--json`. */
  readonly story: string;
  readonly replay: string;
}

function command(random: () => number): string {
  const one = <T>(of: readonly T[]): T => of[Math.floor(random() * of.length)] as T;
  const key = one(KEYS);
  const value = String(Math.floor(random() * 5));
  const commands: readonly KeyValueCommand[] = [
    { op: "put", key, value },
    { op: "increment", key, by: 1 },
    { op: "get", key },
    { op: "delete", key },
    { op: "compare-and-set", key, value, expected: one([null, "1", "2"]) },
  ];
  return JSON.stringify(one(commands));
}

/** Each change has a revision of its own, and no key is newer than the last change. */
function isInOrder({ revision, items }: KeyValueState, before: KeyValueState): boolean {
  const revisions = [...items.entries()].map(([, item]) => item.revision);
  const isUnique = new Set(revisions).size === revisions.length;
  const isKnown = revisions.every((it) => it <= revision);
  return isUnique && isKnown && revision >= before.revision && revision <= before.revision + 1;
}

/** The linearizability model of one key, independent of the machine: its value, or null. */
const oneKey: Model<string | null, string, KeyValueResponse> = {
  name: "a map of texts",
  initial: null,
  partition: (text) => (JSON.parse(text) as KeyValueCommand).key,
  step: (value, text, output) => {
    const command = JSON.parse(text) as KeyValueCommand;
    const kind = output === unknown ? null : output.kind;
    switch (command.op) {
      case "put":
        return kind === "done" ? [command.value] : [];
      case "delete":
        return kind === "done" ? [null] : [];
      case "get":
        return output !== unknown && "value" in output && output.value === value ? [value] : [];
      case "increment": {
        const sum = Number(value) + command.by;
        const isSum = output !== unknown && "value" in output && output.value === sum;
        return isSum ? [String(sum)] : [];
      }
      case "compare-and-set": {
        const isExpected = "expected" in command && command.expected === value;
        if (isExpected) return kind === "done" ? [command.value] : [];
        return kind === "conflict" ? [value] : [];
      }
    }
  },
};

/** The bugs that `--bug NAME` puts into the kernel. Throws RangeError for an unknown name. */
export async function bugsOf(name: string | null): Promise<Bugs> {
  return name === null ? {} : { kernel: await kernelWith(bugNamed(name)) };
}

/** Runs the block of `seed`, or only the run of the token `replay`. */
export function runBlock(seed: number, bugs: Bugs, replay?: string): Block {
  const options: SimulateOptions<KeyValueState, KeyValueResponse> = {
    seed,
    ...(bugs.kernel === undefined ? BLOCKS.usual : BLOCKS.withBug),
    servers: SIZES[seed % SIZES.length] as number,
    commands: command,
    invariant: isInOrder,
    model: oneKey,
    bugs,
    ...(replay === undefined ? {} : { replay }),
  };
  try {
    const { runs, hash, counts, milliseconds } = simulate(keyValueMachine(), options);
    return { seed, runs, hash, counts, milliseconds, failure: null };
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    const { rule, report, replay } = error;
    return {
      seed,
      runs: 0,
      hash: replay,
      counts: {},
      milliseconds: 0,
      failure: { rule, story: report, replay },
    };
  }
}
