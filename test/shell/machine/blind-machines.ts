/** State machines in everyday styles, none of which has `snapshot` or `restore`. */

interface Example {
  make: () => {
    initial: unknown;
    apply(state: never, command: string): { state: unknown; response: unknown };
  };
  command: (nth: number) => string;
}
interface Command {
  verb: string;
  user: string;
  key: string;
  amount: number;
  at: number;
}

const USERS = ["zoe", "ann", "Émile", "bob", "李"];
const KEYS = ["pear", "42", "apple", "7", "$price", "a/b", "fig"];
const HOUR = 3_600_000;

/** A fixed stream of commands. The verbs are separated by spaces. */
function stream(verbs: string) {
  return (nth: number) => {
    let seed = nth + 1;
    const below = (limit: number) => {
      seed = Math.imul(seed ^ (seed >>> 15), 0x9e3779b1);
      return (seed >>> 8) % limit;
    };
    const pick = (items: string[]) => items[below(items.length)];
    const at = Date.UTC(2024, 1, 27) + nth * HOUR + below(1000);
    const verb = pick(verbs.split(" "));
    return JSON.stringify({ verb, user: pick(USERS), key: pick(KEYS), amount: below(20), at });
  };
}

/** Plain JSON that shows the contents, types and orders of a value. */
function show(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return `${typeof value} ${String(value)}`;
  if (value instanceof Date) return `date ${value.getTime()}`;
  if (value instanceof Map) return { map: [...value].map(show) };
  if (value instanceof Set) return { set: [...value].map(show) };
  if (value instanceof Uint8Array) return { bytes: [...value] };
  if (Array.isArray(value)) return value.map(show);
  const fields = Object.entries(value).filter(([, it]) => it !== undefined);
  return { fields: fields.map(([key, it]) => [key, show(it)]) };
}

/** A machine whose `reduce` returns the next state. It responds with the whole state. */
function reducer<S>(verbs: string, initial: () => S, reduce: (old: S, it: Command) => S): Example {
  const apply = (before: S, command: string) => {
    const state = reduce(before, JSON.parse(command));
    return { state, response: show(state) };
  };
  return { make: () => ({ initial: initial(), apply }), command: stream(verbs) };
}

/** A machine that changes its state in place. */
function inPlace<S>(verbs: string, initial: () => S, change: (state: S, it: Command) => void) {
  return reducer(verbs, initial, (state, command) => {
    change(state, command);
    return state;
  });
}

interface Job {
  task: string;
  created: Date;
  tries: number;
}
interface Account {
  email: string;
  logins: number;
}
interface Folder {
  children: Map<string, Folder>;
  modified?: Date;
}
const FREE = Object.freeze({ name: "free", quota: 25 });
const PRO = Object.freeze({ name: "pro", quota: Infinity });
const NO_TAGS: ReadonlySet<string> = new Set();

class Inventory {
  stock = new Map<string, number>();
  adjust(item: string, by: number) {
    const left = (this.stock.get(item) ?? 0) + by;
    if (left > 0) this.stock.set(item, left);
    else this.stock.delete(item);
  }
}

class Auction {
  bids: { user: string; cents: bigint }[] = [];
  bid(user: string, cents: bigint) {
    if (cents > (this.bids.at(-1)?.cents ?? 0n)) this.bids.push({ user, cents });
  }
}

