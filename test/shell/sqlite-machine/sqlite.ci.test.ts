/** Replicated SQLite databases, on real directories and TCP. */

import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "vitest";
import {
  backupDirectory,
  backupServer,
  MachineFailed,
  restoreDirectory,
  type SqliteMachineOptions,
  sqliteMachine,
} from "../../../shell/index.ts";
import { until } from "../../tools/until.ts";
import { hosts } from "../stored-machine/hosts.ts";

const options = (file: string): SqliteMachineOptions<number> => ({
  file,
  schema: "CREATE TABLE t (n INTEGER PRIMARY KEY, data)",
  apply: (db, sql, _, version) => {
    db.exec(sql.replace("$version", String(version)));
    return rows(db).length;
  },
});
const sql = (file: string) => sqliteMachine(options(file));
const rows = (db: DatabaseSync) =>
  db
    .prepare("SELECT n FROM t")
    .all()
    .map((it) => it["n"]);
const insert = (n: number | string, bytes = 0) => `INSERT INTO t VALUES (${n}, zeroblob(${bytes}))`;

describe("a restart", () => {
  it("resumes at the machine's index, with no snapshot and no command again", async () => {
    const h = await hosts(sql);
    const n1 = await h.found();
    await n1.propose(insert(1));
    await h.compact("n1");
    await n1.propose(insert(2));
    const again = await h.found();
    expect(rows(await again.read())).toEqual([1, 2]);
    expect(h.calls).toEqual(["n1 apply", "n1 apply"]);
  });

  it("applies again what the machine has lost since the compaction, and refuses to lose more", async () => {
    const h = await hosts(sql);
    const copies = ["before", "after"].map((it) => join(h.folder, it));
    for (const [at, copy] of copies.entries()) {
      await (await h.found()).propose(insert(at));
      if (at === 1) await h.compact("n1");
      await h.all.n1.crash();
      cpSync(h.fileOf("n1"), copy);
    }
    await (await h.found()).propose(insert(2));
    await h.all.n1.crash();
    cpSync(copies[0]!, h.fileOf("n1"));
    // An outcome record on the first command may lie before the second.
    await expect(h.found()).rejects.toThrow(
      /is at entry 3, but it had made entry [67] durable: give it/,
    );
    cpSync(copies[1]!, h.fileOf("n1"));
    expect(rows(await (await h.found()).read())).toEqual([0, 1, 2]);
  });

  it("refuses a machine that is ahead of the log, of another cluster, in use, or no machine", async () => {
    const [h, other] = [await hosts(sql), await hosts(sql, "other")];
    await h.found();
    await h.all.n1.crash();
    cpSync(h.optionsOf("n1").dataDir, join(h.folder, "old"), { recursive: true });
    await (await h.found()).propose(insert(1));
    await expect(other.start("n1", {}, sql(h.fileOf("n1")))).rejects.toThrow("has it open");
    await expect(other.start("n1", {}, h.machines["n1"])).rejects.toThrow("open already");
    expect(rows(await h.all.n1.read())).toEqual([1]);
    await h.all.n1.crash();
    await expect(h.found({ dataDir: join(h.folder, "old") })).rejects.toThrow(
      /has applied entry 4, but the log of server "n1" of cluster "shop" .* ends at entry 1/,
    );
    await expect(other.start("n1", {}, sql(h.fileOf("n1")))).rejects.toThrow(
      /belongs to server "n1" of cluster "shop" .* not to server "n1" of cluster "other"/,
    );
    const log = join(h.folder, "old", "log.sqlite");
    await expect(other.start("n1", {}, sql(log))).rejects.toThrow("data that no log has made");
    expect(rows(await (await h.found()).read())).toEqual([1]);
  });
});

