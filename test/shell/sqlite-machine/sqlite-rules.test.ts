/** The strict rules: they leave alone healthy SQL, and terms without `isStrict`. */
import { constants, DatabaseSync, type StatementSync } from "node:sqlite";
import { expect, it } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { isLocal, isStrictRefusal } from "../../../shell/machine/shared-failure.ts";
import { ignoring, opened, type Work } from "./opened.ts";

const DATES = `
  CREATE TABLE t (x CHECK (date(x) IS NOT NULL), y AS (strftime('%Y', x)), z AS (unixepoch(x)) STORED);
  CREATE INDEX days ON t (date(x)) WHERE julianday(x) > 0;
  CREATE TABLE d (x, at DEFAULT (datetime('now')));
  CREATE VIEW v AS SELECT time('now') AS x;
  CREATE TRIGGER stamp INSTEAD OF INSERT ON v BEGIN SELECT strftime('%s'); END`;

it("fixed dates give what SQLite gives, also in indexes, checks and generated columns", async () => {
  const { apply, values } = await opened(DATES);
  using plain = new DatabaseSync(":memory:");
  const times = ["'2020-02-29 10:00:00.5+02:00'", "2459000.5", "1700000000", "NULL", "''", "x''"];
  const names = ["date(", "time(", "datetime(", "julianday(", "unixepoch(", "strftime('now %s', "];
  const calls = [...times, "9223372036854775807", "'nowhere'", "x'31'"].flatMap((time) => [
    ...names.flatMap((name) =>
      ["", ", 'auto', '+1 year'", ", 'subsec'"].map((it) => `${name}${time}${it})`),
    ),
    `timediff(${time}, '2001-01-01')`,
    `strftime(${time}, '2001-01-01')`,
  ]);
  calls.push("strftime(NULL)", "strftime(NULL, 'now')", "date(NULL, 'localtime')");
  for (const zone of ["Z", ".5 z", "-03:30"])
    calls.push(`datetime('2020-02-29T10:00:00${zone}', 'start of day', 'utc')`);
  const ask = (db: DatabaseSync) => db.prepare(`SELECT ${calls.map((it) => `quote(${it})`)}`).get();
  apply("INSERT INTO t VALUES ('1970-01-01')", "lax");
  expect(apply(ask)).toEqual(ask(plain));
  apply("UPDATE t SET x = date(x, '+1 day'); CREATE INDEX times ON t (time(x))");
  expect(values("SELECT * FROM t, pragma_integrity_check")).toEqual([
    "1970-01-02",
    "1970",
    86400,
    "ok",
  ]);
});

it("the clock and other local facts are refused, but not in an old log", async () => {
  const { apply, failureOf } = await opened(DATES);
  const works: Work[] = [
    "INSERT INTO d (x) VALUES (1)",
    "SELECT * FROM v",
    "INSERT INTO v VALUES (1)",
    "SELECT julianday('N' || 'ow')",
    "SELECT date(CAST('now' AS BLOB))",
    "SELECT date('now' || char(0) || 'x')",
    "SELECT unixepoch('subsec')",
    "SELECT strftime('%f', 'subsecond')",
    "SELECT timediff('2020-01-01', 'now')",
    "SELECT datetime(0, 'unixepoch', 'localtime')",
    "SELECT datetime('2020-01-01', 'UTC')",
    (db) => db.prepare("SELECT date(?)").get("now"),
    (db) => ignoring(() => [...db.prepare("SELECT date('now')").iterate()]),
    "PRAGMA cell_size_check = ON",
    "PRAGMA data_version",
    "SELECT * FROM pragma_page_count",
    "SELECT count(*) FROM dbstat",
    "SELECT count(*) FROM DBSTAT",
    "CREATE VIRTUAL TABLE pages USING dbstat",
    "SELECT datetime('2020-01-01 10:00Z', 'localtime', 'utc')",
    "SELECT datetime('2020-01-01 10:00' || char(0) || 'Z', 'utc')",
    "SELECT strftime(CAST(x'ff' AS TEXT), 0)",
    "SELECT strftime(x'ff', 0)",
    "DELETE FROM quorate_sessions",
  ];
  for (const work of works) {
    expect(isStrictRefusal(failureOf(work)), String(work)).toBe(true);
    apply(work, "lax");
  }
  expect(isStrictRefusal(failureOf((db) => db.close()))).toBe(true);
  expect(failureOf("INSERT INTO t VALUES ('now')", "lax").message).toContain("non-deterministic");
});

it("a former judge gives the bytes that SQLite gives", async () => {
  const { apply, values } = await opened();
  apply("SELECT 1");
  apply("INSERT INTO t (x) VALUES (hex(strftime(x'ff', 0)))", "settled");
  expect(values()).toEqual(["FF"]);
});

