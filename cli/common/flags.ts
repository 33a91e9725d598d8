/** Flags and arguments that several subcommands use. */
import * as Argument from "effect/cli/Argument";
import * as CliError from "effect/cli/CliError";
import * as Flag from "effect/cli/Flag";
import * as Effect from "effect/Effect";
import * as Option from "effect/Option";
import { type Bounds, defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import {
  boundLabel,
  boundNames,
  boundRange,
  parseBound,
} from "../../model-checker/raft/trace/trace.ts";

const ABOUT: Readonly<Record<keyof Bounds, string>> = {
  servers: "Voters, named n1, n2, ...",
  learners: "Learners, named after the voters",
  joining: "Servers that are no members at first, named after the learners",
  terms: "No campaign beyond this term",
  log: "No log longer than this",
  stored: "Entries of term 1 that every member has stored at first",
  proposals: "Client proposals in all",
  sessions: "Clients use sessions, and retry",
  messages: "Messages in flight at once",
  crashes: "Crashes in all",
  snapshots: "Snapshots taken in all",
  changes: "Membership changes, in order: VOTERS+LEARNERS with commas, then ;",
  transfers: "Leadership transfers in all",
  reads: "Reads (ReadIndex) in all",
  campaigns: "Campaigns on request in all",
  disconnections: "Broken connections that a leader is told of, in all",
  duplications: "Messages delivered twice, in all",
  loss: "Losing a message is an action of its own",
  heartbeats: "Leaders send heartbeats",
  network: "fifo: each link delivers in the order of sending",
  storage: "asynchronous: a crash loses what is not yet written",
  preVote: "PreVote: ask before raising the term (thesis 9.6)",
  checkQuorum: "CheckQuorum: a leader without a quorum steps down (thesis 6.2)",
  leaseReads: "Leaders answer reads under a lease (thesis 6.4.1)",
  clocks: "bounded drift: a follower's promise outlives the leader's lease; free: it may not",
  uncommitted: "Characters of commands that a leader holds uncommitted",
  chars: "Characters of commands in one AppendEntries, and in flight to one follower",
  pending: "Reads of one server that may be pending",
  window: "AppendEntries in flight to one follower",
  batch: "Entries in one AppendEntries",
  commands: "Commands in one proposal: more than one are a batch",
  settings: "mixed: a server may restart without leases and CheckQuorum, with shorter timeouts",
};

/** Fails with a message that names the flag, the value and what is expected. */
function invalid(option: string, value: string, expected: string): CliError.InvalidValue {
  return new CliError.InvalidValue({ option, value, expected, kind: "flag" });
}

function boundFlag(name: keyof Bounds): Flag.Flag<Option.Option<Bounds[keyof Bounds]>> {
  const label = boundLabel(name);
  if (typeof defaultBounds[name] === "boolean") {
    return toggleFlag(label, `${ABOUT[name]} (off: --no-${label})`);
  }
  const isList = Array.isArray(defaultBounds[name]);
  const isChoice = typeof defaultBounds[name] === "string";
  return Flag.String(label).pipe(
    Flag.mapEffect((text) => {
      const value = parseBound(name, text);
      if (value === null) return Effect.fail(invalid(label, text, boundRange(name)));
      return Effect.succeed(value);
    }),
    Flag.withMetavar(isChoice ? boundRange(name).replace(" or ", "|") : isList ? "LIST" : "N"),
    Flag.withDescription(ABOUT[name]),
    Flag.optional,
  );
}

/** A flag for each bound; what is not given stays as the scope has it. */
export const boundFlags = Object.fromEntries(
  boundNames.map((name) => [name, boundFlag(name)]),
) as Readonly<Record<keyof Bounds, Flag.Flag<Option.Option<Bounds[keyof Bounds]>>>>;

/** The bounds that were given by flags. */
export function givenBounds(
  flags: Readonly<Record<keyof Bounds, Option.Option<Bounds[keyof Bounds]>>>,
): Partial<Bounds> {
  return Object.fromEntries(
    boundNames.flatMap((name) => Option.toArray(flags[name]).map((value) => [name, value])),
  );
}

/** An optional flag with a value. */
export function optional<T>(
  flag: Flag.Flag<T>,
  metavar: string,
  about: string,
): Flag.Flag<T | undefined> {
  return flag.pipe(
    Flag.withMetavar(metavar),
    Flag.withDescription(about),
    Flag.optional,
    Flag.map(Option.getOrUndefined),
  );
}

export function textFlag(
  name: string,
  metavar: string,
  about: string,
): Flag.Flag<string | undefined> {
  return optional(Flag.String(name), metavar, about);
}

function positive(name: string, pattern: RegExp, expected: string): Flag.Flag<number> {
  return Flag.mapEffect(Flag.String(name), (text) =>
    pattern.test(text) && Number(text) > 0
      ? Effect.succeed(Number(text))
      : Effect.fail(invalid(name, text, expected)),
  );
}

export function limitFlag(
  name: string,
  unit: string,
  about: string,
): Flag.Flag<number | undefined> {
  return optional(positive(name, /^\d+(\.\d+)?(e\d+)?$/, "a number above 0"), unit, about);
}

export function countFlag(name: string, about: string): Flag.Flag<number | undefined> {
  return optional(positive(name, /^[1-9]\d{0,3}$/, "a whole number from 1 to 9999"), "N", about);
}

/** The flags of `OutputSettings`. */
export const outputFlags = {
  json: switchFlag("json", "Print the outcome as one JSON object"),
  quiet: switchFlag("quiet", "Print the verdict only, and no progress"),
};

export function positional(
  name: string,
  about: string,
  metavar = name.toUpperCase(),
): Argument.Argument<string> {
  return Argument.String(name).pipe(Argument.withMetavar(metavar), Argument.withDescription(about));
}

/** Leaves out the flags that were not given. */
export function definedOnly<T extends object>(values: T): { [K in keyof T]?: T[K] & {} } {
  return Object.fromEntries(Object.entries(values).filter(([, it]) => it !== undefined)) as never;
}

/** A flag without a value: off unless given. */
export function switchFlag(name: string, about: string): Flag.Flag<boolean> {
  return Flag.Boolean(name).pipe(
    Flag.withDescription(about),
    Flag.withoutNegation,
    Flag.withDefault(false),
  );
}

/** A flag without a value that `--no-NAME` turns off. */
export function toggleFlag(name: string, about: string): Flag.Flag<Option.Option<boolean>> {
  return Flag.Boolean(name).pipe(Flag.withDescription(about), Flag.optional);
}

/** The flag of a parameter: `--max-states` for `maxStates`. */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function isGiven(value: unknown): boolean {
  return Option.isOption(value) ? Option.isSome(value) : value !== undefined && value !== false;
}

/** The flags of those `values` that were given. */
export function givenFlags(values: object): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => (isGiven(value) ? [flagOf(name)] : []));
}
