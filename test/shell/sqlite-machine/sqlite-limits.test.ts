/** What a command does must not depend on whether its server has restarted since `db.limits` changed. */
import type { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "vitest";
import { opened } from "./opened.ts";

const limitsOf = (db: DatabaseSync) => Object(db).limits as { length: number; column: number };
const insert = (length: number) => (db: DatabaseSync) =>
  db.prepare("INSERT INTO t (x) VALUES (?)").run("x".repeat(length));
const LENGTHS = "SELECT length(x) FROM t ORDER BY n";

describe("a limit", () => {
  it("that a command sets holds for that command only, also if it fails", async () => {
    const { apply, failureOf, values } = await opened();
    const limited = (length: number) => (db: DatabaseSync) => {
      limitsOf(db).length = 1000;
      insert(length)(db);
    };
    apply(limited(1));
    apply(insert(2000));
    expect(failureOf(limited(2001)).message).toContain("too big");
    apply(insert(2002));
    expect(values(LENGTHS)).toEqual([1, 2000, 2002]);
  });

  it.each([10, 2000])("that is set for each new db stays, after %i characters", async (first) => {
    const { apply, failureOf, values, reopen } = await opened();
    const known = new WeakSet<DatabaseSync>();
    let runs = 0;
    const command = (length: number) => (db: DatabaseSync) => {
      runs++;
      if (!known.has(db)) limitsOf(db).length = 1000;
      known.add(db);
      // This one belongs to the command.
      if (length === first) limitsOf(db).column = 50;
      else expect(limitsOf(db).column).toBe(2000);
      insert(length)(db);
    };
    if (first < 1000) apply(command(first));
    else expect(failureOf(command(first)).message).toContain("too big");
    apply(command(20));
    runs = 0;
    expect(failureOf(command(3000)).message).toContain("too big");
    expect(runs).toBe(1);
    await reopen();
    expect(failureOf(command(3000)).message).toContain("too big");
    expect(values(LENGTHS)).toEqual(first < 1000 ? [10, 20] : [20]);
  });

  it.each(["to 1000", "to its old value", "never"])(
    "of the set-up stays if the first command raises it, and puts it back %s",
    async (how) => {
      const { apply, failureOf, values } = await opened();
      const known = new WeakSet<DatabaseSync>();
      const setUp = (db: DatabaseSync) => {
        if (known.has(db)) return;
        known.add(db);
        limitsOf(db).length = 1000;
        db.exec("CREATE TABLE IF NOT EXISTS other (x)");
      };
      apply((db) => {
        setUp(db);
        const old = limitsOf(db).length;
        limitsOf(db).length = 9000;
        insert(5000)(db);
        if (how !== "never") limitsOf(db).length = how === "to 1000" ? 1000 : old;
      });
      const tooLong = failureOf((db) => {
        setUp(db);
        insert(2000)(db);
      });
      expect(tooLong.message).toContain("too big");
      expect([values(LENGTHS), values("SELECT count(*) FROM other")]).toEqual([[5000], [0]]);
    },
  );

  it("that each command sets costs two more runs for each connection", async () => {
    const { apply, values } = await opened();
    let runs = 0;
    for (const length of [1, 2, 3]) {
      apply((db) => {
        runs++;
        limitsOf(db).length = 1000;
        insert(length)(db);
      });
    }
    expect([runs, values(LENGTHS)]).toEqual([5, [1, 2, 3]]);
  });
});
