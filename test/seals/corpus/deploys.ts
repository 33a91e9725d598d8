/** Changes of code that the manual allows in a running cluster. */
import { z } from "zod";
import { account, cart, directory, inventory, leaderboard } from "./classes.ts";
import * as plain from "./default-snapshots.ts";
import { audit, checksum, guests, rooms, shelves, sortedDigest } from "./own-snapshots.ts";
import type { Deploy, Library, Machine, Program, Sqlite } from "./program.ts";
import { draw, ok, sorted } from "./program.ts";
import { bank, notes, rawSql, readings, rows } from "./sqlite.ts";

/** A deploy that replaces some members of the state machine, and some of the program. */
export function change(
  before: Program,
  members: (old: Machine, library: Library) => Partial<Machine>,
  rest: Partial<Program> = {},
): Deploy {
  const machine = (library: Library) => {
    const old = before.machine!(library);
    return { ...old, ...members(old, library) };
  };
  return { before, after: { ...before, machine, ...rest } };
}

export function changeSql(
  before: Program,
  members: (old: Sqlite) => Partial<Sqlite>,
  rest: Partial<Program> = {},
): Deploy {
  const sqlite = () => {
    const old = before.sqlite!();
    return { ...old, ...members(old) };
  };
  return { before, after: { ...before, sqlite, ...rest } };
}

const WITH_VERSIONS: Record<string, Deploy> = {
  capTheStock: change(plain.stock, (old) => ({
    version: 1,
    apply: (n, by, index, version) =>
      version >= 1 && n + Number(by) > 100 ? ok(n, "full") : old.apply(n, by, index, version),
  })),
  addFieldToCommand: change(
    plain.orders,
    (old) => ({
      version: 1,
      command: z.object({
        id: z.string(),
        at: z.number(),
        note: z.string().optional(),
        cancel: z.boolean().optional(),
      }),
      apply: (all, order, index, version) =>
        version >= 1 && order.cancel
          ? ok(all, all.delete(order.id))
          : old.apply(all, order, index, version),
    }),
    { command: (i) => ({ ...plain.orders.command(i), cancel: i % 2 === 0 }) },
  ),
  addFieldToState: change(plain.sensor, (old) => ({
    version: 1,
    apply(stats, text, index, version) {
      if (version >= 1) stats.max = Math.max(stats.max ?? -Infinity, Number(text));
      return old.apply(stats, text, index, version);
    },
  })),
  stopThrowing: change(plain.shipping, (old) => ({
    version: 1,
    apply: (state, parcel, index, version) =>
      version >= 1 && parcel.startsWith("rum")
        ? ok(state, "refused")
        : old.apply(state, parcel, index, version),
  })),
  thirdTariff: change(plain.tariff, (old) => ({
    version: 3,
    apply: (state, minutes, index, version) =>
      version >= 3
        ? old.apply(state, minutes / 2, index, 2)
        : old.apply(state, minutes, index, version),
  })),
  feeInSessions: change(plain.wallet, (old) => ({
    version: 1,
    apply: (state, amount, index, version) =>
      old.apply(state, version >= 1 ? amount - 1 : amount, index, version),
  })),
  objectBecomesMap: change(
    plain.settings,
    (old) => ({
      version: 1,
      apply(values, line, index, version) {
        if (version < 1) return old.apply(values, line, index, version);
        const map = values instanceof Map ? values : new Map(Object.entries(values));
        const [key, value] = line.split("=");
        return ok(map.set(key, value));
      },
    }),
    { view: (values) => (values instanceof Map ? [...values] : Object.entries(values)) },
  ),
};

class Ledger {
  wei = new Map([["mint", 10n ** 24n]]);
}

const SAME_RESULTS: Record<string, Deploy> = {
  refactor: change(plain.stock, () => ({
    apply: (old, by) => (old < -by ? ok(old, "refused") : ok(old + +by, old + +by)),
  })),
  stricterCheck: change(plain.chat, () => ({ check: (text) => (text ? null : "empty") })),
  fieldsInAnotherOrder: change(plain.wallet, () => ({
    initial: { payments: 0, cents: 0 },
    apply(old, amount) {
      const cents = old.cents + Number(amount);
      return ok({ payments: old.payments + 1, cents }, { cents });
    },
  })),
  becomeImmutable: change(plain.settings, () => ({
    isImmutable: true,
    apply(values, line) {
      const [key, value] = line.split("=");
      const { [key]: _old, ...others } = values;
      return ok(value === "" ? others : { ...values, [key]: value });
    },
  })),
  changeInPlace: change(
    plain.votes,
    () => ({
      initial: {},
      isImmutable: false,
      apply: (counts, name) => ok(Object.assign(counts, { [name]: (counts[name] ?? 0) + 1 })),
    }),
    { view: (counts) => sorted(Object.entries(counts)) },
  ),
  newCommand: change(
    directory,
    (old) => ({
      apply: (people, mail, index, version) =>
        mail === "/count" ? ok(people, people.length) : old.apply(people, mail, index, version),
    }),
    { command: (i) => (i % 3 ? directory.command(i) : "/count") },
  ),
  fieldInInitial: change(plain.chat, (old, { defaultSnapshot, defaultRestore }) => ({
    initial: { ...old.initial, topic: "general" },
    snapshot: defaultSnapshot,
    restore: (text) => ({ topic: "general", ...defaultRestore(text) }),
  })),
  stateBecomesClass: change(
    plain.ledger,
    (old, { defaultSnapshot, defaultRestore }) => ({
      initial: new Ledger(),
      apply: (state, line, index) => ok(state, old.apply(state.wei, line, index, 0).response),
      snapshot: (state) => defaultSnapshot(state.wei),
      restore: (text) => Object.assign(new Ledger(), { wei: defaultRestore(text) }),
    }),
    { view: (state) => sorted(state.wei) },
  ),
  widerSchema: change(plain.seats, () => ({
    command: z.object({ seat: z.number(), guest: z.string().max(80), at: z.number() }),
  })),
  addCache: change(
    inventory,
    (old) => ({
      apply(state, name, index, version) {
        state.listing = undefined;
        return old.apply(state, name, index, version);
      },
    }),
    {
      view(state) {
        state.listing ??= sorted(state.counts);
        return state.listing;
      },
    },
  ),
};

