/**
 * Raft's single-server membership change (Ongaro, "bug in single-server membership changes",
 * raft-dev list, 2015). Leaders of different terms each change the same configuration by one
 * server. The two results have disjoint majorities, so a committed entry is overwritten.
 * FIXED=1: a leader changes the configuration only after it has committed an entry of its term.
 */
import {
  type Protocol,
  type ProtocolBounds,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const isFixed = process.env["FIXED"] === "1";
const servers = ["a", "b", "c", "d"];
const lastTerm = 6;

/** Every entry states the configuration. An ordinary write repeats the current one. */
type Entry = { readonly term: number; readonly members: readonly string[] };
interface Server {
  role: "follower" | "candidate" | "leader";
  term: number;
  hasVoted: boolean;
  log: readonly Entry[];
  committed: readonly Entry[];
  /** Who voted for this candidate, or who holds the whole log of this leader. */
  supporters: readonly string[];
}
type Message =
  | { kind: "requestVote"; term: number; logTerm: number; length: number }
  | { kind: "vote"; term: number }
  | { kind: "append"; term: number; log: readonly Entry[] }
  | { kind: "appended"; term: number; length: number };
type Input = { kind: "timeout" } | { kind: "write" } | { kind: "remove"; server: string };

const membersOf = ({ log }: Server) => log.at(-1)?.members ?? servers;
const logTermOf = ({ log }: Server) => log.at(-1)?.term ?? 0;

function addSupporter(server: Server, name: string): boolean {
  server.supporters = [...new Set([...server.supporters, name])].sort();
  const members = membersOf(server);
  return members.filter((it) => server.supporters.includes(it)).length > members.length / 2;
}

function act(name: string, server: Server, input: Input): Message {
  server.supporters = [name];
  if (input.kind === "timeout") {
    Object.assign(server, { role: "candidate", term: server.term + 1, hasVoted: true });
    const { term, log } = server;
    return { kind: "requestVote", term, logTerm: logTermOf(server), length: log.length };
  }
  const members = membersOf(server).filter((it) => input.kind === "write" || it !== input.server);
  server.log = [...server.log, { term: server.term, members }];
  return { kind: "append", term: server.term, log: server.log };
}

function receive(server: Server, message: Message, from: string): Message | undefined {
  const { term } = message;
  if (term < server.term) return;
  if (term > server.term) {
    Object.assign(server, { role: "follower", term, hasVoted: false, supporters: [] });
  }
  if (message.kind === "requestVote") {
    const lead = message.logTerm - logTermOf(server) || message.length - server.log.length;
    if (server.hasVoted || lead < 0) return;
    server.hasVoted = true;
    return { kind: "vote", term };
  }
  if (message.kind === "append") {
    server.role = "follower";
    if (logTermOf(server) < term || server.log.length < message.log.length)
      server.log = message.log;
    return { kind: "appended", term, length: message.log.length };
  }
  if (message.kind === "vote") {
    if (server.role === "candidate" && addSupporter(server, from)) server.role = "leader";
  } else if (server.role === "leader" && message.length === server.log.length) {
    if (addSupporter(server, from)) server.committed = server.log;
  }
}

const initial: Server = {
  role: "follower",
  term: 0,
  hasVoted: false,
  log: [],
  committed: [],
  supporters: [],
};

export const protocol: Protocol<Server, Message, Input> = {
  processes: Object.fromEntries(servers.map((name) => [name, initial])),
  inputs(name, server) {
    const members = membersOf(server);
    if (server.role !== "leader") {
      return server.term < lastTerm && members.includes(name) ? [{ kind: "timeout" }] : [];
    }
    const isSettled = members.length === (server.committed.at(-1)?.members ?? servers).length;
    const hasCommitted = server.committed.at(-1)?.term === server.term;
    const mayChange = isSettled && members.length > 3 && (hasCommitted || !isFixed);
    const removable = mayChange ? members.filter((it) => it !== name) : [];
    return [{ kind: "write" }, ...removable.map((it): Input => ({ kind: "remove", server: it }))];
  },
  step(name, before, event) {
    const next = { ...before };
    if (event.kind === "input") {
      const message = act(name, next, event.input);
      const peers = membersOf(next).filter((it) => it !== name);
      return { next, sent: toAll(peers, message) };
    }
    const reply = receive(next, event.message, event.from);
    return { next, sent: reply ? toAll([event.from], reply) : [] };
  },
  always: {
    "committed entries agree": {
      over: "pair",
      holds: (one, other) =>
        one.committed.every(({ term }, i) => term === (other.committed[i]?.term ?? term)),
    },
  },
};

export const bounds: ProtocolBounds = { inputs: { write: 3 } };
