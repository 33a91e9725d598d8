/** `examples/protocols/two-phase-commit.ts` with any number of participants, as a workload. */
import { type Protocol, toAll } from "../model-checker/protocol/protocol.ts";

/** For 1.7 million states. */
export const PARTICIPANTS = 8;
export const NETWORK = { network: "unordered-duplicating" } as const;
/** Every state, on one thread, as Spin and TLC search it. */
export const EVERY_STATE = { reduce: false, symmetry: false, threads: 1 } as const;

interface Process {
  readonly state: "working" | "prepared" | "committed" | "aborted";
  readonly votes?: Readonly<Record<string, true>>;
}
type Message = "prepared" | "committed" | "aborted";

export function twoPhaseCommit(count: number): Protocol<Process, Message> {
  const names = Array.from({ length: count }, (_, i) => `p${i + 1}`);
  const start = { state: "working" } as const;
  return {
    processes: {
      manager: { ...start, votes: {} },
      ...Object.fromEntries(names.map((name) => [name, start])),
    },
    inputs(name, { state, votes = {} }) {
      if (state !== "working") return [];
      if (name !== "manager") return ["prepared", "aborted"];
      return Object.keys(votes).length === count ? ["committed", "aborted"] : ["aborted"];
    },
    step(name, process, event) {
      if (event.kind === "input") {
        const state = event.input as Message;
        const told = state === "prepared" ? ["manager"] : name === "manager" ? names : [];
        return { next: { ...process, state }, sent: toAll(told, state) };
      }
      if (event.message !== "prepared") return { next: { state: event.message } };
      if (process.state !== "working") return { next: process };
      return { next: { ...process, votes: { ...process.votes, [event.from]: true } } };
    },
    always: {
      "all decide alike": {
        over: "pair",
        holds: (one, other) =>
          !["committed aborted", "aborted committed"].includes(`${one.state} ${other.state}`),
      },
    },
  };
}
