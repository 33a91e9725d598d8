/** The flags of `quorate check` that a protocol of one's own takes. */
import * as Option from "effect/Option";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { boundNames } from "../../model-checker/raft/trace/trace.ts";
import { UsageError } from "../common/exit-codes.ts";
import { definedOnly, flagOf } from "../common/flags.ts";
import type { ProtocolSettings } from "./run-protocol-check.ts";

/** The flags that a protocol takes. Any other flag is only for Raft. */
interface Given {
  readonly bounds: Readonly<Record<keyof Bounds, Option.Option<Bounds[keyof Bounds]>>>;
  readonly noSymmetry: boolean;
  readonly noReduce: boolean;
  readonly exact: boolean;
  readonly threads: number | undefined;
  readonly spill: string | undefined;
  readonly maxStates: number | undefined;
  readonly maxSeconds: number | undefined;
  readonly maxMemory: number | undefined;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
}

const GIBIBYTE = 2 ** 30;
const BOUNDS: readonly (keyof Bounds)[] = ["messages", "duplications", "crashes"];

/** The flags that go with a file, for people. */
export const PROTOCOL_FLAGS =
  "--crashes, --messages, --duplications, --no-symmetry, --no-reduce, --exact, --threads, " +
  "--spill, --max-states, --max-seconds, --max-memory, --unbounded, --certificate, " +
  "--verify-certificate, --json and --quiet";

/** The options that Raft and other protocols share. */
export function searchOptions(
  given: Given,
): Pick<
  ProtocolSettings["options"],
  "exact" | "symmetry" | "threads" | "spill" | "maxStates" | "maxSeconds" | "maxMemoryBytes"
> {
  const { exact, threads, spill, maxStates, maxSeconds, maxMemory } = given;
  const maxMemoryBytes = maxMemory && maxMemory * GIBIBYTE;
  const limits = definedOnly({ threads, spill, maxStates, maxSeconds, maxMemoryBytes });
  return { exact, symmetry: !given.noSymmetry, ...limits };
}

/** @throws UsageError that names the flags which are only for Raft. */
export function protocolSettings(file: string, given: Given, canColor: boolean): ProtocolSettings {
  const { bounds, noSymmetry, noReduce, exact, threads, spill, ...rest } = given;
  const { maxStates, maxSeconds, maxMemory, json, quiet, ...others } = rest;
  const flags = [
    ...boundNames.filter((name) => Option.isSome(bounds[name]) && !BOUNDS.includes(name)),
    ...Object.entries(others)
      .filter(([, value]) => (Option.isOption(value) ? Option.isSome(value) : Boolean(value)))
      .map(([name]) => name),
  ];
  if (flags.length > 0) {
    const list = flags.map(flagOf).join(", ");
    throw new UsageError(
      `${list}: only for Raft. ${file} exports its own \`bounds\`, such as its network. ` +
        `Beside it go ${PROTOCOL_FLAGS}`,
    );
  }
  const found = BOUNDS.flatMap((name) =>
    Option.match(bounds[name], { onNone: () => [], onSome: (value) => [[name, value] as const] }),
  );
  return {
    file,
    bounds: Object.fromEntries(found) as ProtocolBounds,
    options: { ...searchOptions(given), reduce: !noReduce },
    json,
    quiet,
    canColor,
  };
}
