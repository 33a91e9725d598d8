/** `examples/protocols/two-phase-commit.ts` with any number of participants, as a workload. */
import { type Protocol, toAll } from "../model-checker/protocol/protocol.ts";

/** For 1.7 million states. */
export const PARTICIPANTS = 8;
export const NETWORK = { network: "unordered-duplicating" } as const;
/** Every state, on one thread, as Spin and TLC search it. */
export const EVERY_STATE = { reduce: false, symmetry: false, threads: 1 } as const;

interface Process {
  readonly state: "working" | "prepared" | "committed" | "aborted";
  readonly votes?: Votes;
}
type Votes = Readonly<Record<string, boolean>> | Set<string>;
type Message = "prepared" | "committed" | "aborted";

/**
 * Where the manager keeps its votes. A whole record has a key for each participant from the start.
 * It has only one order, as a sorted Set has.
 */
type Collection = "record" | "whole record" | "Set" | "sorted Set";

const sizeOf = (votes: Votes): number =>
  votes instanceof Set ? votes.size : Object.values(votes).filter(Boolean).length;

function noVotes(votesIn: Collection, names: readonly string[]): Votes {
  if (votesIn === "whole record") return Object.fromEntries(names.map((name) => [name, false]));
  return votesIn === "record" ? {} : new Set();
}

function plus(votes: Votes, name: string, votesIn: Collection): Votes {
  if (!(votes instanceof Set)) return { ...votes, [name]: true };
  return votesIn === "Set" ? votes.add(name) : new Set([...votes, name].sort());
}

export function twoPhaseCommit(
  count: number,
  votesIn: Collection = "whole record",
): Protocol<Process, Message> {
  const names = Array.from({ length: count }, (_, i) => `p${i + 1}`);
  const start = { state: "working" } as const;
  return {
    processes: {
      manager: { ...start, votes: noVotes(votesIn, names) },
      ...Object.fromEntries(names.map((name) => [name, start])),
    },
    inputs(name, { state, votes = {} }) {
      if (state !== "working") return [];
      if (name !== "manager") return ["prepared", "aborted"];
      return sizeOf(votes) === count ? ["committed", "aborted"] : ["aborted"];
    },
    step(name, process, event) {
      if (event.kind === "input") {
        const state = event.input as Message;
        const told = state === "prepared" ? ["manager"] : name === "manager" ? names : [];
        return { next: { ...process, state }, sent: toAll(told, state) };
      }
      if (event.message !== "prepared") return { next: { state: event.message } };
      if (process.state !== "working") return { next: process };
      return { next: { ...process, votes: plus(process.votes ?? {}, event.from, votesIn) } };
    },
    always: {
      "all decide alike": {
        over: "pair",
        holds: (one, other) =>
          !["committed aborted", "aborted committed"].includes(`${one.state} ${other.state}`),
      },
    },
    symmetry: [names],
  };
}
