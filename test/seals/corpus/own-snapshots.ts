/** Programs with a snapshot format of their own, or with a `digest`. */
import { createHash } from "node:crypto";
import { deserialize, serialize } from "node:v8";
import { gunzipSync, gzipSync } from "node:zlib";
import { draw, item, type Loose, ok, type Program, sorted, user } from "./program.ts";

const count = (counts: Loose, key = "") => ok(counts.set(key, (counts.get(key) ?? 0) + 1));

function* linesOf(names: Loose) {
  for (const name of names) yield `${JSON.stringify(name)}\n`;
}

export const guests: Program = {
  machine: () => ({
    initial: new Set(),
    apply: (names, name) => ok(names.add(name)),
    snapshotParts: linesOf,
    snapshot: (names) => [...linesOf(names)].join(""),
    restore: (text) =>
      new Set(
        text
          .split("\n")
          .slice(0, -1)
          .map((line) => JSON.parse(line)),
      ),
  }),
  command: (i) => `${user(i)} ${draw(i, 9)}`,
  view: (names) => [...names],
  wrong: "gatecrasher",
};

export const profiles: Program = {
  machine: () => ({
    initial: new Map(),
    apply(all, line) {
      const [name, tag] = line.split(" ");
      const profile = all.get(name) ?? { visits: 0, score: 0.5, tags: new Set() };
      profile.visits += 1;
      profile.score *= 2;
      profile.tags.add(tag);
      return ok(all.set(name, profile));
    },
    snapshot: (all) => serialize(all).toString("base64"),
    restore: (text) => deserialize(Buffer.from(text, "base64")),
  }),
  command: (i) => `${user(i)} ${item(i)}`,
  view: sorted,
  wrong: "ann spam",
};

export const audit: Program = {
  machine: () => ({
    initial: [],
    isImmutable: true,
    apply: (trail, what, index) => ok([...trail, { index, what }]),
    snapshot: (trail) => gzipSync(JSON.stringify(trail)).toString("base64"),
    restore: (text) => JSON.parse(gunzipSync(Buffer.from(text, "base64")).toString()),
  }),
  command: (i) => `${user(i)} read ${item(i)}`,
  view: (trail) => trail,
  wrong: "nobody did anything",
};

/** The snapshot has a header for operators, which `restore` ignores. */
export const visits: Program = {
  machine: () => ({
    initial: new Map(),
    apply: count,
    snapshot: (pages) => JSON.stringify({ savedAt: new Date().toISOString(), pages: [...pages] }),
    restore: (text) => new Map(JSON.parse(text).pages),
  }),
  command: (i) => `/${item(i)}`,
  view: sorted,
  wrong: "/admin",
};

/** The snapshot goes through an object, which moves numeric keys to the front. */
export const rooms: Program = {
  machine: () => ({
    initial: new Map(),
    apply: count,
    snapshot: (nights) => JSON.stringify(Object.fromEntries(nights)),
    restore: (text) => new Map(Object.entries(JSON.parse(text))),
  }),
  command: (i) => (i % 3 ? String(100 + draw(i, 9)) : `suite-${user(i)}`),
  view: sorted,
  wrong: "cellar",
};

/** The snapshot drops empty shelves, so a key that returns has another place after a restore. */
export const shelves: Program = {
  machine: () => ({
    initial: new Map(),
    apply(all, line) {
      const [name, change] = line.split(",");
      return ok(all.set(name, Math.max(0, (all.get(name) ?? 0) + Number(change))));
    },
    snapshot: (all) => [...all].flatMap(([name, n]) => (n ? `${name},${n}\n` : [])).join(""),
    restore(text) {
      const rows = text
        .split("\n")
        .slice(0, -1)
        .map((line) => line.split(","));
      return new Map(rows.map(([name, n]) => [name, Number(n)]));
    },
  }),
  command: (i) => `${item(i)},${draw(i, 7) - 3}`,
  view: (all) => sorted(all).filter(([, n]) => n > 0),
  wrong: "caviar,4",
};

export const tickets: Program = {
  maxSessions: 10,
  throws: true,
  machine: () => ({
    initial: new Map(),
    apply(sold, buyer) {
      if (buyer === "") throw new TypeError("a ticket needs a buyer");
      return ok(sold.set(sold.size, { buyer, at: new Date(sold.size * 1e6) }), sold.size);
    },
    snapshot: (sold) => JSON.stringify([...sold]),
    restore: (text) => new Map(JSON.parse(text, (key, it) => (key === "at" ? new Date(it) : it))),
  }),
  command: (i) => (i % 6 === 4 ? "" : user(i)),
  view: (sold) => [...sold],
  wrong: "tout",
};

export const sortedDigest: Program = {
  ...shelves,
  digest: (all) => JSON.stringify(shelves.view(all)),
};

export const checksum: Program = {
  machine: () => ({
    initial: { blocks: [], head: "" },
    apply(chain, data) {
      chain.head = createHash("sha256")
        .update(chain.head + data)
        .digest("hex");
      chain.blocks.push(data);
      return ok(chain, chain.head);
    },
  }),
  digest: (chain) => chain.head,
  command: (i) => `${user(i)} pays ${draw(i, 100)}`,
  view: (chain) => [chain.head, chain.blocks.length],
  wrong: "ann pays twice",
};

export const digestInParts: Program = {
  machine: () => ({
    initial: { rates: new Map(), reads: 0 },
    apply(state, name) {
      state.rates.set(name, (state.rates.get(name) ?? 1) * 1.01);
      return ok(state);
    },
    snapshot: ({ rates, reads }) => JSON.stringify({ rates: [...rates], reads }),
    restore: (text) => ({ rates: new Map(JSON.parse(text).rates), reads: 0 }),
  }),
  *digest(state) {
    for (const [name, rate] of sorted(state.rates)) yield `${name}:${rate};`;
  },
  command: item,
  view(state) {
    state.reads += 1;
    return sorted(state.rates);
  },
  wrong: "tulips",
};

export const OWN_SNAPSHOTS = {
  guests,
  profiles,
  audit,
  visits,
  rooms,
  shelves,
  tickets,
  sortedDigest,
  checksum,
  digestInParts,
};
