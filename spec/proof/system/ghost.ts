/**
 * The ghost of the system. It holds an *inner* cluster of `cluster.ts`, whose kernels take the very
 * steps that `host/` makes them take. So this proof repeats no argument about Raft.
 *
 * One call of `stepHost` may take many steps of the kernel, and one write of `host/` may merge the
 * writes of many steps. The inner cluster follows them one at a time, in `silent-steps.ts`.
 */
import type {
  Effect,
  KernelConfig,
  LogIndex,
  Message,
  ServerId,
  State,
  Term,
} from "../../../kernel/index.ts";
import type { Books } from "../../contract/host/books.ts";
import type { Cluster } from "../../statement/cluster.ts";
import type { System } from "../../statement/system.ts";
import type { Ticket } from "../../statement/system-words.ts";
import { probeOf as innerProbe } from "../cluster/ghost.ts";
import { any, type Model } from "../tactics.ts";
import type { Inner } from "./inner.ts";
import type { Call, Life, Outlook } from "./tactics.ts";

/** What the ghost knows of the last process of a server. */
export interface Process {
  readonly life: Life;
  /**
   * The turn of its start, the turn that the disk holds, and that which it holds after its write.
   */
  readonly firstTurn: number;
  readonly diskTurn: number;
  readonly writeTurn: number;
  /** These are as in the books of `host/`. */
  readonly durable: number;
  readonly begun: number;
  readonly done: number;
  readonly passed: number;
  readonly rounds: number;
  /** The state machine has got all that is meant for it before this place. */
  readonly fed: number;
  /** Requests with lower tickets came before this process. */
  readonly firstTicket: Ticket;
  /** The call that started the lease timer last. */
  readonly leaseCall: number;
}

/** What the kernel has made of a request. */
export interface Fate {
  /** A proposal is "appended". A transfer is "accepted", and so is a read when its round begins. */
  readonly kind: "waiting" | "rejected" | "appended" | "accepted";
  readonly index: LogIndex;
  readonly term: Term;
  /** The name of a read's round, or the target of a transfer. */
  readonly name: string;
}

export interface Ghost {
  readonly inner: Inner;
  /** The server of the last event. Only there may the inner cluster lag behind. */
  readonly active: ServerId;
  /** Whether the ghost is still inside `call`, of which it has followed so many `steps`. */
  readonly isInCall: boolean;
  readonly call: Call;
  readonly steps: number;
  /** The first ticket of that call, and how many of its requests the kernel has decided. */
  readonly firstTicket: Ticket;
  readonly decided: number;
  /** The value of `system.committed` before that call. */
  readonly committedBefore: LogIndex;
  readonly process: (id: ServerId) => Process;
  /** The place in the life of each action of a server's last call. */
  readonly place: (id: ServerId, position: number) => number;
  /** The books of a server's process, for each outlook. */
  readonly books: (
    id: ServerId,
    life: Life,
    future: Model,
    length: LogIndex,
    ticket: Ticket,
  ) => Books;
  readonly fate: (ticket: Ticket) => Fate;
  /** The request for which the leader of `term` has appended at `index`, or `NOBODY`. */
  readonly owner: (term: Term, index: LogIndex) => Ticket;
}

export const GHOST: Record<Exclude<keyof Ghost, "inner">, unknown> = {
  active: "Name",
  isInCall: "Bool",
  call: { settings: "Settings", host: "Host", input: "Input", clock: "Clock" },
  steps: "Int",
  firstTicket: "Int",
  decided: "Int",
  committedBefore: "Int",
  process: [
    "Name",
    {
      life: "Life",
      firstTurn: "Int",
      diskTurn: "Int",
      writeTurn: "Int",
      durable: "Int",
      begun: "Int",
      done: "Int",
      passed: "Int",
      rounds: "Int",
      fed: "Int",
      firstTicket: "Int",
      leaseCall: "Int",
    },
  ],
  place: ["Name Int", "Int"],
  books: ["Name Life Model Int Int", "Books"],
  fate: ["Int", { kind: "Name", index: "Int", term: "Int", name: "Name" }],
  owner: ["Int Int", "Int"],
};

type Part =
  | "servers"
  | "call"
  | "turns"
  | "life"
  | "books"
  | "action"
  | "answer"
  | "lease"
  | "network"
  | "log"
  | "tickets";