it("a program may have a table named dbstat, but no kept statement reads SQLite's", async () => {
  const { apply, failureOf, values } = await opened();
  apply("CREATE TABLE dbstat (name UNIQUE); INSERT INTO dbstat SELECT count(*) FROM dbstat");
  const kept = apply((db) => db.prepare("SELECT name FROM dbstat")) as StatementSync;
  expect(apply(() => kept.all())).toEqual([{ name: 0 }]);
  apply("INSERT INTO t (x) SELECT name FROM dbstat; DROP TABLE dbstat");
  for (const _ of [1, 2]) expect(isStrictRefusal(failureOf(() => kept.all()))).toBe(true);
  expect(values()).toEqual([0]);
});

it("a statement lets go of a large parameter, and runs only once", async () => {
  const { apply, values } = await opened();
  const kept = apply((db) => db.prepare("INSERT INTO t (x) VALUES (?)")) as StatementSync;
  for (const length of [5000, 6000]) apply(() => kept.run("x".repeat(length)));
  expect(kept.expandedSQL).toContain("(NULL)");
  expect(values("SELECT length(x) FROM t")).toEqual([5000, 6000]);
});

it.each([
  "CREATE TABLE z (k REFERENCES Quorate_Machine)",
  "ALTER TABLE t ADD k REFERENCES quorate_machine (applied)",
])("no command makes all later ones fail: %s", async (sql) => {
  const { apply, failureOf, values } = await opened();
  expect(isStrictRefusal(failureOf(sql))).toBe(true);
  apply("INSERT INTO t (x) VALUES (1)");
  expect(values("SELECT x FROM t")).toEqual([1]);
});

it("a program's authorizer holds beside the rules, and alone in an old log", async () => {
  const { apply, failureOf, values } = await opened();
  const { SQLITE_DROP_TABLE, SQLITE_DENY, SQLITE_OK } = constants;
  apply((db) => db.setAuthorizer((it) => (it === SQLITE_DROP_TABLE ? SQLITE_DENY : SQLITE_OK)));
  apply("INSERT INTO t (x) VALUES (1)");
  expect(failureOf("DROP TABLE t").message).toBe("not authorized");
  apply((db) => db.setAuthorizer(null));
  expect(failureOf("DELETE FROM t; COMMIT").message).toContain("end a transaction");
  expect(values()).toEqual([1]);
  apply((db) => {
    ignoring(() => db.exec("PRAGMA query_only = ON; DELETE FROM t"));
    db.exec("PRAGMA query_only = OFF");
  }, "lax");
});

const shop = (action: string) => `
  CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT);
  CREATE TABLE t (x DEFAULT 2 REFERENCES users ON DELETE ${action});
  INSERT INTO users VALUES (1), (2); INSERT INTO t VALUES (1)`;
const REBUILD = `CREATE TABLE next (id INTEGER PRIMARY KEY); INSERT INTO next SELECT id FROM users;
  DROP TABLE users; ALTER TABLE next RENAME TO users`;

it.each(["CASCADE", "SET NULL", "SET DEFAULT"])(
  "only a migration rebuilds under %s",
  async (action) => {
    const { apply, failureOf, values } = await opened(shop(action));
    const recipe = `PRAGMA foreign_keys = OFF; ${REBUILD}; PRAGMA foreign_keys = ON`;
    const defer = "PRAGMA defer_foreign_keys = ON";
    const refused: Work[] = [
      recipe,
      `${defer}; ${REBUILD}`,
      `${defer}; ALTER TABLE users RENAME TO old; DROP TABLE old`,
      (db) => [defer, "DROP TABLE users"].map((sql) => db.prepare(sql).run()),
    ];
    for (const work of refused) expect(failureOf(work).message).toContain("isMigration");
    apply(`/* migration */ ${recipe}`);
    expect(failureOf("/* migration */ DELETE FROM users").message).toContain("a row of t");
    expect(failureOf("INSERT INTO t VALUES (7)").message).toContain("FOREIGN KEY constraint");
    expect(values()).toEqual([1]);
  },
);

const CHILD = "CREATE TABLE c (x REFERENCES users ON DELETE CASCADE); INSERT INTO c VALUES (1)";

it.each([
  ["makes", `DROP TABLE t; ${CHILD}`],
  ["renames", "ALTER TABLE t RENAME TO c"],
])("a rebuild does not empty a child that the same command %s", async (_, first) => {
  const { apply, failureOf, values } = await opened(shop("CASCADE"));
  expect(failureOf(`${first}; ${REBUILD}`).message).toContain("changes rows of c");
  apply(`/* migration */ ${first}; ${REBUILD}`);
  expect(values("SELECT x FROM c")).toEqual([1]);
});

