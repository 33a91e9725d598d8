/**
 * Buggy protocols, written from the documentation alone. Each has a reachable violation that a
 * search could miss if it merges states by order or by symmetry.
 */
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import type { Protocol, ProtocolBounds } from "../../../model-checker/index.ts";

interface Case {
  protocol: AnyProtocol;
  bounds?: ProtocolBounds;
  /** The length of the shortest counterexample of an invariant. */
  steps?: number;
}
type Flags = Record<string, true>;

function buggy<P, M = string, Fact = never, History = null, View = P>(
  rest: Omit<Case, "protocol">,
  protocol: Protocol<P, M, string, Fact, History, View>,
): Case {
  return { ...rest, protocol: protocol as unknown as AnyProtocol };
}

/** Processes with names of one letter, which all start alike. */
function each<P>(names: string, make: () => P): Record<string, P> {
  return Object.fromEntries([...names].map((name) => [name, make()]));
}

/** One message from each of `names`, to the hub `h` by default. */
const hellos = (names: Iterable<string>, to = "h") =>
  [...names].map((from) => ({ from, to, message: "hello" }));
const order = (record: object) => Object.keys(record).join("");
const missing = (keys: string, record: object) => [...keys].filter((key) => !(key in record));

/** The input, or the sender of the message. */
function cause(event: { kind: "input"; input: string } | { kind: "message"; from: string }) {
  return event.kind === "input" ? event.input : event.from;
}
const flag = (flags: Flags, key: string): Flags => ({ ...flags, [key]: true });

/** Renames plain data, and passes every array through `tidy`. */
function renamer(tidy: (items: unknown[]) => unknown[]) {
  return <T>(value: T, names: ReadonlyMap<string, string>): T => {
    const walk = (part: unknown): unknown => {
      if (typeof part === "string") return names.get(part) ?? part;
      if (Array.isArray(part)) return tidy(part.map(walk));
      if (typeof part !== "object" || part === null) return part;
      return Object.fromEntries(Object.entries(part).map(([key, it]) => [walk(key), walk(it)]));
    };
    return walk(value) as T;
  };
}

class Cache {
  pages = new Map<string, { dirty: boolean }>();
  lostWrite = false;
  touch(key: string) {
    this.pages.delete(key);
    this.pages.set(key, { dirty: key === "y" });
    for (const [oldest, page] of this.pages) {
      if (this.pages.size <= 3) break;
      this.lostWrite ||= page.dirty && key === "z";
      this.pages.delete(oldest);
    }
  }
}

