/**
 * Recovery of one instance in Egalitarian Paxos (Sutra, "On the correctness of Egalitarian Paxos",
 * 2019). A replica keeps a single ballot, for both what it promised and what it accepted. A promise
 * thus makes old dependencies look recent, and two replicas commit different dependencies.
 * The model has the slow path only, and every replica knows the command from the start.
 * FIXED=1: a replica reports the ballot in which it accepted, from a second variable.
 */
import {
  type Protocol,
  type ProtocolBounds,
  type Sending,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const isFixed = process.env["FIXED"] === "1";
const replicas = ["a", "b", "c", "d", "e"];
const lastBallot = 15;

/** The conflicting commands that must run first, as sorted letters. */
type Dependencies = string;
type Report = { readonly ballot: number; readonly accepted: Dependencies | null };
interface Replica {
  /** The conflicting commands that this replica has seen. */
  readonly conflicts: Dependencies;
  ballot: number;
  /** Only the corrected rule sets it. */
  acceptedBallot: number;
  accepted: Dependencies | null;
  committed: Dependencies | null;
  phase: "idle" | "prepare" | "preAccept" | "accept";
  /** The answers in this phase, with its own. */
  answers: readonly Report[];
}
type Request = { ballot: number } & (
  | { kind: "prepare" | "preAccept" }
  | { kind: "accept"; dependencies: Dependencies }
);
type Message = Request | { kind: "reply"; to: Request["kind"]; ballot: number; report: Report };
type Sent = readonly Sending<Message>[];

function nextBallot(name: string, { ballot }: Replica): number {
  let next = ballot + 1;
  while (replicas[(next - 1) % replicas.length] !== name) next += 1;
  return next;
}

function answer(replica: Replica, request: Request): Report {
  const ballot = isFixed ? replica.acceptedBallot : replica.ballot;
  replica.ballot = request.ballot;
  if (request.kind === "preAccept") return { ballot: 0, accepted: replica.conflicts };
  if (request.kind === "accept") {
    replica.accepted = request.dependencies;
    if (isFixed) replica.acceptedBallot = request.ballot;
  }
  return { ballot, accepted: replica.accepted };
}

function lead(name: string, replica: Replica, request: Request): Sent {
  replica.phase = request.kind;
  replica.answers = [answer(replica, request)];
  const peers = replicas.filter((it) => it !== name);
  return toAll(peers, request);
}

function finishPhase(name: string, replica: Replica): Sent {
  const { ballot, phase, answers } = replica;
  if (phase === "accept") {
    Object.assign(replica, { phase: "idle", answers: [], committed: replica.accepted });
    return [];
  }
  if (phase === "preAccept") {
    const union = new Set(answers.flatMap((it) => [...(it.accepted ?? "")]));
    return lead(name, replica, {
      kind: "accept",
      ballot,
      dependencies: [...union].sort().join(""),
    });
  }
  const accepted = answers.filter((it) => it.accepted !== null);
  const dependencies = accepted.sort((one, other) => other.ballot - one.ballot)[0]?.accepted;
  if (dependencies == null) return lead(name, replica, { kind: "preAccept", ballot });
  return lead(name, replica, { kind: "accept", ballot, dependencies });
}

function receive(name: string, replica: Replica, message: Message, from: string): Sent {
  const { ballot } = message;
  if (ballot < replica.ballot) return [];
  if (message.kind === "reply") {
    if (message.to !== replica.phase) return [];
    replica.answers = [...replica.answers, message.report];
    return replica.answers.length > replicas.length / 2 ? finishPhase(name, replica) : [];
  }
  if (message.kind === "prepare" && ballot === replica.ballot) return [];
  Object.assign(replica, { phase: "idle", answers: [] });
  return toAll([from], {
    kind: "reply",
    to: message.kind,
    ballot,
    report: answer(replica, message),
  });
}

const blank = { ballot: 0, acceptedBallot: 0, accepted: null, committed: null, answers: [] };

export const protocol: Protocol<Replica, Message> = {
  processes: Object.fromEntries(
    replicas.map((name) => [name, { ...blank, phase: "idle", conflicts: name === "c" ? "x" : "" }]),
  ),
  inputs: (name, replica) =>
    replica.committed === null && nextBallot(name, replica) <= lastBallot ? ["recover"] : [],
  step(name, before, event) {
    const next = { ...before };
    if (event.kind === "message")
      return { next, sent: receive(name, next, event.message, event.from) };
    return { next, sent: lead(name, next, { kind: "prepare", ballot: nextBallot(name, next) }) };
  },
  always: {
    "committed dependencies agree": {
      over: "pair",
      holds: (one, other) =>
        one.committed === null || other.committed === null || one.committed === other.committed,
    },
  },
};

export const bounds: ProtocolBounds = { network: "unordered-non-duplicating" };
