/**
 * The *ghost* is what the proof keeps beside a cluster. The *probe* holds the variables of the
 * invariant's "for all". See `prover/induction/rule.ts`.
 */
import type { Event, KernelConfig, Message, ServerId, State } from "../../../kernel/index.ts";
import { any, type Model, type Relation } from "../tactics.ts";

export interface Ghost {
  readonly model: Model;
  /** Where the view of each turn is in the model's queue. A turn may add no view, or many. */
  readonly position: (id: ServerId, turn: number) => number;
  /** How far the state machine is before each effect. */
  readonly applied: (id: ServerId, turn: number, position: number) => number;
  /** For each read, the state of the model just before it was asked. */
  readonly moment: (origin: ServerId, read: string) => Model;
  /** For each read, `isEarly` of its `Watch`. */
  readonly early: (origin: ServerId, read: string) => Relation;
  /** The turn from which `id` has kept a promise for the present lease timer of `leader`, or -1. */
  readonly answer: (leader: ServerId, id: ServerId) => number;
  /** The step that gave a leader its lease. */
  readonly grant: (leader: ServerId) => { readonly state: State; readonly event: Event };
  /**
   * The first term from `term` on whose leader has given up leases, or 0. It may send TimeoutNow.
   */
  readonly invitation: (term: number) => { readonly term: number; readonly by: ServerId };
  /** Whether the first members of any server that has started were joint. */
  readonly hadJointFounders: boolean;
}

/**
 * The invariant holds for all values of these. `turnNumber` and `laterTurn` are turns of the server
 * `id`, and `effectIndex` is the position of an effect in the first of them.
 */
export interface Probe {
  readonly part:
    | "logs"
    | "machines"
    | "commands"
    | "entries"
    | "inputs"
    | "restarts"
    | "changes"
    | "leaders"
    | "removals"
    | "snapshots"
    | "reads"
    | "leases";
  readonly id: ServerId;
  readonly turnNumber: number;
  readonly laterTurn: number;
  readonly effectIndex: number;
  readonly message: Message;
  readonly config: KernelConfig;
  readonly state: State;
  /** A command, or the name of a read of the server `origin`. */
  readonly text: string;
  /** That server, or one that is named as a leader or as no member. */
  readonly origin: ServerId;
  /** An index of a log. */
  readonly index: number;
  /** A term, and a time on the clock of `id`. */
  readonly term: number;
  readonly time: number;
}

/** Learns the invariant of the cluster before the event, for one probe. */
export type Hypothesis = (probe: Probe) => void;

/** The ghost of the next cluster, and the proof of its invariant for an arbitrary probe. */
export interface Choice {
  readonly ghost: Ghost;
  readonly check: (probe: Probe) => void;
}

export const GHOST = {
  model: "Model",
  position: ["Name Int", "Int"],
  applied: ["Name Int Int", "Int"],
  moment: ["Name Name", "Model"],
  early: ["Name Name", ["Name Name Name", "Bool"]],
  answer: ["Name Name", "Int"],
  grant: ["Name", { state: "State", event: "Event" }],
  invitation: ["Int", { term: "Int", by: "Name" }],
  hadJointFounders: "Bool",
};

export const PROBE = {
  part: "Name",
  id: "Name",
  turnNumber: "Int",
  laterTurn: "Int",
  effectIndex: "Int",
  message: "Message",
  config: "Config",
  state: "State",
  text: "Name",
  origin: "Name",
  index: "Int",
  term: "Int",
  time: "Int",
};

/** A probe of which only these fields matter. */
export function probeOf(fields: Partial<Probe>): Probe {
  const values = { message: any("Message"), config: any("Config"), state: any("State") };
  const numbers = { turnNumber: 0, laterTurn: 0, effectIndex: 0, index: 0, term: 0, time: 0 };
  return { part: "logs", id: "", origin: "", text: "", ...numbers, ...values, ...fields };
}
