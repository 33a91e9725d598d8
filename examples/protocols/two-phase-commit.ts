/**
 * Two-phase commit: all participants commit a transaction, or none does. The rules are those of
 * Gray and Lamport, "Consensus on Transaction Commit" (2006), section 3.
 */
import { type Protocol, type ProtocolBounds, toAll } from "quorate/model-checker";

interface Process {
  readonly state: "working" | "prepared" | "committed" | "aborted";
  /** Who is prepared, as far as the manager knows. */
  readonly votes?: Readonly<Record<string, true>>;
}
type Message = "prepared" | "committed" | "aborted";

const participants = ["a", "b", "c"];

export const protocol: Protocol<Process, Message> = {
  processes: {
    manager: { state: "working", votes: {} },
    a: { state: "working" },
    b: { state: "working" },
    c: { state: "working" },
  },

  inputs(name, { state, votes = {} }) {
    if (state !== "working") return [];
    if (name !== "manager") return ["prepare", "abort"];
    return Object.keys(votes).length === participants.length ? ["commit", "abort"] : ["abort"];
  },

  step(name, process, event) {
    if (event.kind === "message") {
      if (event.message !== "prepared") return { next: { state: event.message } };
      if (process.state !== "working") return { next: process };
      return { next: { ...process, votes: { ...process.votes, [event.from]: true } } };
    }
    if (event.input === "prepare") {
      return { next: { state: "prepared" }, sent: toAll(["manager"], "prepared") };
    }
    const state = event.input === "commit" ? "committed" : "aborted";
    return {
      next: { ...process, state },
      sent: name === "manager" ? toAll(participants, state) : [],
    };
  },

  // Everything is on disk before others are told.
  restart: (_name, process) => process,

  always: {
    "all decide alike": {
      over: "pair",
      holds(one, other) {
        const states = [one.state, other.state];
        return !(states.includes("committed") && states.includes("aborted"));
      },
    },
  },
  sometimes: {
    "somebody commits": { over: "process", holds: ({ state }) => state === "committed" },
  },
  symmetry: [participants],
};

export const bounds: ProtocolBounds = { network: "unordered-duplicating" };