describe("a new server", () => {
  it("gets an image that is captured for it while commands go on, and can pass it on", async () => {
    const h = await hosts(sql);
    const n1 = await h.found();
    await n1.propose(insert(0, 20_000_000));
    await h.compact("n1");
    const snapshots = join(h.optionsOf("n1").dataDir, "snapshots");
    expect(statSync(join(snapshots, readdirSync(snapshots)[0]!)).size).toBeLessThan(1000);
    const events = (await h.start("n2")).subscribe()[Symbol.asyncIterator]();
    await h.add("n2");
    let count = 1;
    await until(async () => {
      await n1.propose(insert(count++));
      return h.all.n2.counters()["snapshots_installed"];
    });
    expect(rows(await h.all.n2.read())).toHaveLength(count);
    expect((await events.next()).value).toMatchObject({ kind: "gap", reason: "snapshot" });
    await (await h.start("n2")).ready();
    expect(rows(await h.all.n2.read())).toHaveLength(count);
    expect(h.calls.filter((it) => !it.endsWith("apply"))).toEqual(["n1 capture", "n2 install"]);
    expect([
      h.errors,
      readdirSync(join(h.folder, "machines")).filter((it) => it.includes("tmp")),
    ]).toEqual([[], []]);
  });

  it("that stops during its install installs at its next start, from its own disk", async () => {
    const h = await hosts(sql);
    await (await h.found()).propose(insert(1, 3_000_000));
    await h.compact("n1");
    const own = sql(h.fileOf("n2"));
    const { promise: isHalfWay, resolve } = Promise.withResolvers<void>();
    const halting = async function* (bytes: AsyncIterable<Uint8Array>) {
      for await (const chunk of bytes) {
        yield chunk;
        resolve();
        await h.all.n2.failed;
      }
    };
    await h.start("n2", {}, { ...own, install: (bytes) => own.install(halting(bytes)) });
    await h.add("n2");
    await isHalfWay;
    expect(rows(h.all.n2.stale())).toEqual([]);
    await h.all.n1.crash();
    expect(rows((await h.start("n2")).stale())).toEqual([1]);
  });

  it("gets a new image if the leader's is damaged", async () => {
    const h = await hosts(sql);
    await (await h.found()).propose(insert(1, 3_000_000));
    await h.compact("n1");
    await h.start("n2");
    await h.add("n2");
    await h.all.n2.ready();
    const snapshots = join(h.optionsOf("n1").dataDir, "snapshots");
    const file = join(snapshots, readdirSync(snapshots).sort().at(-1)!);
    writeFileSync(file, readFileSync(file).fill(1, 2_000_000, 2_000_001));
    await h.start("n3");
    await h.add("n2", "n3");
    await h.all.n3.ready();
    expect(rows(await h.all.n3.read())).toEqual([1]);
  });
});

