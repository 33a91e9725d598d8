/** A full disk or a damaged page stays the trouble of its own server. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { tagOfMessage } from "../../../shell/base/codes.ts";
import type { Logger } from "../../../shell/base/log.ts";
import { collected } from "../../../shell/base/snapshot-source.ts";
import { backupServer, type Status, sqliteMachine } from "../../../shell/index.ts";
import { sizeOf } from "../../../shell/storage/files.ts";
import { until } from "../../tools/until.ts";
import { hosts } from "./hosts.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const notes = (folder: string) =>
  sqliteMachine({
    file: join(folder, "db"),
    schema: "CREATE TABLE t (text)",
    apply: (db, text) => Number(db.prepare("INSERT INTO t VALUES (?)").run(text).lastInsertRowid),
  });

async function compacted(options: { readonly logger?: Logger } = {}) {
  const shop = await hosts(notes);
  await (await shop.found({ ...options, kernel: { checkQuorum: false } })).propose("needle");
  await shop.compact("n1");
  return shop;
}

function leaveFree(folder: string, bytes: number): void {
  const statfs = (path: string) => ({
    blocks: 1e9,
    bsize: 1,
    bavail: path.endsWith(folder) ? bytes : 1e9,
  });
  vi.spyOn(fs, "statfsSync").mockImplementation(statfs as never);
  syncBuiltinESMExports();
}

/** Skips the time for which its leader rests. */
async function catchesUp(server: { status(): Status }): Promise<void> {
  const now = performance.now.bind(performance);
  let skipped = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now() + skipped);
  await until(() => {
    skipped += 10_000;
    return server.status().appliedIndex > 0;
  });
}

async function alarmOf(server: { status(): Status }): Promise<string> {
  await until(() => server.status().alarms);
  return String(server.status().alarms);
}

function damaged(bytes: Buffer): Buffer {
  const page = bytes.indexOf("needle") & ~4095;
  return bytes.fill(255, page, page + 4096);
}

it.each([
  ["n1", "machines/n1"],
  ["n1", "n1/snapshots"],
  ["n2", "machines/n2"],
  ["n2", "n2/snapshots"],
] as const)("%s says what is missing in %s, until it is there", async (id, folder) => {
  const codes: unknown[] = [];
  const log: Logger["warn"] = (_, { code }) => codes.push(code);
  const { all, start, add } = await compacted({ logger: { info() {}, warn: log, error: log } });
  leaveFree(folder, 2e6);
  await start("n2");
  await add("n2");
  const alarm = await alarmOf(all[id]);
  expect(alarm).toContain(`${folder}: too little room for an image: 3 MB are missing`);
  expect(tagOfMessage(alarm)).toBe("low-space");
  await vi.waitUntil(() => codes.includes("low-space"), 300_000);
  expect(await all.n1.propose("more")).toBe(2);
  leaveFree(folder, 5e6);
  await until(() => all[id].status().alarms === undefined);
  await catchesUp(all.n2);
});

it("a failed write of an image stops nobody", async () => {
  const { all, start, add, errors } = await compacted();
  await start("n2");
  vi.spyOn(fs.promises, "rename").mockRejectedValueOnce(new Error("over the quota"));
  syncBuiltinESMExports();
  await add("n2");
  await until(() => errors.join().includes("over the quota"));
  await catchesUp(all.n2);
});

it("a stored image gives way to the log", async () => {
  const { all, start, add, folder } = await compacted();
  await start("n2");
  await add("n2");
  await all.n2.ready();
  await all.n1.propose("more");
  const stored = () => sizeOf(join(folder, "n1/snapshots"));
  expect(stored()).toBeGreaterThan(16_000);
  leaveFree("n1/snapshots", 10_000);
  await until(() => stored() < 4_000);
});

it("a damaged leader says so, gives no backup, and lets another serve the peer", async () => {
  const { all, start, add, fileOf, folder, machines, crashWithItsLog } = await compacted();
  const kernel = { checkQuorum: false };
  const patient = { kernel, timing: { electionTimeout: 600_000, heartbeatInterval: 30 } };
  await start("n2", patient);
  await add("n2");
  await all.n2.ready();
  const voters = ["n1", "n2"];
  await all.n1.changeMembers({ voters, learners: ["n3"], force: true });
  await all.n1.takeSnapshot();
  await crashWithItsLog("n1");
  await start("n2", patient);
  const file = join(fileOf("n1"), "db");
  fs.writeFileSync(file, damaged(fs.readFileSync(file)));
  await (await start("n1", { kernel, digest: false })).ready();
  const backup = join(folder, "backup");
  const options = { cluster: "shop", machine: machines["n1"]! };
  await expect(backupServer(backup, all.n1, options)).rejects.toThrow("is damaged");
  expect(fs.existsSync(backup)).toBe(false);
  await (await start("n3")).ready();
  expect(all.n3.stale().prepare("SELECT * FROM t").all()).toEqual([{ text: "needle" }]);
  expect(tagOfMessage(await alarmOf(all.n1))).toBe("damaged-data");
});

it("the image of a peer that checks none is checked before it replaces the log", async () => {
  const { all, start, add, fileOf, errors } = await compacted();
  const { checkImage: _, ...own } = notes(fileOf("n1"));
  const capture = async function* () {
    yield damaged(Buffer.from(await collected(own.capture())));
  };
  await (await start("n1", {}, { ...own, capture })).ready();
  await start("n2");
  await add("n2");
  await until(() => /snapshot of n1.*is damaged/.test(errors.join()));
  // After its upgrade, it does not send the image that it has stored.
  await start("n1");
  await all.n2.ready();
});

it("a backup takes only the machine of its server, also of a wrapped one", async () => {
  const shop = await compacted();
  const other = await compacted();
  const { n1 } = shop.all;
  for (const [at, server] of [n1, { ...n1, read: () => n1.read() }].entries()) {
    const backUp = ({ machines }: typeof shop) =>
      backupServer(join(shop.folder, `${at}`), server, {
        cluster: "shop",
        machine: machines["n1"]!,
      });
    await expect(backUp(other)).rejects.toThrow("another server runs this machine");
    expect((await backUp(shop)).bytes).toBeGreaterThan(0);
  }
});
