/** Raft's elections and replication on plain data, as a user would model them. */
import {
  type Protocol,
  type ProtocolBounds,
  type Reaction,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

interface Entry {
  readonly term: number;
  readonly command: string;
}
interface Server {
  readonly role: "follower" | "candidate" | "leader";
  readonly term: number;
  readonly votedFor: string | null;
  readonly log: readonly Entry[];
  readonly committed: number;
  readonly votes: Readonly<Record<string, true>>;
  readonly matched: Readonly<Record<string, number>>;
}
type Message = { readonly term: number } & (
  | { readonly kind: "ask"; readonly lastTerm: number; readonly length: number }
  | { readonly kind: "vote" }
  | { readonly kind: "append"; readonly log: readonly Entry[]; readonly committed: number }
  | { readonly kind: "stored"; readonly length: number }
);
type Result = Reaction<Server, Message>;

const NAMES = ["a", "b", "c"];
const lastTermOf = ({ log }: Server): number => log.at(-1)?.term ?? 0;
const asFollower = (server: Server): Server => ({
  ...server,
  role: "follower",
  votes: {},
  matched: {},
});

function onInput(name: string, server: Server, input: string): Result {
  const others = NAMES.filter((it) => it !== name);
  const { term, log, committed } = server;
  if (input === "heartbeat")
    return { next: server, sent: toAll(others, { kind: "append", term, log, committed }) };
  if (input !== "timeout") return { next: { ...server, log: [...log, { term, command: input }] } };
  return {
    next: { ...server, role: "candidate", term: term + 1, votedFor: name, votes: { [name]: true } },
    sent: toAll(others, {
      kind: "ask",
      term: term + 1,
      lastTerm: lastTermOf(server),
      length: log.length,
    }),
  };
}

/** The message has the server's term. Any two of the three servers are a quorum. */
function onMessage(server: Server, message: Message, from: string): Result {
  const { term, log, role } = server;
  switch (message.kind) {
    case "ask": {
      const lead = message.lastTerm - lastTermOf(server) || message.length - log.length;
      if (lead < 0 || (server.votedFor ?? from) !== from) return { next: server };
      return { next: { ...server, votedFor: from }, sent: toAll([from], { kind: "vote", term }) };
    }
    case "vote":
      if (role !== "candidate") return { next: server };
      return { next: { ...server, role: "leader", votes: { ...server.votes, [from]: true } } };
    case "append": {
      const isKnown = message.log.every((entry, at) => entry.term === log[at]?.term);
      const committed = Math.max(server.committed, message.committed);
      return {
        next: { ...asFollower(server), log: isKnown ? log : message.log, committed },
        sent: toAll([from], { kind: "stored", term, length: message.log.length }),
      };
    }
    case "stored": {
      if (role !== "leader") return { next: server };
      const length = Math.max(server.matched[from] ?? 0, message.length);
      const committed = Math.max(server.committed, log[length - 1]?.term === term ? length : 0);
      return { next: { ...server, matched: { ...server.matched, [from]: length }, committed } };
    }
  }
}

function initial(): Server {
  return {
    role: "follower",
    term: 0,
    votedFor: null,
    log: [],
    committed: 0,
    votes: {},
    matched: {},
  };
}

export const raft: Protocol<Server, Message> = {
  processes: Object.fromEntries(NAMES.map((name) => [name, initial()])),
  inputs: (_name, { role }) => (role === "leader" ? ["x", "y", "heartbeat"] : ["timeout"]),
  step(name, server, event) {
    if (event.kind === "input") return onInput(name, server, event.input);
    const { term } = event.message;
    if (term < server.term) return { next: server };
    const current = term > server.term ? { ...asFollower(server), term, votedFor: null } : server;
    return onMessage(current, event.message, event.from);
  },
  restart: (_name, server) => ({ ...asFollower(server), committed: 0 }),
  always: {
    "one leader in a term": {
      over: "pair",
      holds: (one, other) =>
        one.role !== "leader" || other.role !== "leader" || one.term !== other.term,
    },
    "committed entries agree": {
      over: "pair",
      holds: (one, other) =>
        one.log
          .slice(0, Math.min(one.committed, other.committed))
          .every((entry, at) => entry.term === other.log[at]?.term),
    },
  },
};

export const RAFT_BOUNDS: ProtocolBounds = {
  crashes: 2,
  inputs: { timeout: 8, x: 4, y: 4, heartbeat: 20 },
};
