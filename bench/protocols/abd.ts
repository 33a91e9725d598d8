/** The register of Attiya, Bar-Noy and Dolev. Without a write-back, a read can go back in time. */
import type { Protocol, Sending } from "../../model-checker/index.ts";

type Value = string | null;
type Copy = { tag: [number, number]; value: Value };
type Body =
  | { kind: "request" | "ok"; value: Value }
  | { kind: "query" | "stored" }
  | { kind: "copy" | "store"; copy: Copy };
type Message = Body & { id: string };
/** The request that a server coordinates. It collects `copies`, and then `acks`. */
type Job = {
  id: string;
  client: string;
  value: Value;
  copies?: Record<string, Copy>;
  acks?: Record<string, true>;
};
type Server = { copy: Copy; job: Job | null };
type Fact = "read" | { answer: Value };
type Counts = Record<string, number>;
type Operation = { isWrite: boolean; value: Value; after: Counts; isOver: boolean };
type History = Record<string, Operation[]>;

const CLIENTS = ["c0", "c1"];
const READS = 2;

const later = (x: Copy, y: Copy): Copy =>
  (y.tag[0] - x.tag[0] || y.tag[1] - x.tag[1]) > 0 ? y : x;
const byClient = <T>(of: (client: string) => T) =>
  Object.fromEntries(CLIENTS.map((it) => [it, of(it)]));

/** Each client writes once, and then reads. Its state is the number of its answers. */
export function abd(count: number): Protocol<Server | number, Message, string, Fact, History> {
  const servers = Array.from({ length: count }, (_, i) => `s${i}`);
  const initial = servers.map((it, i) => [it, { copy: { tag: [0, i], value: null }, job: null }]);
  return {
    processes: { ...Object.fromEntries(initial), ...byClient(() => 0) },
    packets: CLIENTS.map((from, i) => ({
      from,
      to: `s${i}`,
      message: { kind: "request", id: `${from}.0`, value: from },
    })),
    step(name, before, event) {
      if (event.kind === "input") return null;
      const { from, message } = event;
      if (typeof before !== "number") {
        const next = structuredClone(before);
        return { next, sent: serve(servers, name, next, from, message) };
      }
      if (message.kind !== "ok" || message.id !== `${name}.${before}`) return { next: before };
      const next = before + 1;
      const answer = { answer: message.value };
      if (next > READS) return { next, seen: [answer] };
      const read = { kind: "request", id: `${name}.${next}`, value: null } as const;
      return { next, sent: [{ to: from, message: read }], seen: [answer, "read"] };
    },
    history: {
      initial: byClient((value) => [{ isWrite: true, value, after: {}, isOver: false }]),
      after: (history, fact, name) => ({ ...history, [name]: recorded(history, fact, name) }),
    },
    always: {
      linearizable: {
        over: "history",
        holds: (it) =>
          hasOrder(
            it,
            byClient(() => 0),
            null,
          ),
      },
    },
  };
}

function serve(
  servers: string[],
  name: string,
  server: Server,
  from: string,
  message: Message,
): Sending<Message>[] {
  const { id } = message;
  const { job } = server;
  const send = (to: string, body: Body) => [{ to, message: { ...body, id } }];
  const broadcast = (body: Body) => servers.flatMap((to) => (to === name ? [] : send(to, body)));
  const isQuorum = (votes: object): boolean => 2 * Object.keys(votes).length > servers.length;
  if (message.kind === "request" && job === null) {
    server.job = { id, client: from, value: message.value, copies: { [name]: server.copy } };
    return broadcast({ kind: "query" });
  }
  if (message.kind === "query") return send(from, { kind: "copy", copy: server.copy });
  if (message.kind === "store") {
    server.copy = later(server.copy, message.copy);
    return send(from, { kind: "stored" });
  }
  if (job?.id !== id) return [];
  const finish = (value: Value) => {
    server.job = null;
    return send(job.client, { kind: "ok", value });
  };
  if (message.kind === "stored" && job.acks) {
    job.acks[from] = true;
    return isQuorum(job.acks) ? finish(null) : [];
  }
  if (message.kind !== "copy" || !job.copies) return [];
  job.copies[from] = message.copy;
  if (!isQuorum(job.copies)) return [];
  const best = Object.values(job.copies).reduce(later);
  if (job.value === null) return finish(best.value);
  const copy: Copy = { tag: [best.tag[0] + 1, servers.indexOf(name)], value: job.value };
  server.copy = later(server.copy, copy);
  server.job = { id, client: job.client, value: null, acks: { [name]: true } };
  return broadcast({ kind: "store", copy });
}

function recorded(history: History, fact: Fact, name: string): Operation[] {
  const own = history[name]!;
  const after = byClient((client) => history[client]!.filter((it) => it.isOver).length);
  if (fact === "read") return [...own, { isWrite: false, value: null, after, isOver: false }];
  const last = own.at(-1)!;
  return own.with(-1, { ...last, isOver: true, value: last.isWrite ? last.value : fact.answer });
}

/** Whether the operations, of which `done` are placed already, have a legal order. */
function hasOrder(history: History, done: Counts, value: Value): boolean {
  const nextOf = (client: string): Operation | undefined => history[client]![done[client]!];
  if (CLIENTS.every((client) => !nextOf(client)?.isOver)) return true;
  return CLIENTS.some((client) => {
    const next = nextOf(client);
    if (!next || CLIENTS.some((other) => done[other]! < (next.after[other] ?? 0))) return false;
    if (!next.isWrite && next.isOver && next.value !== value) return false;
    const placed = { ...done, [client]: done[client]! + 1 };
    return hasOrder(history, placed, next.isWrite ? next.value : value);
  });
}
