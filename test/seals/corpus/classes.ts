/** Programs whose state is a class, or has a cache or an index beside its data. */
import { byKey, draw, item, type Loose, ok, type Program, sorted, user } from "./program.ts";

class Inventory {
  counts = new Map();
  add(name = "") {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    return this.counts.get(name);
  }
}

export const inventory: Program = {
  machine: ({ defaultSnapshot, defaultRestore }) => ({
    initial: new Inventory(),
    apply: (state, name) => ok(state, state.add(name)),
    snapshot: (state) => defaultSnapshot(state.counts),
    restore: (text) => Object.assign(new Inventory(), { counts: defaultRestore(text) }),
  }),
  command: item,
  view: (state) => sorted(state.counts),
  wrong: "gold",
};

class Leaderboard {
  scores = new Map();
  top: Loose = null;
  best() {
    this.top ??= sorted(this.scores).sort((a, b) => b[1] - a[1]);
    return this.top;
  }
}

export const leaderboard: Program = {
  machine: () => ({
    initial: new Leaderboard(),
    apply(board, line) {
      const [name, points] = line.split(" ");
      board.scores.set(name, (board.scores.get(name) ?? 0) + Number(points));
      board.top = null;
      return ok(board);
    },
    snapshot: (board) => JSON.stringify([...board.scores]),
    restore: (text) => Object.assign(new Leaderboard(), { scores: new Map(JSON.parse(text)) }),
  }),
  command: (i) => `${user(i)} ${draw(i, 50)}`,
  view: (board) => board.best(),
  wrong: "ann 500",
};

class Account {
  #entries;
  constructor(entries = [0]) {
    this.#entries = entries;
  }
  book(cents = 0) {
    this.#entries.push(cents);
  }
  get balance() {
    return this.#entries.reduce((a, b) => a + b);
  }
  toJSON() {
    return this.#entries;
  }
}

export const account: Program = {
  machine: () => ({
    initial: new Account(),
    apply(state, cents) {
      state.book(Number(cents));
      return ok(state, { balance: state.balance });
    },
    snapshot: (state) => JSON.stringify(state),
    restore: (text) => new Account(JSON.parse(text)),
  }),
  command: (i) => String(draw(i, 200) - 50),
  view: (state) => state.balance,
  wrong: "9999",
};

/** The snapshot includes the memo, which only some servers have filled. */
export const cart: Program = {
  machine: () => ({
    initial: { lines: [], memo: null },
    apply(state, line) {
      const [name, price] = line.split(" ");
      state.lines.push({ name, price: Number(price) });
      state.memo = null;
      return ok(state);
    },
    snapshot: (state) => JSON.stringify(state),
    restore: (text) => JSON.parse(text),
  }),
  command: (i) => `${item(i)} ${draw(i, 999) / 100}`,
  view(state) {
    state.memo ??= { total: state.lines.reduce((sum = 0, it: Loose) => sum + it.price, 0) };
    return state.memo.total;
  },
  wrong: "yacht 1e6",
};

export const directory: Program = {
  machine() {
    let byMail = new Map();
    return {
      initial: [],
      apply(people, mail) {
        if (byMail.has(mail)) return ok(people, "taken");
        byMail.set(mail, people.length);
        people.push({ id: people.length, mail });
        return ok(people, people.length);
      },
      snapshot: (people) => JSON.stringify(people),
      restore(text) {
        const people = JSON.parse(text);
        byMail = new Map(people.map((it: Loose) => [it.mail, it.id]));
        return people;
      },
    };
  },
  command: (i) => `${user(i)}${draw(i, 8)}@example.org`,
  view: (people) => people,
  wrong: "root@example.org",
};

/** One job is in two places, and the snapshot stores it once. */
export const jobs: Program = {
  machine: () => ({
    initial: { byId: new Map(), pending: [] },
    apply(queue, id) {
      if (id !== "take") {
        queue.byId.set(id, { id, isDone: false });
        queue.pending.push(queue.byId.get(id));
      } else if (queue.pending.length > 0) queue.pending.shift().isDone = true;
      return ok(queue);
    },
    snapshot: (queue) => JSON.stringify([...queue.byId.values()]),
    restore(text) {
      const all: Loose[] = JSON.parse(text);
      const byId = new Map(all.map((job) => [job.id, job]));
      return { byId, pending: all.filter((job) => !job.isDone) };
    },
  }),
  command: (i) => (i % 3 === 2 ? "take" : `job${i}`),
  view: (queue) => [queue.byId.size, queue.pending],
  wrong: "stray",
};

/** Reads fill a cache and count its hits. Neither is in the snapshot. */
export const search: Program = {
  machine: () => ({
    initial: { pages: [], cache: new Map(), hits: 0 },
    apply(site, page) {
      site.pages.push(page);
      for (const word of page.split(" ")) site.cache.delete(word);
      return ok(site);
    },
    snapshot: (site) => site.pages.map((page = "") => `${page}\n`).join(""),
    restore: (text) => ({ pages: text.split("\n").slice(0, -1), cache: new Map(), hits: 0 }),
  }),
  command: (i) => `${user(i)} likes ${item(i)}`,
  view(site) {
    if (site.cache.has("tea")) site.hits += 1;
    else
      site.cache.set(
        "tea",
        site.pages.filter((page = "") => page.includes("tea")),
      );
    return site.cache.get("tea");
  },
  wrong: "nobody likes tea",
};

/** A read sorts the list in place, so the order in a snapshot depends on the reads. */
export const calendar: Program = {
  machine: () => ({
    initial: { events: [], isSorted: true },
    apply(state, line) {
      state.events.push(line.split(" "));
      state.isSorted = false;
      return ok(state, state.events.length);
    },
    snapshot: (state) => JSON.stringify(state.events),
    restore: (text) => ({ events: JSON.parse(text), isSorted: false }),
  }),
  command: (i) => `${10 + draw(i, 20)}.${i} ${user(i)}`,
  view(state) {
    if (!state.isSorted) state.events.sort(byKey);
    state.isSorted = true;
    return state.events;
  },
  wrong: "00.0 nobody",
};

/** A ring buffer, whose layout changes at a restore. */
export const averages: Program = {
  machine: () => ({
    initial: { ring: new Float64Array(6), head: 0, sum: 0 },
    apply(state, text) {
      state.sum += Number(text);
      state.ring[state.head] = Number(text);
      state.head = (state.head + 1) % 6;
      return ok(state);
    },
    snapshot: ({ ring, head, sum }) => [sum, ...ring.slice(head), ...ring.slice(0, head)].join(),
    restore(text) {
      const [sum, ...window] = text.split(",").map(Number);
      return { ring: Float64Array.from(window), head: 0, sum };
    },
  }),
  command: (i) => String(draw(i, 1000) / 3),
  view: ({ ring, head, sum }) => [sum, ring[head]],
  wrong: "-1",
};

export const CLASSES = {
  inventory,
  leaderboard,
  account,
  cart,
  directory,
  jobs,
  search,
  calendar,
  averages,
};
