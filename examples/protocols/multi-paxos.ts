/**
 * Multi-Paxos (Lamport, "Paxos Made Simple", 2001, section 3): one instance of Paxos for each slot
 * of a log, with one ballot of a leader for all of them. Every server is proposer, acceptor and
 * learner. What is chosen goes to a `StateMachine`, the same contract that Raft serves.
 */
import type { LogIndex } from "quorate/kernel";
import {
  type Protocol,
  type ProtocolBounds,
  type Reaction,
  type Sending,
  toAll,
} from "quorate/model-checker";
import type { StateMachine } from "quorate/state-machine";

/** By slot: 1, 2, ... */
type Slots<T> = Readonly<Record<number, T>>;

interface Proposal {
  readonly ballot: number;
  readonly command: string;
}

export interface Server<S> {
  readonly role: "follower" | "candidate" | "leader";
  /** The highest ballot that it knows. It participates in no lower one. */
  readonly promised: number;
  readonly accepted: Slots<Proposal>;
  /** Of a candidate: who promised, each with what it had accepted. */
  readonly promises: Readonly<Record<string, Slots<Proposal>>>;
  /** Of a leader: who accepted, for each slot that is not yet chosen. */
  readonly acceptances: Slots<Readonly<Record<string, true>>>;
  readonly chosen: Slots<string>;
  /** The state machine after so many slots. */
  readonly applied: number;
  readonly state: S;
}

type Message =
  | { readonly kind: "prepare"; readonly ballot: number }
  | { readonly kind: "promise"; readonly ballot: number; readonly accepted: Slots<Proposal> }
  | ({ readonly kind: "accept"; readonly slot: number } & Proposal)
  | { readonly kind: "accepted"; readonly ballot: number; readonly slot: number }
  | { readonly kind: "chosen"; readonly slot: number; readonly command: string };

type Step<S> = Reaction<Server<S>, Message> & { readonly sent: readonly Sending<Message>[] };

/** The no-op command that fills a gap in the log. The state machine never sees it. */
const NO_OP = "no-op";
const SERVERS = ["n1", "n2", "n3"];
const MAJORITY = 2;

/** The rules for one server. */
class Rules<S, R> {
  private readonly name: string;
  private readonly machine: StateMachine<S, R>;

  constructor(name: string, machine: StateMachine<S, R>) {
    this.name = name;
    this.machine = machine;
  }

  /** Phase 1a, once for all slots. */
  campaign(server: Server<S>, ballot: number): Step<S> {
    const promises = { [this.name]: server.accepted };
    const next = { ...server, role: "candidate", promised: ballot, promises } as const;
    return { next: { ...next, acceptances: {} }, sent: this.toOthers({ kind: "prepare", ballot }) };
  }

  /** Phase 2a for one slot. The leader accepts its own proposal at once. */
  propose(server: Server<S>, slot: number, command: string): Step<S> {
    const proposal = { ballot: server.promised, command };
    const next = {
      ...server,
      accepted: { ...server.accepted, [slot]: proposal },
      acceptances: { ...server.acceptances, [slot]: { [this.name]: true } as const },
    };
    return { next, sent: this.toOthers({ kind: "accept", slot, ...proposal }) };
  }

  receive(server: Server<S>, message: Message, from: string): Step<S> {
    const { role, promised } = server;
    const ignored = { next: server, sent: [] };
    if (message.kind === "chosen") {
      return { next: this.learn(server, message.slot, message.command), sent: [] };
    }
    const { ballot } = message;
    switch (message.kind) {
      case "prepare": {
        if (ballot <= promised) return ignored;
        const answer = { kind: "promise", ballot, accepted: server.accepted } as const;
        return { next: follow(server, ballot), sent: toAll([from], answer) };
      }
      case "accept": {
        if (ballot < promised) return ignored;
        const { slot, command } = message;
        const next = ballot > promised ? follow(server, ballot) : server;
        const accepted = { ...next.accepted, [slot]: { ballot, command } };
        const answer = { kind: "accepted", ballot, slot } as const;
        return { next: { ...next, accepted }, sent: toAll([from], answer) };
      }
      case "promise": {
        if (role !== "candidate" || ballot !== promised) return ignored;
        const promises = { ...server.promises, [from]: message.accepted };
        if (Object.keys(promises).length < MAJORITY) return { ...ignored, next: server };
        return this.lead({ ...server, role: "leader", promises: {} }, Object.values(promises));
      }
      case "accepted":
        if (role !== "leader" || ballot !== promised) return ignored;
        return this.count(server, message.slot, from);
    }
  }

