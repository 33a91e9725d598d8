/** The flags for the bounds of a model. */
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
import { invalid, toggleFlag } from "../common/flags.ts";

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
  storage: "asynchronous: a crash loses what is not yet written; overtaking: heartbeats pass it",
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
  pairReads: "A leader answers a follower's read at once if the two are a quorum",
  settings: "mixed: a server may restart without leases and CheckQuorum, with shorter timeouts",
};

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
    Flag.withMetavar(isChoice ? boundRange(name).replaceAll(" or ", "|") : isList ? "LIST" : "N"),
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
