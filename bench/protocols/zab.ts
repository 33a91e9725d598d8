/**
 * The discovery and synchronization of Zab (Junqueira, Reed and Serafini, 2011), with a bug that
 * ZooKeeper had: a follower stores the new epoch before the leader's history. The shortest run that
 * loses a committed transaction has 23 steps.
 */
import {
  type Protocol,
  type ProtocolBounds,
  type Reaction,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const SERVERS = ["s1", "s2", "s3"];
const QUORUM = 2;

interface Transaction {
  readonly epoch: number;
  readonly counter: number;
}

/** What a server tells a new leader of its disk. */
interface Stored {
  current: number;
  history: Transaction[];
}

interface Server extends Stored {
  /** The last epoch that it has promised to follow. It is on disk too. */
  accepted: number;
  role: "looking" | "discovering" | "syncing" | "leading" | "following";
  leader: string | null;
  /** The leader's history, until it is flushed to disk. */
  pending: Transaction[] | null;
  reports: Map<string, Stored>;
  synced: Set<string>;
  committed: Transaction[];
}

type Message =
  | { readonly kind: "new-epoch" | "ack-leader"; readonly epoch: number }
  | { readonly kind: "ack-epoch"; readonly epoch: number; readonly stored: Stored }
  | { readonly kind: "new-leader"; readonly epoch: number; readonly history: Transaction[] }
  | ({ readonly kind: "propose" | "ack" } & Transaction);
type Sent = NonNullable<Reaction<Server, Message, never>["sent"]>;

const othersThan = (name: string): string[] => SERVERS.filter((it) => it !== name);
const storedOf = ({ current, history }: Stored): Stored => ({ current, history: [...history] });

function restarted({ accepted, ...stored }: Stored & { accepted: number }): Server {
  const volatile = { leader: null, pending: null, reports: new Map(), synced: new Set<string>() };
  return { accepted, ...storedOf(stored), role: "looking", ...volatile, committed: [] };
}

function onInput(name: string, server: Server, input: string): Sent {
  if (input === "elect") {
    const reports = new Map([[name, storedOf(server)]]);
    Object.assign(server, { role: "discovering", leader: name, pending: null, reports });
    server.synced = new Set();
    return toAll(othersThan(name), { kind: "new-epoch", epoch: ++server.accepted });
  }
  const epoch = server.accepted;
  if (input === "flush") {
    const history = server.pending;
    Object.assign(server, { role: "following", current: epoch, history, pending: null });
    return toAll([server.leader as string], { kind: "ack-leader", epoch });
  }
  const transaction = { epoch, counter: server.history.length + 1 };
  server.history.push(transaction);
  const followers = othersThan(name).filter((it) => server.synced.has(it));
  return toAll(followers, { kind: "propose", ...transaction });
}

/** With a quorum of reports, the new leader adopts the most recent history. */
function onReport(name: string, server: Server, from: string, stored: Stored): Sent {
  if (server.role !== "discovering" || server.reports.set(from, stored).size < QUORUM) return [];
  const [best = stored] = [...server.reports.values()].sort(
    (a, b) => b.current - a.current || b.history.length - a.history.length,
  );
  const [epoch, history] = [server.accepted, [...best.history]];
  Object.assign(server, { role: "syncing", current: epoch, history, synced: new Set([name]) });
  return toAll(othersThan(name), { kind: "new-leader", epoch, history });
}

function onMessage(name: string, server: Server, from: string, message: Message): Sent {
  const { epoch } = message;
  if (message.kind === "new-epoch" && epoch > server.accepted) {
    Object.assign(server, { role: "looking", accepted: epoch, leader: from, pending: null });
    return toAll([from], { kind: "ack-epoch", epoch, stored: storedOf(server) });
  }
  if (epoch !== server.accepted) return [];
  if (message.kind === "ack-epoch") return onReport(name, server, from, message.stored);
  if (message.kind === "new-leader" && from === server.leader) {
    // The bug: `current` is on disk now, although the history is not.
    Object.assign(server, { current: epoch, pending: message.history });
  }
  if (message.kind === "ack-leader" && ["syncing", "leading"].includes(server.role)) {
    if (server.synced.add(from).size >= QUORUM && server.role === "syncing")
      Object.assign(server, { role: "leading", committed: [...server.history] });
  }
  if (message.kind === "ack" && server.role === "leading") {
    server.committed = server.history.slice(0, Math.max(server.committed.length, message.counter));
  }
  if (message.kind !== "propose" || server.role !== "following") return [];
  const { counter } = message;
  if (counter !== server.history.length + 1) return [];
  server.history.push({ epoch, counter });
  return toAll([from], { kind: "ack", epoch, counter });
}

export const protocol: Protocol<Server, Message> = {
  processes: Object.fromEntries(
    SERVERS.map((name) => [name, restarted({ accepted: 0, current: 0, history: [] })]),
  ),
  inputs: (_name, { role, pending }) => [
    role === "leading" ? "write" : "elect",
    ...(pending === null ? [] : ["flush"]),
  ],
  step(name, server, event) {
    const sent =
      event.kind === "input"
        ? onInput(name, server, event.input)
        : onMessage(name, server, event.from, event.message);
    return { next: server, sent };
  },
  restart: (_name, server) => restarted(server),
  always: {
    "a leader has what earlier epochs committed": {
      over: "pair",
      holds: (earlier, leader) =>
        leader.role !== "leading" ||
        leader.current <= earlier.current ||
        earlier.committed.every(({ epoch }, at) => leader.history[at]?.epoch === epoch),
    },
  },
};

export const bounds: ProtocolBounds = {
  network: "fifo",
  crashes: 1,
  inputs: { elect: 3, write: 1 },
};