  /** Phase 2a for all slots that somebody may have chosen. "no-op" goes into the gaps. */
  private lead(leader: Server<S>, reports: readonly Slots<Proposal>[]): Step<S> {
    const last = Math.max(0, ...reports.flatMap((report) => Object.keys(report).map(Number)));
    let step: Step<S> = { next: leader, sent: [] };
    for (let slot = 1; slot <= last; slot++) {
      const reported = reports.flatMap((report) => report[slot] ?? []);
      const highest = reported.sort((one, other) => other.ballot - one.ballot)[0];
      const { next, sent } = this.propose(step.next, slot, highest?.command ?? NO_OP);
      step = { next, sent: [...step.sent, ...sent] };
    }
    return step;
  }

  private count(server: Server<S>, slot: number, from: string): Step<S> {
    const { [slot]: known, ...others } = server.acceptances;
    const command = server.accepted[slot]?.command;
    if (known === undefined || command === undefined) return { next: server, sent: [] };
    const acceptances = { ...known, [from]: true } as const;
    if (Object.keys(acceptances).length < MAJORITY) return { next: server, sent: [] };
    const next = this.learn({ ...server, acceptances: others }, slot, command);
    return { next, sent: this.toOthers({ kind: "chosen", slot, command }) };
  }

  /** Applies what is chosen, in the order of the slots and without a gap. */
  private learn(server: Server<S>, slot: number, command: string): Server<S> {
    const chosen = { ...server.chosen, [slot]: command };
    let { applied, state } = server;
    for (let next = chosen[applied + 1]; next !== undefined; next = chosen[applied + 1]) {
      applied += 1;
      if (next !== NO_OP) state = this.machine.apply(state, next, applied as LogIndex).state;
    }
    return { ...server, chosen, applied, state };
  }

  private toOthers(message: Message): readonly Sending<Message>[] {
    return toAll(
      SERVERS.filter((other) => other !== this.name),
      message,
    );
  }
}

function follow<S>(server: Server<S>, ballot: number): Server<S> {
  return { ...server, role: "follower", promised: ballot, promises: {}, acceptances: {} };
}

/**
 * Multi-Paxos on three servers. The ballot 1 belongs to n1, and 2 to n2: so each may lead once. A
 * leader's clients send `commands[leader]` until the log has `slots` entries.
 */
export function multiPaxos<S, R>(
  machine: StateMachine<S, R>,
  commands: Readonly<Record<string, string>>,
  slots: number,
): Protocol<Server<S>, Message> {
  const ballots = Object.keys(commands);
  const start: Server<S> = {
    role: "follower",
    promised: 0,
    accepted: {},
    promises: {},
    acceptances: {},
    chosen: {},
    applied: 0,
    state: machine.initial,
  };
  const nextSlot = ({ accepted }: Server<S>): number => Object.keys(accepted).length + 1;
  return {
    processes: Object.fromEntries(SERVERS.map((name) => [name, start])),
    inputs(name, server) {
      const ballot = ballots.indexOf(name) + 1;
      if (ballot > server.promised) return ["campaign"];
      return server.role === "leader" && nextSlot(server) <= slots ? ["command"] : [];
    },
    step(name, server, event) {
      const rules = new Rules(name, machine);
      if (event.kind === "message") return rules.receive(server, event.message, event.from);
      if (event.input === "campaign") return rules.campaign(server, ballots.indexOf(name) + 1);
      return rules.propose(server, nextSlot(server), commands[name] as string);
    },
    restart: (_name, server) => server,
    always: {
      "servers that applied as many slots are in the same state": {
        over: "pair",
        holds: (one, other) =>
          one.applied !== other.applied ||
          machine.snapshot(one.state) === machine.snapshot(other.state),
      },
    },
    sometimes: {
      "a gap is filled": {
        over: "process",
        holds: ({ chosen }) => chosen[1] === NO_OP && chosen[2] !== undefined,
      },
      "a new leader finishes what another began": {
        over: "step",
        holds: ({ name, before, next }) =>
          before.role === "leader" && name === "n2" && next.chosen[1] === commands["n1"],
      },
    },
  };
}

/** Remembers every command, so that no difference is lost. */
export const journal: StateMachine<readonly string[], number> = {
  initial: [],
  apply: (commands, command) => ({
    state: [...commands, command],
    response: commands.length + 1,
  }),
  snapshot: (commands) => JSON.stringify(commands),
  restore: (text) => JSON.parse(text),
};

export const protocol = multiPaxos(journal, { n1: "x", n2: "y" }, 2);
export const bounds: ProtocolBounds = { network: "unordered-duplicating" };
