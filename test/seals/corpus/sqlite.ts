/** Programs on `sqliteMachine`. */
import { z } from "zod";
import { draw, item, type Loose, type Program, user } from "./program.ts";

export const rows = (sql: string) => (db: Loose) =>
  db
    .prepare(sql)
    .all()
    .map((row: Loose) => Object.values(row));

export const notes: Program = {
  sqlite: () => ({
    schema: "CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT NOT NULL UNIQUE)",
    apply(db, text) {
      const insert = db.prepare("INSERT INTO notes (text) VALUES (?) ON CONFLICT DO NOTHING");
      return insert.run(text).changes === 1 ? "added" : "refused";
    },
  }),
  command: (i) => `${user(i)} buys ${item(i)}`,
  view: rows("SELECT id, text FROM notes ORDER BY id"),
  wrong: "forged",
};

export const bank: Program = {
  throws: true,
  sqlite: () => ({
    command: z.object({ from: z.string(), to: z.string(), cents: z.number().int() }),
    schema: `CREATE TABLE accounts (name TEXT PRIMARY KEY, cents INT CHECK (cents >= 0));
      INSERT INTO accounts VALUES ('ann', 900), ('bob', 900), ('cy', 900), ('dan', 900),
        ('eve', 900), ('fees', 0)`,
    apply(db, { from, to, cents }) {
      const add = db.prepare("UPDATE accounts SET cents = cents + ? WHERE name = ?");
      add.run(cents, to);
      add.run(-cents, from);
      return null;
    },
  }),
  command: (i) => ({ from: user(i), to: user(i, 7), cents: i % 6 === 1 ? 1e6 : draw(i, 40) }),
  view: rows("SELECT * FROM accounts ORDER BY name"),
  wrong: { from: "ann", to: "fees", cents: 1 },
};

export const readings: Program = {
  sqlite() {
    const inserts = new WeakMap();
    return {
      schema: `CREATE TABLE readings (place TEXT, at INT, value REAL, raw BLOB,
          PRIMARY KEY (place, at)) WITHOUT ROWID;
        CREATE INDEX hot ON readings (value) WHERE value > 50`,
      apply(db, line) {
        if (!inserts.has(db)) {
          inserts.set(db, db.prepare("INSERT OR REPLACE INTO readings VALUES (?, ?, ?, ?)"));
        }
        const [place, at, value] = line.split(" ");
        inserts.get(db).run(place, Number(at), Number(value), Buffer.from(line));
        return null;
      },
    };
  },
  command: (i) => `${item(i)} ${i} ${draw(i, 700) / 7}`,
  view: rows("SELECT place, at, value, hex(raw) FROM readings ORDER BY place, at"),
  wrong: "moon 0 -170.5",
};

export const forum: Program = {
  sqlite: () => ({
    schema: `CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE,
        posts INT DEFAULT 0);
      CREATE TABLE posts (author INT REFERENCES users ON DELETE CASCADE, text TEXT);
      CREATE TRIGGER counted AFTER INSERT ON posts
        BEGIN UPDATE users SET posts = posts + 1 WHERE id = new.author; END`,
    apply(db, line) {
      const [name, text] = line.split(" ");
      if (text === "leaves")
        return db.prepare("DELETE FROM users WHERE name = ?").run(name).changes;
      db.prepare("INSERT OR IGNORE INTO users (name) VALUES (?)").run(name);
      db.prepare("INSERT INTO posts SELECT id, ? FROM users WHERE name = ?").run(text, name);
      return 0;
    },
  }),
  command: (i) => `${user(i)} ${i % 7 === 6 ? "leaves" : item(i)}`,
  view: rows("SELECT name, posts, text FROM users JOIN posts ON id = author ORDER BY posts.rowid"),
  wrong: "troll boo",
};

export const outbox: Program = {
  sqlite: () => ({
    schema: `CREATE TABLE outbox (id INTEGER PRIMARY KEY, body TEXT UNIQUE,
      size INT GENERATED ALWAYS AS (length(body)))`,
    apply(db, body, index) {
      if (body === "flush") return db.prepare("DELETE FROM outbox WHERE size > 999").run().changes;
      db.exec("SAVEPOINT attempt");
      try {
        db.prepare("INSERT INTO outbox (id, body) VALUES (?, ?)").run(index, body);
      } catch {
        db.exec("ROLLBACK TO attempt");
      }
      db.exec("RELEASE attempt");
      return 0;
    },
  }),
  command: (i) => (i % 9 === 8 ? "flush" : item(i).repeat(1 + 400 * draw(i, 4))),
  view: rows("SELECT id, size FROM outbox ORDER BY id"),
  wrong: "stray",
};

export const rawSql: Program = {
  sqlite: () => ({
    schema: "CREATE TABLE tags (name TEXT PRIMARY KEY, uses INT); CREATE INDEX used ON tags (uses)",
    apply(db, sql) {
      db.exec(sql);
      return null;
    },
  }),
  command(i) {
    if (i % 8 === 5) return `CREATE TABLE day${i} AS SELECT * FROM tags ORDER BY name`;
    return `INSERT INTO tags VALUES ('${item(i)}', 1) ON CONFLICT DO UPDATE SET uses = uses + 1`;
  },
  view: rows("SELECT name, uses FROM tags ORDER BY name"),
  wrong: "INSERT INTO tags VALUES ('stray', 1)",
};

export const SQLITE = { notes, bank, readings, forum, outbox, rawSql };