describe("a command", () => {
  it.each([
    [`${insert(2)}; ${insert(1)}`, "UNIQUE"],
    [insert("random()"), "differs between servers"],
    [`${insert(2)}; COMMIT`, "must not begin or end a transaction"],
    [`${insert(2)}; DELETE FROM quorate_machine`, "must not change quorate_machine"],
  ])("that fails changes nothing, and stays failed: %s", async (command, why) => {
    const h = await hosts(sql);
    const n1 = await h.found();
    await n1.propose(insert(1));
    const error = await n1.propose(command).catch((it) => it);
    expect([error instanceof MachineFailed, error.message]).toEqual([
      true,
      expect.stringContaining(why),
    ]);
    expect(rows(await (await h.found()).read())).toEqual([1]);
    expect(h.calls).toHaveLength(2);
  });

  it("that fills the disk stops the server, and is applied at its next start", async () => {
    const h = await hosts(sql);
    const own = options(h.fileOf("n1"));
    const full = sqliteMachine({
      ...own,
      apply: (db, ...rest) => {
        // Only a command that writes pages before its commit meets the disk.
        if (db.prepare("PRAGMA cache_spill").get()?.["cache_spill"] === 0)
          return own.apply(db, ...rest);
        const sqlite = { code: "ERR_SQLITE_ERROR", errcode: 13 };
        throw Object.assign(new Error("database or disk is full"), sqlite);
      },
    });
    const n1 = await h.start("n1", {}, full);
    await n1.ready();
    await expect(n1.propose(insert(1, 1_000_000))).rejects.toMatchObject({
      _tag: "OutcomeUnknown",
    });
    expect((await n1.failed).message).toContain("disk is full");
    expect(rows(await (await h.found()).read())).toEqual([1]);
  });

  it("is told the version in force, also after a compaction and an install", async () => {
    const h = await hosts((file) => sqliteMachine({ ...options(file), version: 3 }));
    await (await h.found()).propose(insert("$version"));
    await h.compact("n1");
    await h.all.n1.crash();
    await expect(h.start("n1", {}, sql(h.fileOf("n1")))).rejects.toThrow(
      "version 3 of the machine is in force",
    );
    await h.found();
    await h.start("n2");
    await h.add("n2");
    await h.all.n2.ready();
    await h.all.n1.propose(insert("10 + $version"));
    expect(rows(await h.all.n2.read())).toEqual([3, 13]);
  });

  it("of a session takes effect once, across restarts, until the session expires", async () => {
    const h = await hosts((file) =>
      sqliteMachine({ ...options(file), sessions: { maxSessions: 2 } }),
    );
    const propose = (text: string) => h.all.n1.propose(text);
    await h.found();
    for (const client of [1, 2])
      expect(await propose("open-session")).toEqual({ kind: "opened", client });
    const once = `session 1 2 ${insert(1)}`;
    expect(await propose(once)).toEqual({ kind: "answered", response: 1 });
    await h.found();
    expect(await propose(once)).toEqual({ kind: "answered", response: 1 });
    await propose("open-session");
    const refusals = await Promise.all(
      ["1 1", "2 1", "9 1"].map((it) => propose(`session ${it} x`)),
    );
    expect(refusals).toMatchObject(
      ["stale", "expired", "unknown-session"].map((reason) => ({ reason })),
    );
  });
});

describe("a backup", () => {
  async function restoredFrom(file: string) {
    const h = await hosts(sql, "restored");
    await restoreDirectory(file, { ...h.optionsOf("n1"), machine: sql(h.fileOf("n1")) });
    await (await h.found()).propose(insert(9));
    await h.compact("n1");
    return rows(await (await h.found()).read());
  }

  it("of a running server is restored", async () => {
    const h = await hosts(sql);
    await (await h.found()).propose(insert(1, 3_000_000));
    const file = join(h.folder, "backup");
    await expect(
      backupServer(file, h.all.n1, { cluster: "shop", machine: sql("x") }),
    ).rejects.toThrow("no server has opened");
    await backupServer(file, h.all.n1, { cluster: "shop", machine: h.machines["n1"]! });
    expect(await restoredFrom(file)).toEqual([1, 9]);
    writeFileSync(file, readFileSync(file).fill(1, 2_000_000, 2_000_001));
    const place = h.optionsOf("n2");
    await expect(
      restoreDirectory(file, { ...place, cluster: "new", machine: sql("x") }),
    ).rejects.toThrow("checksum");
    expect(existsSync(place.dataDir)).toBe(false);
  });

  it("of a stopped server has the rest of its log, and leaves its machine alone", async () => {
    const h = await hosts(sql);
    await (await h.found()).propose(insert(1));
    await h.compact("n1");
    await h.all.n1.crash();
    cpSync(h.fileOf("n1"), join(h.folder, "early"));
    await (await h.found()).propose(insert(2));
    await h.all.n1.crash();
    cpSync(join(h.folder, "early"), h.fileOf("n1"));
    const [file, scratch] = [join(h.folder, "backup"), join(h.folder, "scratch")];
    await backupDirectory(file, {
      ...h.optionsOf("n1"),
      machine: sql(h.fileOf("n1")),
      scratch: sql(scratch),
    });
    rmSync(scratch);
    expect(rows((await h.start("n1")).stale())).toEqual([1]);
    expect(await restoredFrom(file)).toEqual([1, 2, 9]);
  });
});
