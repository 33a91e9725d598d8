/** Correct programs whose servers look different to a careless comparison. */
import { gunzipSync, gzipSync } from "node:zlib";
import sortedBtree from "sorted-btree";
import { z } from "zod";
import { draw, type Loose, ok, type Program, sorted } from "../corpus/program.ts";

const BTree = sortedBtree.default;
const word = (i: number) => `w${draw(i, 20)}`;
const tally = (counts: Loose, key = "") => counts.set(key, (counts.get(key) ?? 0) + 1).get(key);
const entries = (object: Loose) => sorted(Object.entries(object));

function deepFreeze(value: Loose) {
  if (Object(value) !== value || Object.isFrozen(value)) return value;
  for (const field of Object.values(value)) deepFreeze(field);
  return Object.freeze(value);
}

class Ranking {
  points = new Map();
  podium: Loose = null;
}

class Sales {
  days: Loose = {};
  sums: Loose = {};
}

class Measured {
  data: Loose;
  commandsSinceStart = 0;
  lastCommandAt = 0;
  constructor(data: Loose) {
    this.data = data;
  }
}

/** JSON drops `assignee` while it is undefined, so a restore changes the order of the fields. */
const issues = {
  apply(all: Loose, line: string) {
    const [verb, id = ""] = line.split(" ");
    if (verb === "open") all[id] = { assignee: undefined, id };
    else if (all[id]) all[id].assignee = "bob";
    return all[id] ?? null;
  },
  command: (i: number) => (i % 2 === 0 ? `open ${i}` : `assign ${i - 13}`),
  view: (all: Loose) => entries(all).map(([id, it]) => [id, it.assignee]),
};

const CACHES_AND_METRICS: Record<string, Program> = {
  "memoized-read": {
    machine: ({ defaultSnapshot, defaultRestore }) => ({
      initial: new Ranking(),
      apply(ranking, name) {
        ranking.podium = null;
        return ok(ranking, tally(ranking.points, name));
      },
      snapshot: (ranking) => defaultSnapshot(ranking.points),
      restore: (text) => Object.assign(new Ranking(), { points: defaultRestore(text) }),
    }),
    command: word,
    view(ranking) {
      ranking.podium ??= sorted(ranking.points).slice(0, 3);
      return ranking.podium;
    },
  },
  "memo-in-snapshot": {
    machine: () => ({
      initial: new Sales(),
      apply(sales, line) {
        const [day, cents] = line.split(" ");
        sales.days[day] = [...(sales.days[day] ?? []), Number(cents)];
        delete sales.sums[day];
        return ok(sales, sales.days[day].length);
      },
      snapshot: (sales) => JSON.stringify(sales),
      restore: (text) => Object.assign(new Sales(), JSON.parse(text)),
    }),
    command: (i) => `day${i >> 3} ${draw(i, 90)}`,
    view(sales) {
      for (const [day, all] of entries(sales.days)) {
        sales.sums[day] ??= all.reduce((a = 0, b = 0) => a + b);
      }
      return entries(sales.sums);
    },
  },
  "metric-and-log-line": {
    machine({ defaultSnapshot, defaultRestore }) {
      const lines = [];
      return {
        initial: new Measured(new Map()),
        apply(state, name, index) {
          state.commandsSinceStart += 1;
          state.lastCommandAt = Date.now();
          lines.push(`${performance.now()}: entry ${index}`);
          return ok(state, tally(state.data, name));
        },
        snapshot: (state) => defaultSnapshot(state.data),
        restore: (text) => new Measured(defaultRestore(text)),
      };
    },
    command: word,
    view: (state) => sorted(state.data),
  },
  "optional-fields-and-a-metric": {
    machine: () => ({
      initial: new Measured({}),
      apply(state, line) {
        state.commandsSinceStart += 1;
        return ok(state, issues.apply(state.data, line));
      },
      snapshot: (state) => JSON.stringify(state.data),
      restore: (text) => new Measured(JSON.parse(text)),
    }),
    command: issues.command,
    view: (state) => issues.view(state.data),
  },
  "index-outside-the-state": {
    machine() {
      let places = new Map();
      return {
        initial: [],
        apply(names, name) {
          if (places.has(name)) return ok(names, { known: places.get(name) });
          places.set(name, names.length);
          return ok(names, { count: names.push(name) });
        },
        snapshot: (names) => JSON.stringify(names),
        restore(text) {
          const names: string[] = JSON.parse(text);
          places = new Map(names.map((name, place) => [name, place]));
          return names;
        },
      };
    },
    command: (i) => `n${draw(i, 50)}`,
    view: (names) => names,
  },
  // A restore builds `byTeam` in another order than the commands did.
  "index-in-the-state": {
    machine: ({ defaultSnapshot, defaultRestore }) => {
      const assign = (state: Loose, [player, team]: string[]) => {
        state.byTeam.get(state.teamOf.get(player))?.delete(player);
        state.teamOf.set(player, team);
        state.byTeam.set(team, (state.byTeam.get(team) ?? new Set()).add(player));
        return state.byTeam.get(team).size;
      };
      const empty = () => ({ teamOf: new Map(), byTeam: new Map() });
      return {
        initial: empty(),
        apply: (state, line) => ok(state, assign(state, line.split(" "))),
        snapshot: (state) => defaultSnapshot(state),
        restore(text) {
          const state = empty();
          for (const pair of defaultRestore(text).teamOf) assign(state, pair);
          return state;
        },
      };
    },
    command: (i) => `${word(i)} team${i % 3}`,
    view: (state) => sorted(state.teamOf),
  },
};

