/**
 * Paxos for one value (Lamport, "Paxos Made Simple", 2001). Proposers propose different values, and
 * a majority of the acceptors chooses one of them. The quoted rules are those of section 2.2.
 */
import { type Protocol, type ProtocolBounds, toAll } from "quorate/model-checker";

interface Proposal {
  readonly ballot: number;
  readonly value: string;
}

interface Acceptor {
  readonly role: "acceptor";
  /** The highest ballot whose prepare request it answered. */
  readonly promised: number;
  /** The last proposal that it accepted. */
  readonly accepted: Proposal | null;
}

interface Proposer {
  readonly role: "proposer";
  readonly phase: "idle" | "preparing" | "proposing" | "done";
  /** What it proposes: its own value, until promises say otherwise. */
  readonly proposal: Proposal;
  /** Who promised, with what they had accepted before. */
  readonly promises: Readonly<Record<string, Proposal | null>>;
  /** Who accepted. */
  readonly acceptances: Readonly<Record<string, true>>;
}

export type Process = Acceptor | Proposer;

type Message =
  | { readonly kind: "prepare"; readonly ballot: number }
  | { readonly kind: "promise"; readonly accepted: Proposal | null }
  | { readonly kind: "accept"; readonly proposal: Proposal }
  | { readonly kind: "accepted" };

const acceptors = ["a", "b", "c"];

function isMajority(names: Readonly<Record<string, unknown>>): boolean {
  return Object.keys(names).length > acceptors.length / 2;
}

function stepAcceptor(acceptor: Acceptor, message: Message, from: string) {
  // "If an acceptor receives a prepare request with number n greater than that of any prepare
  // request to which it has already responded, then it responds to the request with a promise not
  // to accept any more proposals numbered less than n and with the highest-numbered proposal (if
  // any) that it has accepted."
  if (message.kind === "prepare" && message.ballot > acceptor.promised) {
    return {
      next: { ...acceptor, promised: message.ballot },
      sent: toAll<Message>([from], { kind: "promise", accepted: acceptor.accepted }),
    };
  }
  // "If an acceptor receives an accept request for a proposal numbered n, it accepts the proposal
  // unless it has already responded to a prepare request having a number greater than n."
  if (message.kind === "accept" && message.proposal.ballot >= acceptor.promised) {
    const { proposal } = message;
    return {
      next: { ...acceptor, promised: proposal.ballot, accepted: proposal },
      sent: toAll<Message>([from], { kind: "accepted" }),
    };
  }
  return { next: acceptor };
}

function stepProposer(proposer: Proposer, message: Message, from: string) {
  const { phase, proposal } = proposer;
  if (message.kind === "promise" && phase === "preparing") {
    const promises = { ...proposer.promises, [from]: message.accepted };
    if (!isMajority(promises)) return { next: { ...proposer, promises } };
    // "... where v is the value of the highest-numbered proposal among the responses, or is any
    // value if the responses reported no proposals."
    const reported = Object.values(promises).filter((it) => it !== null);
    const highest = reported.sort((one, other) => other.ballot - one.ballot)[0];
    const chosen = { ...proposal, value: highest?.value ?? proposal.value };
    return {
      next: { ...proposer, phase: "proposing", proposal: chosen, promises: {} } as const,
      sent: toAll<Message>(acceptors, { kind: "accept", proposal: chosen }),
    };
  }
  if (message.kind === "accepted" && phase === "proposing") {
    const acceptances = { ...proposer.acceptances, [from]: true } as const;
    if (!isMajority(acceptances)) return { next: { ...proposer, acceptances } };
    return { next: { ...proposer, phase: "done", acceptances: {} } as const };
  }
  return { next: proposer };
}

/** Paxos with a proposer for each value; the ballots 1, 2, ... are theirs in this order. */
export function paxos(values: readonly string[]): Protocol<Process, Message> {
  const proposers = values.map((value, i): [string, Proposer] => {
    const proposal = { ballot: i + 1, value };
    const idle = { role: "proposer", phase: "idle", promises: {}, acceptances: {} } as const;
    return [`p${i + 1}`, { ...idle, proposal }];
  });
  const acceptor: Acceptor = { role: "acceptor", promised: 0, accepted: null };
  return {
    processes: {
      ...Object.fromEntries(proposers),
      ...Object.fromEntries(acceptors.map((name) => [name, acceptor])),
    },
    inputs: (_name, process) =>
      process.role === "proposer" && process.phase === "idle" ? ["propose"] : [],
    step(_name, process, event) {
      if (process.role === "acceptor") {
        return event.kind === "message" ? stepAcceptor(process, event.message, event.from) : null;
      }
      if (event.kind === "message") return stepProposer(process, event.message, event.from);
      const { ballot } = process.proposal;
      return {
        next: { ...process, phase: "preparing" },
        sent: toAll(acceptors, { kind: "prepare", ballot }),
      };
    },
    // "... an acceptor must remember this information even if it fails and then restarts."
    restart: (_name, process) => process,
    always: {
      "only one value is chosen": {
        over: "pair",
        holds: (one, other) =>
          one.role !== "proposer" ||
          other.role !== "proposer" ||
          one.phase !== "done" ||
          other.phase !== "done" ||
          one.proposal.value === other.proposal.value,
      },
    },
    sometimes: {
      "a proposer gives up its own wish": {
        over: "step",
        holds: ({ before, next }) =>
          before.role === "proposer" &&
          next.role === "proposer" &&
          before.proposal.value !== next.proposal.value,
      },
      "a value is chosen": {
        over: "process",
        holds: (process) => process.role === "proposer" && process.phase === "done",
      },
    },
    symmetry: [acceptors],
  };
}

export const protocol = paxos(["x", "y"]);
export const bounds: ProtocolBounds = { network: "unordered-duplicating" };
