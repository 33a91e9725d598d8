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
type Votes = Readonly<Record<string, true>> | Set<string>;
type Message = "prepared" | "committed" | "aborted";

const sizeOf = (votes: Votes): number =>
  votes instanceof Set ? votes.size : Object.keys(votes).length;
const plus = (votes: Votes, name: string): Votes =>
  votes instanceof Set ? votes.add(name) : { ...votes, [name]: true };

/** The manager keeps its votes in a record or in a Set. */
export function twoPhaseCommit(
  count: number,
  votesIn: "record" | "Set" = "record",
): Protocol<Process, Message> {
  const names = Array.from({ length: count }, (_, i) => `p${i + 1}`);
  const start = { state: "working" } as const;
  return {
    processes: {
      manager: { ...start, votes: votesIn === "Set" ? new Set() : {} },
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
      return { next: { ...process, votes: plus(process.votes ?? {}, event.from) } };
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