function* jsonLines(values: Loose) {
  for (const value of values) yield `${JSON.stringify(value)}\n`;
}

const OWN_FORMATS: Record<string, Program> = {
  "json-with-optional-fields": {
    machine: () => ({
      initial: {},
      apply: (all, line) => ok(all, issues.apply(all, line)),
      snapshot: (all) => JSON.stringify(all),
      restore: (text) => JSON.parse(text),
    }),
    command: issues.command,
    view: issues.view,
  },
  "queue-compacted-by-restore": {
    machine: () => ({
      initial: { slots: [], next: 0 },
      apply(queue, job) {
        if (job !== "pop") return ok(queue, queue.slots.push(job) - queue.next);
        return ok(queue, queue.next < queue.slots.length ? queue.slots[queue.next++] : null);
      },
      snapshot: (queue) => JSON.stringify(queue),
      restore(text) {
        const stored = JSON.parse(text);
        return { slots: stored.slots.slice(stored.next), next: 0 };
      },
    }),
    command: (i) => (i % 4 === 3 ? "pop" : word(i)),
    view: (queue) => queue.slots.slice(queue.next),
  },
  "snapshot-with-a-header": {
    machine: () => ({
      initial: new Map(),
      apply: (counts, name) => ok(counts, tally(counts, name)),
      snapshot: (counts) => JSON.stringify({ writtenAt: performance.now(), rows: [...counts] }),
      restore: (text) => new Map(JSON.parse(text).rows),
    }),
    command: word,
    view: sorted,
  },
  "gzip-snapshot": {
    machine: () => ({
      initial: new Map(),
      apply: (counts, name) => ok(counts, tally(counts, name)),
      snapshot: (counts) => gzipSync(JSON.stringify([...counts])).toString("hex"),
      restore: (text) => new Map(JSON.parse(String(gunzipSync(Buffer.from(text, "hex"))))),
    }),
    command: word,
    view: sorted,
  },
  // A restored tree has other nodes than one that has grown.
  "sorted-tree": {
    machine: () => ({
      initial: new BTree([], undefined, 4),
      apply(tree, key) {
        tree.set(key, (tree.get(key) ?? 0) + 1);
        return ok(tree, tree.maxKey());
      },
      snapshot: (tree) => JSON.stringify(tree.toArray()),
      restore: (text) => new BTree(JSON.parse(text), undefined, 4),
    }),
    command: (i) => `key${draw(i, 200)}`,
    view: (tree) => tree.toArray(),
  },
  "snapshot-in-parts": {
    machine: () => ({
      initial: new Set(),
      apply: (seen, id) => ok(seen.add(id)),
      snapshotParts: jsonLines,
      snapshot: (seen) => [...jsonLines(seen)].join(""),
      restore: (text) => new Set(text.match(/.+/g)?.map((line) => JSON.parse(line))),
    }),
    command: (i) => `id${i}`,
    view: (seen) => [...seen],
  },
};