export const MACHINES: Record<string, Example> = {
  "job queue": inPlace(
    "add claim claim finish fail",
    () => ({ waiting: [] as Job[], running: new Map<string, Job>() }),
    ({ waiting, running }, { verb, user, key, at }) => {
      const job = running.get(user);
      if (verb === "add") waiting.push({ task: key, created: new Date(at), tries: 0 });
      else if (verb === "claim") {
        const claimed = job ?? waiting.shift();
        if (claimed) running.set(user, claimed);
      } else if (job) {
        running.delete(user);
        if (verb === "fail" && ++job.tries < 3) waiting.push(job);
      }
    },
  ),
  "immutable ledger": reducer(
    "deposit withdraw",
    (): Record<string, bigint> => ({ bank: 0n }),
    (books, { verb, user, amount }) => {
      const wei = BigInt(verb === "deposit" ? amount : -amount) * 10n ** 18n - 21n;
      const balance = (books[user] ?? 0n) + wei;
      return balance < 0n
        ? books
        : { ...books, [user]: balance, bank: (books["bank"] ?? 0n) - wei };
    },
  ),
  "locks with waiters": inPlace(
    "lock pin unlock",
    () => new Map<string, { owner: string; until: number; waiters: Set<string> }>(),
    (locks, { verb, user, key, at }) => {
      const lock = locks.get(key);
      const until = verb === "pin" ? Infinity : at + 9 * HOUR;
      if (lock && (verb === "unlock" || lock.until < at)) {
        const [owner, ...rest] = lock.waiters;
        if (owner) locks.set(key, { owner, until, waiters: new Set(rest) });
        else locks.delete(key);
      } else if (lock) lock.waiters.add(user);
      else if (verb !== "unlock") locks.set(key, { owner: user, until, waiters: new Set() });
    },
  ),
  "LRU cache": inPlace(
    "get put",
    () => new Map<string, number>(),
    (cache, { verb, key, amount }) => {
      const value = verb === "put" ? amount : cache.get(key);
      cache.delete(key);
      if (value !== undefined) cache.set(key, value);
      for (const old of [...cache.keys()].slice(0, -4)) cache.delete(old);
    },
  ),
  calendar: reducer(
    "book book cancel",
    (): { host: string; start: Date; end: Date }[] => [],
    (events, { verb, user, amount, at }) => {
      if (verb === "cancel") return events.filter(({ host }) => host !== user);
      const start = new Date(at + amount * HOUR);
      const end = new Date(start.getTime() + HOUR);
      if (events.some((it) => it.start < end && start < it.end)) return events;
      return [...events, { host: user, start, end }].sort((a, b) => +a.start - +b.start);
    },
  ),
  "graph with numbered nodes": inPlace(
    "link link link remove",
    () => ({ edges: new Map<number, Set<number>>() }),
    ({ edges }, { verb, amount, at }) => {
      if (verb === "link") edges.set(amount, (edges.get(amount) ?? new Set<number>()).add(at % 20));
      else for (const nodes of [edges, ...edges.values()]) nodes.delete(amount);
    },
  ),
  "rate limiter": inPlace(
    "take take take reset",
    (): Record<string, { tokens: number; last: number }> => Object.create(null),
    (buckets, { verb, user, amount, at }) => {
      const empty = { tokens: 0, last: -Infinity };
      const { tokens, last } = buckets[user] ?? empty;
      const left = Math.min(20, tokens + (at - last) / HOUR) - amount;
      if (verb === "reset") buckets[user] = empty;
      else if (left >= 0) buckets[user] = { tokens: left, last: at };
    },
  ),
  "blob store": inPlace(
    "append append trim delete",
    () => ({ blobs: new Map<string, Uint8Array>() }),
    ({ blobs }, { verb, user, key, amount }) => {
      const old = blobs.get(key) ?? new Uint8Array();
      if (verb === "delete") blobs.delete(key);
      else if (verb === "trim") blobs.set(key, old.subarray(amount % 5));
      else blobs.set(key, Uint8Array.of(...old, ...new TextEncoder().encode(user)));
    },
  ),
  "attachments in Buffers": inPlace(
    "upload download",
    () => ({ files: {} as Record<string, Buffer>, served: "" }),
    (state, { verb, user, key }) => {
      if (verb === "upload") state.files[key] = Buffer.from(`${key} by ${user}`);
      else state.served = state.files[key]?.toString("base64") ?? "";
    },
  ),
  "running statistics": reducer(
    "sample sample sample reset",
    () => ({ count: 0, sum: 0, mean: NaN, min: Infinity, max: -Infinity }),
    (old, { verb, amount }) => {
      if (verb === "reset") return { count: 0, sum: 0, mean: NaN, min: Infinity, max: -Infinity };
      const value = Math.round((amount - 10) / 3);
      const [count, sum] = [old.count + 1, old.sum + value];
      const [min, max] = [Math.min(old.min, value), Math.max(old.max, value)];
      return { count, sum, mean: sum / count, min, max };
    },
  ),
  "accounts with two indexes": inPlace(
    "register login login close",
    () => ({ byName: new Map<string, Account>(), byEmail: new Map<string, Account>() }),
    ({ byName, byEmail }, { verb, user }) => {
      const email = `${user}@example.com`;
      const account = byEmail.get(email) ?? { email, logins: 0 };
      if (verb === "login") account.logins++;
      else if (verb === "register") {
        byName.set(user, account);
        byEmail.set(email, account);
      } else if (byName.delete(user)) byEmail.delete(email);
    },
  ),
  "subscriptions with constant plans": inPlace(
    "use use upgrade cancel",
    () => new Map<string, { plan: { name: string; quota: number }; used: number }>(),
    (customers, { verb, user, amount }) => {
      const customer = customers.get(user) ?? { plan: FREE, used: 0 };
      customers.set(user, customer);
      if (verb === "upgrade") customer.plan = PRO;
      else if (verb === "cancel") customers.delete(user);
      else if (customer.used + amount <= customer.plan.quota) customer.used += amount;
    },
  ),
  "immutable tags with one empty Set": reducer(
    "tag tag clear",
    () => new Map(KEYS.map((key) => [key, NO_TAGS])),
    (photos, { verb, user, key }) => {
      const tags = verb === "clear" ? NO_TAGS : new Set(photos.get(key)).add(user);
      return new Map(photos).set(key, tags);
    },
  ),
  "inventory class": inPlace(
    "receive ship",
    () => new Inventory(),
    (store, { verb, key, amount }) => store.adjust(key, verb === "ship" ? -amount : amount),
  ),
  "auctions as instances in a Map": inPlace(
    "open bid bid bid close",
    () => new Map<string, Auction>(),
    (lots, { verb, user, key, amount }) => {
      if (verb === "bid") lots.get(key)?.bid(user, BigInt(amount) * 100n);
      else if (verb === "close") lots.delete(key);
      else if (!lots.has(key)) lots.set(key, new Auction());
    },
  ),
  "tickets with timestamps and optional fields": inPlace(
    "open assign unassign close",
    () => new Map<number, { created: Date; updated: Date; assignee?: string | undefined }>(),
    (tickets, { verb, user, amount, at }) => {
      const now = new Date(at);
      const ticket = tickets.get(amount);
      if (verb === "open") tickets.set(amount, { created: now, updated: now });
      else if (verb === "close") tickets.delete(amount);
      else if (ticket) {
        ticket.assignee = verb === "assign" ? user : undefined;
        ticket.updated = now;
      }
    },
  ),
  "folder tree": inPlace(
    "make make remove",
    (): Folder => ({ children: new Map() }),
    (root, { verb, user, key, at }) => {
      if (verb === "remove") {
        root.children.get(user)?.children.delete(key);
        return;
      }
      let folder = root;
      for (const part of `${user}/${key}`.split("/")) {
        const child: Folder = folder.children.get(part) ?? { children: new Map() };
        folder.children.set(part, child);
        folder = child;
      }
      folder.modified = new Date(at);
    },
  ),
  "settings with undo": reducer(
    "set set undo",
    (): Record<string, { value: number; by: string }>[] => [{}],
    (versions, { verb, user, key, amount }) => {
      if (verb === "undo") return versions.length > 1 ? versions.slice(1) : versions;
      return [{ ...versions[0], [key]: { value: amount, by: user } }, ...versions.slice(0, 4)];
    },
  ),
  "seats with a ring of recent buyers": inPlace(
    "buy buy refund",
    () => ({ taken: new Uint8Array(20), recent: new Array<string>(16).fill(""), sales: 0 }),
    (hall, { verb, user, amount }) => {
      if (verb === "buy" && !hall.taken[amount]) hall.recent[hall.sales++ % 16] = user;
      hall.taken[amount] = verb === "buy" ? 1 : 0;
    },
  ),
  "topic with bigint offsets": inPlace(
    "publish publish read",
    () => ({ end: 2n ** 60n, log: new Map<bigint, object>(), cursors: new Map<string, bigint>() }),
    (topic, { verb, user, key, amount, at }) => {
      const body = { $type: "order", [key]: amount, time: new Date(at).toISOString(), note: null };
      if (verb === "read") topic.cursors.set(user, topic.end);
      else topic.log.set(topic.end++, body);
      topic.log.delete(topic.end - 8n);
    },
  ),
};