/** The invariant holds for all of these. `part` names the part of it that a proof needs. */
export interface Probe extends Outlook {
  readonly part: Part;
  readonly id: ServerId;
  readonly turn: number;
  readonly laterTurn: number;
  readonly place: number;
  /** Of an action or an answer in the result of a call. */
  readonly position: number;
  readonly laterPosition: number;
  readonly index: LogIndex;
  readonly term: Term;
  /** An earlier call of the process, and a time on its server's clock. */
  readonly earlierCall: number;
  readonly time: number;
  /** The name of a read, or of another server. */
  readonly name: string;
  readonly message: Message;
  readonly action: Effect;
  readonly config: KernelConfig;
  readonly state: State;
}

export const PROBE: Record<keyof Probe, string> = {
  part: "Name",
  id: "Name",
  turn: "Int",
  laterTurn: "Int",
  place: "Int",
  position: "Int",
  laterPosition: "Int",
  index: "Int",
  term: "Int",
  earlierCall: "Int",
  time: "Int",
  name: "Name",
  message: "Message",
  action: "Effect",
  config: "Config",
  state: "State",
  life: "Life",
  future: "Model",
  length: "Int",
  ticket: "Int",
};

/** A system with its ghost, and for short, the inner cluster and its model of Raft. */
export interface World {
  readonly system: System;
  readonly ghost: Ghost;
  readonly cluster: Cluster;
  readonly model: Model;
}

export function worldOf(system: System, ghost: Ghost): World {
  return { system, ghost, cluster: ghost.inner.state, model: ghost.inner.ghost.model };
}

/** Learns the invariant of the world before the event, for one probe. */
export type Hypothesis = (probe: Probe) => void;

/** A world whose invariant a proof may learn. */
export interface Known extends World {
  readonly before: Hypothesis;
}

/** The next ghost, and the proof of its invariant for an arbitrary probe. */
export interface Choice {
  readonly ghost: Ghost;
  readonly check: (probe: Probe) => void;
}

/** The state that the kernel of `id` has in the inner cluster. */
export const stateOf = ({ cluster }: World, id: ServerId): State =>
  cluster.turn(id, cluster.lastTurn(id)).state;

export const isInCall = ({ ghost }: World, id: ServerId): boolean =>
  ghost.isInCall && ghost.active === id;

export const booksOf = ({ ghost }: World, id: ServerId, outlook: Outlook): Books =>
  ghost.books(id, outlook.life, outlook.future, outlook.length, outlook.ticket);

/** The ghost in which the server `id` has `change` of its books in each outlook. */
export function withBooks(
  ghost: Ghost,
  id: ServerId,
  change: (outlook: Outlook, books: Books) => Books,
): Ghost {
  return {
    ...ghost,
    books(server, life, future, length, ticket) {
      const books = ghost.books(server, life, future, length, ticket);
      return server === id ? change({ life, future, length, ticket }, books) : books;
    },
  };
}

/** The ghost in which `id` is the active server, and its process has these fields. */
export function withProcess(ghost: Ghost, id: ServerId, fields: Partial<Process>): Ghost {
  const process = { ...ghost.process(id), ...fields };
  return { ...ghost, active: id, process: (it) => (it === id ? process : ghost.process(it)) };
}

/** Learns one part of the invariant, for a probe of which only these fields matter. */
export function recall({ before }: Known, part: Part, fields: Partial<Probe>): void {
  const values = { message: any("Message"), action: any("Effect"), life: any("Life") };
  const states = { config: any("Config"), state: any("State"), future: any("Model") };
  const places = { turn: 0, laterTurn: 0, place: 0, position: 0, laterPosition: 0 };
  const numbers = { index: 0, term: 0, earlierCall: 0, time: 0, length: 0, ticket: 0 };
  before({ id: "", name: "", ...values, ...states, ...places, ...numbers, ...fields, part });
}

/** Learns the invariant of the inner cluster for a turn of `id`, and for the state after it. */
export function recallInner({ cluster, ghost }: World, id: ServerId, turnNumber: number): void {
  const { config, state } = cluster.turn(id, turnNumber);
  ghost.inner.before(innerProbe({ id, turnNumber, config, state }));
}

/** Learns both invariants for the turns that the memory, the disk and the write of `id` hold. */
export function recallServer(world: Known, id: ServerId): void {
  const { diskTurn, writeTurn } = world.ghost.process(id);
  const lastTurn = world.cluster.lastTurn(id);
  recallInner(world, id, lastTurn);
  recall(world, "turns", { id, turn: diskTurn, laterTurn: writeTurn });
  recall(world, "turns", { id, turn: writeTurn, laterTurn: lastTurn });
  recall(world, "turns", { id, turn: lastTurn, laterTurn: lastTurn });
}