const DEFAULT_FORMAT: Record<string, Program> = {
  counter: {
    machine: () => ({ initial: 0, apply: (sum, by) => ok(sum + Number(by), sum) }),
    command: (i) => String(draw(i, 10)),
    view: (sum) => sum,
  },
  "typed-commands": {
    machine: () => ({
      command: z.object({
        text: z.string(),
        id: z.string().default(() => crypto.randomUUID()),
        sentAt: z.number().default(() => Date.now()),
      }),
      initial: new Map(),
      apply: (mails, { id, text, sentAt }) => ok(mails.set(id, [text, new Date(sentAt)]), id),
    }),
    command: (i) => ({ text: word(i) }),
    view: (mails) => [...mails.values()].map(([text]) => text),
  },
  // A session stores a response without its undefined fields.
  "client-sessions": {
    maxSessions: 5,
    machine: () => ({
      initial: {},
      apply(old, name) {
        const count = (old[name] ?? 0) + 1;
        return ok({ ...old, [name]: count }, { warning: undefined, count });
      },
    }),
    command: word,
    view: entries,
  },
  "frozen-immutable": {
    machine: () => ({
      isImmutable: true,
      initial: deepFreeze({ cards: [], earlier: [] }),
      apply({ cards, earlier }, title) {
        const card = { title, labels: ["open"] };
        const next = { cards: [card, ...cards.slice(0, 7)], earlier: [cards, earlier[0] ?? []] };
        return ok(deepFreeze(next), card);
      },
    }),
    command: word,
    view: (state) => state,
  },
  "caller-changes-its-response": {
    machine: () => ({
      isImmutable: true,
      initial: [],
      apply: (recent, name) => ok([name, ...recent.slice(0, 4)], recent.slice()),
    }),
    command: word,
    use: (names) => names.reverse().shift(),
    view: (recent) => recent,
  },
  floats: {
    machine: () => ({
      initial: { level: 1, lowest: Infinity, share: Number.NaN, rounded: -0 },
      apply(gauge, text) {
        const value = Number(text);
        gauge.level = gauge.level * Math.exp(-0.05) + Math.log1p(value);
        gauge.lowest = Math.min(gauge.lowest, value);
        gauge.share = value / value;
        gauge.rounded = Math.round(value / -50);
        return ok(gauge, gauge.level);
      },
    }),
    command: (i) => String(draw(i, 6) / 10),
    view: (gauge) => gauge,
  },
  "large-map": {
    machine: () => ({
      initial: new Map(),
      apply(rows, batch) {
        for (let row = 0; row < 130; row++) rows.set(`${batch}.${row}`, { batch, row });
        return ok(rows, rows.size);
      },
    }),
    command: String,
    view: (rows) => rows.size,
  },
  "stored-errors": {
    machine: () => ({
      initial: { parsed: 0, rejects: [] },
      apply(inbox, text) {
        try {
          JSON.parse(text);
        } catch (error) {
          inbox.rejects = [[(error as Error).name, text], ...inbox.rejects.slice(0, 3)];
          return ok(inbox, error);
        }
        inbox.parsed += 1;
        return ok(inbox, "parsed");
      },
    }),
    command: (i) => (i % 4 === 0 ? `{"n":${i}` : `{"n":${i}}`),
    view: (inbox) => inbox,
  },
  "ring-buffer": {
    machine: () => ({
      initial: { ring: Array.from({ length: 5 }, () => null), writes: 0 },
      apply: (state, name) => ok(state, state.ring.splice(state.writes++ % 5, 1, name)[0]),
    }),
    command: word,
    view: (state) => state,
  },
  "throws-to-refuse": {
    throws: true,
    machine() {
      class SoldOut extends Error {}
      return {
        initial: new Map(),
        apply(sold, name) {
          if (name === "rare") throw new SoldOut(name);
          return ok(sold, tally(sold, name));
        },
      };
    },
    command: (i) => (i % 6 === 0 ? "rare" : word(i)),
    view: sorted,
  },
};

export const TRAP_PROGRAMS = { ...CACHES_AND_METRICS, ...OWN_FORMATS, ...DEFAULT_FORMAT };
