/** Servers compare their SQLite databases, one range at a time. */
import { expect, it } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { until } from "../../tools/until.ts";
import { hosts } from "./hosts.ts";

const SCHEMA = "CREATE TABLE t (n INTEGER PRIMARY KEY, owner, data)";
/** Each row fills a range. */
const FILL = "INSERT INTO t SELECT value, '', zeroblob(2100000) FROM json_each('[1, 2, 3]')";

async function pair(schemaOfSecond = SCHEMA) {
  const ranges: string[] = [];
  const h = await hosts((file) => {
    const isSecond = file.endsWith("n2");
    const own = sqliteMachine({
      file,
      schema: isSecond ? schemaOfSecond : SCHEMA,
      apply: (db, sql) => db.exec(sql.replace("$server", `${isSecond}`)),
    });
    const of = (from: string) => {
      if (isSecond) ranges.push(from);
      return own.rangeDigests!.of(from);
    };
    return { ...own, rangeDigests: { scheme: "counted", of } };
  });
  const n1 = await h.found();
  const join = async () => {
    await h.start("n2");
    await h.add("n2");
  };
  const taken = (count: number, goal = ranges.length + count) => until(() => ranges.length >= goal);
  return { h, n1, join, ranges, taken };
}

it("equal databases raise no alarm through an install, writes, failures and a restart", async () => {
  const { h, n1, join, ranges, taken } = await pair(SCHEMA.replaceAll(" ", "\n"));
  await n1.propose(FILL);
  await h.compact("n1");
  await join();
  await until(() => new Set(ranges).size === 4);
  await h.start("n2");
  for (const goal = ranges.length + 4; ranges.length < goal;) {
    const both = [n1.propose("INSERT INTO t (owner) VALUES (1)"), n1.propose("nonsense")];
    await Promise.allSettled(both);
  }
  await n1.propose("DELETE FROM t");
  await taken(1);
  expect(h.errors.filter((it) => /differs|compare/.test(it))).toEqual([]);
});

it("a row that differs in a later range stops the server that has not led", async () => {
  const { h, n1, join } = await pair();
  await join();
  await n1.propose(`${FILL}; UPDATE t SET owner = $server WHERE n = 2`);
  await until(() => h.all.n2.status().trouble && n1.status().alarms);
  expect(h.all.n2.status().trouble).toContain("has diverged");
  expect(n1.status().alarms).toEqual([expect.stringContaining("differs from that of n2")]);
  await n1.propose("UPDATE t SET owner = ''");
  expect(n1.status().trouble).toBeUndefined();
});

it("a server that joins with another schema is stopped", async () => {
  const { h, n1, join } = await pair(SCHEMA.replace("owner", "owner UNIQUE"));
  await n1.propose("INSERT INTO t (owner) VALUES (1)");
  await join();
  await until(() => h.all.n2.status().trouble);
  expect(h.all.n2.status().trouble).toContain("schema");
});

it("a pass outlasts a throw and a failure, and says what it leaves out", async () => {
  const asked: string[] = [];
  const h = await hosts((file) => {
    const of = (from: string) => {
      const isLeader = file.endsWith("n1");
      if (isLeader && asked.push(from) === 2) throw new Error("a passing fault");
      if (from === "a") return { digest: file, next: "b", failure: "a lasting fault" };
      return { digest: "", next: from === "" ? "a" : "c".repeat(2e6) };
    };
    return { ...sqliteMachine({ file, apply() {} }), rangeDigests: { scheme: "faulty", of } };
  });
  const n1 = await h.found({ kernel: { maxCommandChars: 2000 } });
  await n1.propose("x");
  await h.start("n2");
  await h.add("n2");
  await until(() => h.errors.join().includes("too long a name"));
  // A throw names no next range, so the pass begins again.
  expect(asked.slice(0, 5)).toEqual(["", "a", "", "a", "b"]);
  for (const text of ["passing", "lasting", "too long a name"])
    expect(h.errors.join()).toContain(text);
  expect(h.errors.join()).not.toContain("differs");
});
