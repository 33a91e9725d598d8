/** Programs that leave their snapshots to the default. */
import { z } from "zod";
import { draw, item, type Loose, ok, type Program, pick, sorted, user } from "./program.ts";

export const stock: Program = {
  machine: () => ({
    initial: 0,
    check: (change) => (Number.isInteger(Number(change)) ? null : "not a whole number"),
    apply(old, change) {
      const next = old + Number(change);
      return next >= 0 ? ok(next, next) : ok(old, "refused");
    },
  }),
  command: (i) => String(draw(i, 12) - 3),
  view: (count) => count,
  wrong: "1000",
};

export const settings: Program = {
  machine: () => ({
    initial: {},
    apply(values, line) {
      const [key, value] = line.split("=");
      if (value === "") delete values[key];
      else values[key] = value;
      return ok(values);
    },
  }),
  command: (i) => `${pick(i, ["theme", "10", "lang", "2", "zone"])}=${i % 4 === 3 ? "" : i}`,
  view: (values) => Object.entries(values),
  wrong: "debug=on",
};

export const orders: Program = {
  machine: () => ({
    command: z.object({ id: z.string(), at: z.number(), note: z.string().optional() }),
    initial: new Map(),
    apply(all, { id, at, note }) {
      const now = new Date(at);
      const known = all.get(id);
      if (known) known.updatedAt = now;
      else all.set(id, { createdAt: now, updatedAt: now, note });
      return ok(all, all.size);
    },
  }),
  command: (i) => ({ id: `o${draw(i, 15)}`, at: 1.7e12 + i, ...(i % 3 ? {} : { note: "gift" }) }),
  view: (all) => [...all],
  wrong: { id: "stray", at: 5 },
};

export const ledger: Program = {
  machine: () => ({
    initial: new Map([["mint", 10n ** 24n]]),
    apply(wei, line) {
      const [to, text] = line.split(" ");
      wei.set("mint", wei.get("mint") - BigInt(text));
      return ok(wei.set(to, (wei.get(to) ?? 0n) + BigInt(text)), "paid");
    },
  }),
  command: (i) => `${user(i)} ${draw(i, 900)}000000000000000001`,
  view: (wei) => sorted(wei),
  wrong: "ann 1",
};

export const todos: Program = {
  machine: () => ({
    initial: { items: [], undo: [] },
    isImmutable: true,
    apply(state, title) {
      if (title === "undo") {
        return ok({ items: state.undo.at(-1) ?? state.items, undo: state.undo.slice(0, -1) });
      }
      const items = [...state.items, { title, done: false }];
      return ok({ items, undo: [...state.undo, state.items].slice(-3) });
    },
  }),
  command: (i) => (i % 7 === 3 ? "undo" : `buy ${item(i)}`),
  view: (state) => state.items,
  wrong: "sell the house",
};

export const sensor: Program = {
  machine: () => ({
    initial: { count: 0, mean: 0, squares: 0, min: Infinity, last: Number.NaN, drift: -0 },
    apply(stats, text) {
      const value = Number(text);
      const delta = value - stats.mean;
      stats.count += 1;
      stats.mean += delta / stats.count;
      stats.squares += delta * (value - stats.mean);
      stats.min = Math.min(stats.min, value);
      stats.drift = Math.round((value - stats.last) / 100) || -0;
      stats.last = value;
      return ok(stats);
    },
  }),
  command: (i) => String(draw(i, 1000) / 7),
  view: (stats) => ({ ...stats, deviation: Math.sqrt(stats.squares / stats.count) }),
  wrong: "0.1",
};

export const wallet: Program = {
  maxSessions: 3,
  machine: () => ({
    initial: { cents: 0, payments: 0 },
    apply({ cents, payments }, amount) {
      const state = { cents: cents + Number(amount), payments: payments + 1 };
      return ok(state, { cents: state.cents });
    },
  }),
  command: (i) => String(draw(i, 500)),
  view: (state) => state,
  wrong: "-7",
};

export const seats: Program = {
  maxSessions: 100,
  machine: () => ({
    command: z.object({ seat: z.number().int(), guest: z.string(), at: z.number() }),
    initial: new Map(),
    apply(taken, { seat, guest, at }) {
      if (taken.has(seat)) return ok(taken, undefined);
      return ok(taken.set(seat, guest), { seat, until: new Date(at + 60_000) });
    },
  }),
  command: (i) => ({ seat: draw(i, 60), guest: user(i), at: i * 1000 }),
  view: (taken) => [...taken],
  wrong: { seat: 99, guest: "nobody", at: 0 },
};