const SNAPSHOTS_AND_DIGESTS: Record<string, Deploy> = {
  prettySnapshot: change(account, () => ({ snapshot: (state) => JSON.stringify(state, null, 2) })),
  sortedSnapshot: change(leaderboard, () => ({
    snapshot: (board) => JSON.stringify(sorted(board.scores)),
  })),
  memoLeavesSnapshot: change(cart, () => ({
    snapshot: ({ lines }) => JSON.stringify({ lines, memo: null }),
  })),
  snapshotInParts: change(rooms, (old) => ({
    snapshotParts: (nights) => old.snapshot!(nights).split(/(?<=,)/),
  })),
  newSnapshotFormat: {
    ...change(guests, (old) => ({
      snapshot: (names) => `v2${JSON.stringify([...names])}`,
      snapshotParts: (names) => ["v2", JSON.stringify([...names])],
      restore: (text) =>
        text.startsWith("v2") ? new Set(JSON.parse(text.slice(2))) : old.restore!(text),
    })),
    isOneWay: true,
  },
  addDigest: { before: shelves, after: sortedDigest },
  changeDigest: change(checksum, () => ({}), {
    digest: (chain) => `${chain.blocks.length}:${chain.head}`,
  }),
  dropDigest: { before: { ...audit, digest: (trail) => JSON.stringify(trail) }, after: audit },
};

const REBUILD = `-- migration
  CREATE TABLE new_tags (name TEXT PRIMARY KEY, uses INT NOT NULL, colour TEXT);
  INSERT INTO new_tags SELECT name, uses, NULL FROM tags ORDER BY name;
  DROP TABLE tags;
  ALTER TABLE new_tags RENAME TO tags`;

const SCHEMAS: Record<string, Deploy> = {
  addColumn: changeSql(
    notes,
    (old) => ({
      version: 1,
      apply(db, text, index, version) {
        if (version < 1 || text !== "/add-done") return old.apply(db, text, index, version);
        const column = db.prepare("SELECT 1 FROM pragma_table_info('notes') WHERE name = 'done'");
        if (!column.get()) db.exec("ALTER TABLE notes ADD COLUMN done INT NOT NULL DEFAULT 0");
        return "changed";
      },
    }),
    {
      command: (i) => (i % 2 ? notes.command(i) : "/add-done"),
      view: rows("SELECT * FROM notes ORDER BY id"),
    },
  ),
  swapIndexes: changeSql(
    readings,
    (old) => ({
      version: 1,
      apply(db, line, index, version) {
        if (version < 1 || line !== "/index") return old.apply(db, line, index, version);
        db.exec("DROP INDEX IF EXISTS hot; CREATE INDEX IF NOT EXISTS timed ON readings (at)");
        db.exec("REINDEX");
        return null;
      },
    }),
    { command: (i) => (i % 3 ? readings.command(i) : "/index") },
  ),
  rebuildTable: changeSql(
    rawSql,
    () => ({ isMigration: (sql) => sql.startsWith("-- migration") }),
    {
      command: (i) =>
        i % 3
          ? `INSERT OR REPLACE INTO tags (name, uses) VALUES ('t${draw(i, 9)}', ${i})`
          : REBUILD,
    },
  ),
  addHistoryTable: changeSql(bank, (old) => ({
    version: 1,
    apply(db, transfer, index, version) {
      if (version >= 1) {
        db.exec("CREATE TABLE IF NOT EXISTS history (at INTEGER PRIMARY KEY, cents INT)");
        db.prepare("INSERT INTO history VALUES (?, ?)").run(index, transfer.cents);
      }
      return old.apply(db, transfer, index, version);
    },
  })),
  rewriteQuery: changeSql(notes, () => ({
    apply(db, text) {
      if (db.prepare("SELECT 1 FROM notes WHERE text = ?").get(text)) return "refused";
      db.prepare("INSERT INTO notes (text) VALUES (?)").run(text);
      return "added";
    },
  })),
};

export const DEPLOYS = { ...WITH_VERSIONS, ...SAME_RESULTS, ...SNAPSHOTS_AND_DIGESTS, ...SCHEMAS };