export const BLIND: Record<string, () => Case> = {
  "one of 720 orders of migrations corrupts the schema": () =>
    buggy<{ ran: Flags; corrupt?: boolean }>(
      { steps: 7 },
      {
        processes: { db: { ran: {} } },
        inputs: (_, { ran }) => (order(ran).length < 6 ? missing("uvwxyz", ran) : ["open"]),
        step(_, { ran }, event) {
          if (cause(event) !== "open") return { next: { ran: flag(ran, cause(event)) } };
          return { next: { ran, corrupt: order(ran) === "xuzvyw" } };
        },
        always: { intact: { over: "process", holds: ({ corrupt }) => !corrupt } },
      },
    ),

  "inputs offers a wipe for one order of a for-in loop": () =>
    buggy<Flags>(
      { steps: 6 },
      {
        processes: { disk: {} },
        inputs(_, mounts) {
          let path = "";
          for (const key in mounts) path += key;
          return path === "xvzwy" ? ["wipe"] : missing("vwxyz", mounts);
        },
        step: (_, mounts, event) => ({ next: flag(mounts, cause(event)) }),
        always: { kept: { over: "process", holds: (mounts) => !mounts["wipe"] } },
      },
    ),

  "restart takes the last entry of a Map for the highest term": () =>
    buggy<{ log: Map<number, true>; term: number }>(
      { steps: 5, bounds: { crashes: 1 } },
      {
        processes: { node: { log: new Map(), term: 0 } },
        inputs: () => ["1", "2", "3", "4"],
        step(_, { log, term }, event) {
          const heard = Number(cause(event));
          return { next: { log: log.set(heard, true), term: Math.max(term, heard) } };
        },
        restart: (_, { log, term }) => ({ log, term: [...log.keys()][3] ?? term }),
        always: { rises: { over: "step", holds: ({ before, next }) => next.term >= before.term } },
      },
    ),

  "view takes the first member of a Set for the leader": () =>
    buggy<Set<string>, string, never, null, string>(
      { steps: 6 },
      {
        processes: each("abcgh", () => new Set()),
        packets: [...hellos("abc"), ...hellos("abc", "g")],
        step: (_, members, event) => ({ next: members.add(cause(event)) }),
        view: (_, members) => (members.size === 3 ? ([...members][0] ?? "") : ""),
        always: { agree: { over: "pair", holds: (one, other) => !one || !other || one === other } },
        symmetry: [[..."abc"], [..."gh"]],
      },
    ),

  "the history keeps the order of commits only in its keys": () =>
    buggy<boolean, string, string, Flags>(
      { steps: 5 },
      {
        processes: each("abcde", () => false),
        inputs: (_, done) => (done ? [] : ["commit"]),
        step: () => ({ next: true, seen: ["commit"] }),
        history: { initial: {}, after: (past, _, name) => flag(past, name) },
        always: { serial: { over: "history", holds: (past) => order(past) !== "daebc" } },
        symmetry: [[..."abcde"]],
      },
    ),

  "history.after digests a fact with JSON.stringify": () =>
    buggy<Flags, string, Flags, boolean>(
      { steps: 4 },
      {
        processes: { signer: {} },
        inputs: (_, fields) => missing("wxyz", fields),
        step(_, fields, event) {
          const next = flag(fields, cause(event));
          return { next, seen: [next] };
        },
        history: {
          initial: false,
          after: (clash, fact) => clash || /y.*w.*z.*x/.test(JSON.stringify(fact)),
        },
        always: { unique: { over: "history", holds: (clash) => !clash } },
      },
    ),

  "only the detail of a step shows the order of locks": () =>
    buggy<Flags>(
      { steps: 5 },
      {
        processes: { worker: {} },
        inputs: (_, locks) => [...missing("wxyz", locks), "release"],
        step: (_, locks, event) =>
          cause(event) === "release"
            ? { next: {}, detail: { ...locks } }
            : { next: flag(locks, cause(event)) },
        always: { safe: { over: "step", holds: ({ detail }) => order(detail ?? {}) !== "xzwy" } },
      },
    ),

  "a broadcast goes out in the order of subscription": () =>
    buggy<Set<string>>(
      { steps: 4 },
      {
        processes: each("abcdh", () => new Set()),
        packets: hellos("abcd"),
        step(name, next, event) {
          if (name !== "h" || next.add(cause(event)).size < 4) return { next };
          return { next, sent: [...next].map((to) => ({ to, message: "news" })) };
        },
        always: {
          ranked: {
            over: "step",
            holds: ({ sent }) => sent?.map(({ to }) => to).join("") !== "cadb",
          },
        },
      },
    ),

  "a buffer is flushed to a FIFO link in key order": () =>
    buggy<{ buffer: Flags; file: string }>(
      { steps: 8, bounds: { network: "fifo" } },
      {
        processes: each("ab", () => ({ buffer: {}, file: "" })),
        inputs: (name, { buffer }) => (name === "a" ? missing("wxyz", buffer) : []),
        step(_, next, event) {
          if (event.kind === "message")
            return { next: { ...next, file: next.file + event.message } };
          next.buffer[event.input] = true;
          const sent = Object.keys(next.buffer).map((message) => ({ to: "b", message }));
          return { next, sent: sent.length === 4 ? sent : [] };
        },
        always: { readable: { over: "process", holds: ({ file }) => file !== "ywzx" } },
      },
    ),

  "a liar is paid twice for one cheque by reordering its fields": () =>
    buggy<Set<string>, object>(
      { steps: 2, bounds: { byzantine: ["a"] } },
      {
        processes: each("ah", () => new Set()),
        byzantineMessages: () => [
          { to: "h", message: { id: 1, sum: 5 } },
          { to: "h", message: { sum: 5, id: 1 } },
        ],
        step: (_, paid, event) =>
          event.kind === "message" ? { next: paid.add(JSON.stringify(event.message)) } : null,
        always: { once: { over: "process", holds: (paid) => paid.size < 2 } },
      },
    ),

  "a liar can split only two of three supposedly equal replicas": () =>
    buggy<{ vote: number; final: boolean }, number>(
      { steps: 4, bounds: { byzantine: ["h"] } },
      {
        processes: each("abch", () => ({ vote: 0, final: false })),
        byzantineMessages: () => [
          { to: "c", message: 1 },
          { to: "b", message: 2 },
        ],
        step: (_, { vote }, event) =>
          event.kind === "message"
            ? { next: { vote: event.message, final: vote === event.message } }
            : null,
        always: {
          agree: { over: "pair", holds: (p, q) => !p.final || !q.final || p.vote === q.vote },
        },
        symmetry: [[..."abc"]],
      },
    ),

  "a scheduler spins for ever after one order of arrivals": () =>
    buggy<{ jobs: Flags; spin: boolean; done: boolean }>(
      { bounds: { loss: false } },
      {
        processes: { cpu: { jobs: {}, spin: false, done: false } },
        inputs: (_, { jobs }) => (order(jobs).length < 4 ? missing("wxyz", jobs) : ["run"]),
        step(_, next, event) {
          if (cause(event) !== "run") next.jobs[cause(event)] = true;
          else if (order(next.jobs) === "xzwy") next.spin = !next.spin;
          else next.done = true;
          return { next };
        },
        always: {},
        eventually: { finishes: { over: "process", holds: ({ done }) => done } },
      },
    ),

  "a token bounces between two peers and starves the third": () =>
    buggy<string>(
      { bounds: { loss: false } },
      {
        processes: { ...each("abc", () => ""), h: "h" },
        inputs(name, giver) {
          if (giver === "h") return [..."abc"].filter((peer) => peer !== name);
          return giver === "" ? [] : [giver];
        },
        step: (_name, _giver, event) =>
          event.kind === "message"
            ? { next: event.from }
            : { next: "", sent: [{ to: event.input, message: "token" }] },
        always: {},
        eventually: {
          served: { over: "process", holds: (giver, name) => name === "h" || !!giver },
        },
        symmetry: [[..."abc"]],
      },
    ),

  "unequal budgets of inputs break the symmetry": () =>
    buggy<Record<string, number>>(
      { steps: 3, bounds: { inputs: { a: 1, b: 3, c: 1 } } },
      {
        processes: each("abch", () => ({})),
        inputs: (name) => (name === "h" ? [..."abc"] : []),
        step: (_, load, event) => ({
          next: { ...load, [cause(event)]: (load[cause(event)] ?? 0) + 1 },
        }),
        always: { fits: { over: "process", holds: (load) => !Object.values(load).includes(3) } },
        symmetry: [[..."abc"]],
      },
    ),

  "a cache class evicts a dirty page": () =>
    buggy<Cache>(
      { steps: 4 },
      {
        processes: { cache: new Cache() },
        inputs: () => [..."wxyz"],
        step(_, next, event) {
          next.touch(cause(event));
          return { next };
        },
        always: { durable: { over: "process", holds: ({ lostWrite }) => !lostWrite } },
      },
    ),

  "three nested Sets fail in one combination of orders": () =>
    buggy<Map<number, { hops: Set<string> }>>(
      { steps: 9 },
      {
        processes: { router: new Map([0, 1, 2].map((id) => [id, { hops: new Set<string>() }])) },
        inputs: () => [..."xyz"],
        step(_, next, event) {
          const routes = [0, 1, 2].map((id) => next.get(id)?.hops);
          routes.find((hops) => hops?.size !== 3)?.add(cause(event));
          return { next };
        },
        always: {
          "no loop": {
            over: "process",
            holds: (routes) =>
              [0, 1, 2].flatMap((id) => [...(routes.get(id)?.hops ?? [])]).join("") !== "yxzzxyxzy",
          },
        },
      },
    ),

  "a backup is the same object as the live data": () =>
    buggy<{ live: number[]; backup: number[] | null }>(
      { steps: 2 },
      {
        processes: { store: { live: [], backup: null } },
        inputs: (_, { live }) => (live.length === 0 ? ["copy", "link", "write"] : []),
        step(_, next, event) {
          if (cause(event) === "write") next.live.push(1);
          else next.backup = cause(event) === "link" ? next.live : [...next.live];
          return { next };
        },
        always: { frozen: { over: "process", holds: ({ backup }) => !backup?.length } },
      },
    ),

  "a waiter is removed from a Set by identity after it was copied": () =>
    buggy<{ mine: object | null; waiters: Set<object> }>(
      { steps: 3 },
      {
        processes: { lock: { mine: null, waiters: new Set() } },
        inputs(_, { mine, waiters }) {
          if (mine) return ["renew", "leave"];
          return waiters.size === 0 ? ["wait"] : [];
        },
        step(_, { mine, waiters }, event) {
          const fresh = { ticket: 1 };
          if (!mine) return { next: { mine: fresh, waiters: waiters.add(fresh) } };
          if (cause(event) === "renew") return { next: { mine: fresh, waiters } };
          waiters.delete(mine);
          return { next: { mine: null, waiters } };
        },
        always: { tidy: { over: "process", holds: (it) => !!it.mine || it.waiters.size === 0 } },
      },
    ),

  "one replica skips a limit deep in a run": () =>
    buggy<number>(
      { steps: 13 },
      {
        processes: each("abc", () => 0),
        inputs: () => ["tick"],
        step: (name, count) => (count < (name === "b" ? 13 : 12) ? { next: count + 1 } : null),
        always: { limited: { over: "process", holds: (count) => count <= 12 } },
        symmetry: [[..."abc"]],
      },
    ),

  "a quorum needs one of two particular members": () =>
    buggy<boolean>(
      { steps: 2, bounds: { inputs: { leave: 2 } } },
      {
        processes: each("abcde", () => true),
        inputs: (_, up) => (up ? ["leave"] : []),
        step: () => ({ next: false }),
        always: {
          available: {
            over: "quorum",
            holds: (up) => up,
            enough: (names) => names.includes("b") || names.includes("d"),
          },
        },
        symmetry: [[..."abcde"]],
      },
    ),

  "a property reads the processes by position": () =>
    buggy<number>(
      { steps: 10 },
      {
        processes: each("abcde", () => 0),
        inputs: (_, version) => (version < 4 ? ["upgrade"] : []),
        step: (_, version) => ({ next: version + 1 }),
        always: {
          compatible: { over: "all", holds: (all) => Object.values(all).join("") !== "20413" },
        },
        symmetry: [[..."abcde"]],
      },
    ),

  "the key orders of three processes form a cycle of preferences": () =>
    buggy<Flags>(
      { steps: 9 },
      {
        processes: each("abc", () => ({})),
        inputs: (_, ranking) => missing("xyz", ranking),
        step: (_, ranking, event) => ({ next: flag(ranking, cause(event)) }),
        always: {
          winner: {
            over: "processes",
            holds: (all) => Object.values(all).map(order).sort().join() !== "xzy,yxz,zyx",
          },
        },
        symmetry: [[..."abc"]],
      },
    ),

  "a replica and the history clash in one pair of orders": () =>
    buggy<Flags, string, string, Set<string>>(
      { steps: 6 },
      {
        processes: each("ab", () => ({})),
        inputs: (_, applied) => missing("xyz", applied),
        step: (name, applied, event) =>
          name === "a"
            ? { next: applied, seen: [cause(event)] }
            : { next: flag(applied, cause(event)) },
        history: { initial: new Set(), after: (log, write) => log.add(write) },
        always: {
          commute: {
            over: "process-history",
            holds: (applied, log) => order(applied) !== "yzx" || [...log].join("") !== "xzy",
          },
        },
      },
    ),

  "rename sorts a queue whose order matters": () =>
    buggy<{ queue: string[]; urgent: string }>(
      { steps: 4 },
      {
        processes: each("abch", () => ({ queue: [], urgent: "" })),
        packets: hellos("abc"),
        inputs: (_, { queue }) => (queue.length === 1 ? queue : []),
        step: (_, { queue, urgent }, event) => ({
          next:
            event.kind === "input"
              ? { queue, urgent: event.input }
              : { queue: [event.from, ...queue], urgent },
        }),
        always: { prompt: { over: "process", holds: ({ queue, urgent }) => queue[2] !== urgent } },
        symmetry: [[..."abc"]],
        rename: renamer((items) => items.sort()),
      },
    ),

  "rename drops the repeated votes that are the bug": () =>
    buggy<string[]>(
      { steps: 3, bounds: { network: "unordered-duplicating" } },
      {
        processes: each("abch", () => []),
        packets: hellos("abc"),
        step: (_, votes, event) => (votes.length < 3 ? { next: [...votes, cause(event)] } : null),
        always: {
          majority: {
            over: "process",
            holds: (votes) => votes.length < 3 || new Set(votes).size > 1,
          },
        },
        symmetry: [[..."abc"]],
        rename: renamer((items) => [...new Set(items)]),
      },
    ),

  "names that are integers jump the queue of a record": () =>
    buggy<{ waiting: Flags; first: string }>(
      { steps: 2 },
      {
        processes: Object.fromEntries(
          ["01", "10", "1e1", "h"].map((name) => [name, { waiting: {}, first: "" }]),
        ),
        packets: hellos(["01", "10", "1e1"]),
        step: (_, { waiting, first }, event) => ({
          next: { waiting: flag(waiting, cause(event)), first: first || cause(event) },
        }),
        always: {
          fair: { over: "process", holds: (it) => (Object.keys(it.waiting)[0] ?? "") === it.first },
        },
        symmetry: [["01", "10", "1e1"]],
      },
    ),

  "a guest called constructor is on every access list": () =>
    buggy<{ asking: string; allowed: Flags; open: boolean }>(
      { steps: 2 },
      {
        processes: Object.fromEntries(
          ["al", "constructor", "zoe", "h"].map((n) => [
            n,
            { asking: "", allowed: {}, open: false },
          ]),
        ),
        packets: hellos(["al", "constructor", "zoe"]),
        inputs: (_, { asking }) => (asking ? ["decide"] : []),
        step(_, next, event) {
          if (event.kind === "message") next.asking ||= event.from;
          else next.open = next.asking in next.allowed;
          return { next };
        },
        always: { shut: { over: "process", holds: ({ open }) => !open } },
        symmetry: [["al", "constructor", "zoe"]],
      },
    ),

  "one of the equal voters has no disk": () =>
    buggy<boolean, string, string, string[]>(
      {
        steps: 3,
        bounds: { crashes: 1, inputs: { vote: 2 } },
      },
      {
        processes: each("abcde", () => false),
        inputs: (_, voted) => (voted ? [] : ["vote"]),
        step: (name) => ({ next: true, seen: [name] }),
        restart: (name, voted) => voted && name !== "c",
        history: { initial: [], after: (votes, voter) => [...votes, voter] },
        always: {
          once: { over: "history", holds: (votes) => new Set(votes).size === votes.length },
        },
        symmetry: [[..."abcde"]],
      },
    ),

  "a sum of floats depends on an order that a relay has passed on": () =>
    buggy<{ items: Record<string, number>; sum: number }, Record<string, number>>(
      { steps: 6 },
      {
        processes: each("abc", () => ({ items: {}, sum: 0 })),
        inputs: (name, { items }) => (name === "a" ? missing("wxyz", items) : []),
        step(name, next, event) {
          if (event.kind === "input") {
            next.items[event.input] = [1e17, 1, 2, -1e17]["wxyz".indexOf(event.input)] ?? 0;
            const isFull = missing("wxyz", next.items).length === 0;
            return { next, sent: isFull ? [{ to: "b", message: { ...next.items } }] : [] };
          }
          const message = structuredClone(event.message);
          if (name === "b") return { next, sent: [{ to: "c", message }] };
          return { next: { ...next, sum: Object.values(message).reduce((sum, it) => sum + it) } };
        },
        always: { rounded: { over: "process", holds: ({ sum }) => sum !== 3 } },
      },
    ),

  "two ways to set the same fields give different precedence": () =>
    buggy<{ rules: Record<string, boolean>; age: number }>(
      { steps: 41 },
      {
        processes: { firewall: { rules: { deny: false, permit: true }, age: 0 } },
        inputs: (_, { age }) => (age === 17 ? ["tick", "reload"] : ["tick"]),
        step(_, { rules, age }, event) {
          if (cause(event) === "reload")
            return { next: { rules: { permit: true, ...rules }, age } };
          return age < 40 ? { next: { rules, age: age + 1 } } : null;
        },
        always: {
          expires: {
            over: "process",
            holds: ({ rules, age }) => age < 40 || !Object.values(rules)[0],
          },
        },
      },
    ),
};