export const shipping: Program = {
  throws: true,
  machine: () => ({
    initial: { attempts: 0, shipped: [] },
    apply(state, parcel) {
      state.attempts += 1;
      if (parcel.startsWith("rum")) throw new Error("needs a licence");
      state.shipped.push(parcel);
      return ok(state, state.shipped.length);
    },
  }),
  command: (i) => `${i % 5 === 1 ? "rum" : "tea"} ${i}`,
  view: (state) => state,
  wrong: "anvil",
};

export const bloom: Program = {
  machine: () => ({
    command: "bytes",
    initial: { bits: new Uint8Array(64), last: undefined },
    apply(filter, bytes) {
      for (const byte of bytes) filter.bits[byte >> 3] |= 1 << (byte & 7);
      filter.bits[32 + (bytes.length % 32)] += 1;
      filter.last = Buffer.from(bytes);
      return ok(filter);
    },
  }),
  command: (i) => Uint8Array.of(draw(i, 256), draw(i, 256, 1)),
  view: (filter) => [...filter.bits],
  wrong: Uint8Array.of(1, 2, 3),
};

export const locks: Program = {
  machine: () => ({
    initial: { now: 0, held: new Map() },
    apply(state, line, index) {
      const { name, owner, at } = JSON.parse(line);
      state.now = Math.max(state.now, at);
      for (const [key, lock] of state.held) if (lock.until <= state.now) state.held.delete(key);
      if (state.held.has(name)) return ok(state, "busy");
      state.held.set(name, { owner, token: index, until: state.now + (owner ? 40 : 1e9) });
      return ok(state, index);
    },
  }),
  command: (i) => JSON.stringify({ name: item(i), owner: user(i), at: i * 10 }),
  view: (state) => [...state.held],
  wrong: JSON.stringify({ name: "vault", owner: "", at: 0 }),
};

const rankings = new WeakMap();

export const votes: Program = {
  machine: () => ({
    initial: Object.freeze({}),
    isImmutable: true,
    apply: (old, name) => ok(Object.freeze({ ...old, [name]: (old[name] ?? 0) + 1 })),
  }),
  command: user,
  view(counts) {
    if (!rankings.has(counts)) rankings.set(counts, sorted(Object.entries(counts)));
    return rankings.get(counts);
  },
  wrong: "mallory",
};

export const followers: Program = {
  machine: () => ({
    initial: new Map(),
    apply(graph, line) {
      const [from, to] = line.split(">");
      const fans = graph.get(to) ?? new Set();
      if (!fans.delete(from)) fans.add(from);
      graph.delete(to);
      return ok(graph.set(to, fans), fans);
    },
  }),
  command: (i) => `${user(i)}>${user(i, 5)}`,
  view: (graph) => [...graph].map(([name, fans]) => [name, [...fans]]),
  wrong: "bot>ann",
};

export const chat: Program = {
  machine: () => ({
    initial: { total: 0, recent: [] },
    apply(room, text) {
      room.total += text.length;
      room.recent.push({ text, preview: text.slice(0, 4), edited: undefined });
      if (room.recent.length > 8) room.recent.shift();
      return ok(room);
    },
  }),
  command: (i) => pick(i, ["hi 👋 all", "größer\n", 'say "no"', "\u2028\0"]),
  view: (room) => [room.total, room.recent.map((it: Loose) => it.preview)],
  wrong: "a message that nobody has sent",
};

export const tariff: Program = {
  machine: () => ({
    initial: { billed: 0 },
    version: 2,
    apply(state, minutes, _index, version) {
      state.billed += Number(minutes) * [0.1, 0.15, 0.125][version]!;
      if (version >= 2) state.calls = (state.calls ?? 0) + 1;
      return ok(state, state.billed);
    },
  }),
  command: (i) => String(1 + draw(i, 30)),
  view: (state) => state,
  wrong: "600",
};

export const DEFAULT_SNAPSHOTS = {
  stock,
  settings,
  orders,
  ledger,
  todos,
  sensor,
  wallet,
  seats,
  shipping,
  bloom,
  locks,
  votes,
  followers,
  chat,
  tariff,
};