it("no other statement of the command hides a cascade", async () => {
  const { apply, failureOf, values } = await opened(shop("CASCADE"));
  const refuses = (work: Work) =>
    expect(failureOf(work).message, String(work)).toContain("ON DELETE changes rows");
  refuses(`${REBUILD}; INSERT INTO t VALUES (2), (2)`);
  refuses(`${REBUILD}; ALTER TABLE t RENAME TO c`);
  refuses(`${REBUILD}; CREATE TABLE c AS SELECT * FROM t; DROP TABLE t; ALTER TABLE c RENAME TO t`);
  refuses(`CREATE UNIQUE INDEX xs ON t (x); ${CHILD.replace("users", "t (x)")};
    DROP TABLE users; DROP TABLE t`);
  for (const drop of [
    "\ufeffdrop/**/table if exists main.'USERS' /* ;",
    "; DROP TABLE [users]--",
  ]) {
    refuses(drop);
    refuses((db) => db.prepare(drop).all());
    refuses((db) => [...db.prepare(drop).iterate()]);
  }
  apply(`SELECT ';DROP TABLE users;' -- \r;DROP TABLE users;\n; SELECT 1\0; DROP TABLE users`);
  expect(values()).toEqual([1]);
  apply(`DELETE FROM t; ${REBUILD}`);
  refuses(`INSERT INTO t VALUES (1); ${REBUILD}`);
});

it("a drop that loses nothing needs no migration, and an old one still cascades", async () => {
  const { apply, values } = await opened(shop("CASCADE"));
  apply("CREATE TABLE z (x); DROP TABLE z; DELETE FROM t");
  apply(`${REBUILD}; INSERT INTO t VALUES (1)`);
  apply(REBUILD, "lax");
  expect(values()).toEqual([]);
  apply("INSERT INTO t VALUES (1)");
  apply("DROP TABLE users; DROP TABLE t");
});

it("a replica that is opened anew before each command equals one that never is", async () => {
  const DEFER = "PRAGMA defer_foreign_keys = ON";
  const QUERIES = ["SELECT * FROM t", "PRAGMA table_info(t)", "PRAGMA defer_foreign_keys"];
  const statements = new WeakMap<object, Map<string, StatementSync>>();
  const kept = (db: DatabaseSync, sql: string) => {
    if (!statements.has(db)) {
      statements.set(db, new Map([DEFER, ...QUERIES].map((it) => [it, db.prepare(it)])));
    }
    return statements.get(db)!.get(sql)!;
  };
  const orphan =
    "INSERT INTO t (x) SELECT max(id) + 1 FROM users; INSERT INTO users DEFAULT VALUES";
  const changes: Work[] = [
    "ALTER TABLE t ADD y DEFAULT 5",
    "ALTER TABLE t DROP y",
    `/* migration */ ${REBUILD}`,
    "ANALYZE; SELECT missing",
    "ANALYZE; UPDATE sqlite_stat1 SET stat = '9000 9000' WHERE idx = 'xs'",
    (db) => [kept(db, DEFER).run(), db.exec(orphan)],
    (db) => [kept(db, DEFER).sourceSQL, db.exec(orphan)],
  ];
  const looks: Work[] = [
    (db) => QUERIES.map((it) => [kept(db, it).columns(), kept(db, it).all()]),
    (db) => QUERIES.map((it) => [kept(db, it).get(), kept(db, it).iterate().next().value]),
    (db) => db.prepare("SELECT changes(), last_insert_rowid(), * FROM pragma_foreign_keys").all(),
    (db) => db.prepare("EXPLAIN QUERY PLAN SELECT * FROM t WHERE x = 1").all(),
  ];
  const random = randomNumbers(1);
  const all = [...changes, ...looks];
  const log = [
    ...changes.flatMap((it) => [it, ...looks]),
    ...Array.from({ length: 60 }, () => all[Math.floor(random() * all.length)]!),
  ];
  const outcomes = async (reopens: boolean) => {
    const { apply, reopen } = await opened(`${shop("CASCADE")}; CREATE INDEX xs ON t (x)`);
    const found: unknown[] = [];
    for (const work of log) {
      if (reopens) await reopen();
      try {
        found.push(apply(work, reopens ? "settled" : "judging"));
      } catch (error) {
        expect(isLocal(error) || isStrictRefusal(error)).toBe(false);
        found.push(String(error));
      }
    }
    return found;
  };
  expect(await outcomes(true)).toEqual(await outcomes(false));
});
