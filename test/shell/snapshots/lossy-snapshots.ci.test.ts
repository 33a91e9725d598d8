/** Ordinary programs on real servers: no snapshot drops their data in silence. */
import { execFileSync } from "node:child_process";
import { closeSync, existsSync, openSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import * as devalue from "devalue";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { backupDirectory, backupServer, startServer } from "../../../shell/index.ts";
import { freeMembers } from "../../compatibility/embedded-fixtures.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";

const json = { snapshot: JSON.stringify, restore: JSON.parse };
const rich = { snapshot: devalue.stringify, restore: devalue.parse };

/** A machine whose commands change `initial` in place. */
function changing<S>(initial: S, change: (state: S, name: string) => unknown, more = {}) {
  const apply = (state: S, name: string) => {
    change(state, name);
    return { state, response: null };
  };
  return { command: z.string(), initial, apply, ...more };
}

const locks = (more: object) =>
  changing({ locks: new Map() }, (it, name) => it.locks.set(name, new Date(name.length)), more);

function site(members: Record<string, string> = { n1: "127.0.0.1:0" }) {
  const folder = newFolder();
  const said: string[] = [];
  const note = (text: string) => said.push(text);
  const logger = { info() {}, warn: note, error: note };
  const start = async <S>(machine: ReturnType<typeof changing<S>>, id = "n1", more = {}) => {
    const options = { id, cluster: "c", members, dataDir: join(folder, id), machine, logger };
    return owned(await startServer({ ...options, create: !existsSync(options.dataDir), ...more }));
  };
  return { folder, said, start };
}

it("a Map under JSON.stringify keeps its log, gets no backup, and is whole once mended", async () => {
  const { folder, said, start } = site();
  const [file, loss] = [join(folder, "backup"), "`snapshot` writes a Map at .locks as {}"];
  const machine = locks(json);
  const server = await start(machine, "n1", { snapshots: { every: 2, trailing: 1 } });
  expect(said).toContainEqual(expect.stringContaining("a Map at .locks is a plain object now"));
  await server.session().propose("lock 0");
  await until(() => said.some((it) => it.includes(loss)));
  for (let n = 1; n < 20; n++) await server.session().propose(`lock ${n}`);
  await expect(server.takeSnapshot()).rejects.toThrow(loss);
  for (const it of [server, { ...server, read: () => server.read() }])
    await expect(backupServer(file, it, { cluster: "c", machine })).rejects.toThrow(loss);
  const alarms = [expect.stringMatching(/\.locks.*\[no-snapshot\]$/)];
  expect(server.status()).toMatchObject({ snapshotIndex: 0, alarms });
  expect(server.metrics()).toMatch(/^quorate_snapshots_failing 1$/m);
  await server.stop();
  const stopped = { dataDir: join(folder, "n1"), machine: locks(json) };
  await expect(backupDirectory(file, stopped)).rejects.toThrow(loss);
  expect(existsSync(file)).toBe(false);

  for (const codec of [json, rich, rich]) {
    const again = await start(locks(codec));
    await again.ready();
    expect((await again.read()).locks.size).toBe(20);
    expect(again.status().alarms).toEqual(codec === json ? alarms : undefined);
    if (codec === rich) await again.takeSnapshot();
    await again.stop();
  }
});

const due = (it: { due: unknown }, name: string) => {
  it.due = { date: new Date(0), set: new Set([1]), pattern: /a/ }[name] ?? name;
};

it.each([
  ["pattern", {}],
  ["set", json],
])("the alarm comes with the first %s that is lost, and goes with it", async (lost, codec) => {
  const server = await site().start(changing({ due: null }, due, codec));
  for (let n = 0; n < 70; n++) await server.session().propose(`${n}`);
  expect(server.status().alarms).toBeUndefined();
  await server.propose(lost);
  await until(() => server.status().alarms?.[0]?.includes(".due"));
  await server.propose("text");
  await until(() => server.status().alarms === undefined);
});

it("a Date that comes back as text gets one error, and still its snapshot and backup", async () => {
  const { folder, said, start } = site();
  const machine = changing({ due: null }, due, json);
  const server = await start(machine);
  await server.session().propose("date");
  await until(() => said.length > 0);
  await server.propose("date");
  await backupServer(join(folder, "backup"), server, { cluster: "c", machine });
  await server.takeSnapshot();
  expect(said).toEqual([expect.stringContaining("a Date at .due is a string now")]);
  expect(server.status().alarms).toBeUndefined();
  const strict = { cluster: "c", machine, checkSnapshots: "round-trip" } as const;
  await expect(backupServer(join(folder, "strict"), server, strict)).rejects.toThrow("at .due");
  expect(server.status().alarms).toBeUndefined();
  await server.stop();
  const stopped = { dataDir: join(folder, "n1"), machine: changing({ due: null }, due, json) };
  const again = await start(stopped.machine);
  await again.session().propose("date");
  await again.crash();
  await backupDirectory(join(folder, "of-the-directory"), stopped);
  // The round trip of a directory's backup finds what a `restore` of the program's own forgets.
  const restore = (text: string) => ({ ...JSON.parse(text) });
  const forgetful = { ...stopped, machine: changing({ due: null }, due, { ...json, restore }) };
  const file = join(folder, "forgetful");
  await expect(backupDirectory(file, forgetful)).rejects.toThrow(/at .due.*checkSnapshots: false/);
  await backupDirectory(file, { ...forgetful, checkSnapshots: false });
});

it.each([
  ["a random id", () => crypto.randomUUID()],
  ["the time", () => new Date().toISOString()],
])("a snapshot with %s raises no alarm, and its directory gets a backup", async (_, stamp) => {
  const { folder, start } = site(await freeMembers());
  const stamped = () =>
    changing({ names: [] as string[] }, (it, name) => it.names.push(name), {
      snapshot: ({ names }: { names: string[] }) => JSON.stringify({ names, stamp: stamp() }),
      restore: (text: string) => ({ names: JSON.parse(text).names }),
    });
  const all = await Promise.all(["n1", "n2", "n3"].map((id) => start(stamped(), id)));
  const n1 = all[0]!;
  await until(async () => {
    await n1.session().propose("a");
    return all.every((it) => Number(/^quorate_digests_total (\d+)/m.exec(it.metrics())?.[1]) >= 2);
  });
  expect(all.flatMap((it) => it.status().alarms ?? [])).toEqual([]);
  await n1.takeSnapshot();
  await n1.stop();
  await backupDirectory(join(folder, "backup"), {
    dataDir: join(folder, "n1"),
    machine: stamped(),
  });
});

it("a round trip refuses what the default check cannot see, and its alarm stays", async () => {
  const codec = { ...json, restore: (text: string) => ({ ...JSON.parse(text) }) };
  const more = { checkSnapshots: "round-trip" };
  const server = await site().start(changing({ due: null }, due, codec), "n1", more);
  await server.session().propose("date");
  await expect(server.takeSnapshot()).rejects.toThrow("a Date at .due is a string now");
  await server.propose("date");
  await server.read();
  expect(server.status().alarms).toEqual([expect.stringContaining("[no-snapshot]")]);
  await server.propose("text");
  await server.takeSnapshot();
  expect(server.status().alarms).toBeUndefined();
});

it("a large state raises the alarm at its snapshot, until one succeeds", async () => {
  const last = (it: unknown[], name: string) => it.splice(-1, 1, Number(name) || Symbol(name));
  const server = await site().start(changing(Array(50_000).fill(0), last));
  await server.session().propose("x");
  await expect(server.takeSnapshot()).rejects.toThrow("a symbol");
  expect(server.status().alarms).toEqual([expect.stringContaining("state[49999] is a symbol")]);
  await server.propose("1");
  await server.takeSnapshot();
  expect(server.status().alarms).toBeUndefined();
});

const throwing = (it: unknown[]) => JSON.stringify(it.map((item) => `${item}`));

it.each([
  ["the default snapshot", {}],
  ["a `snapshot` that throws", { ...json, snapshot: throwing }],
])("a backup that fails at %s raises the alarm, but a bad path does not", async (_, own) => {
  const { folder, said, start } = site();
  const last = (it: unknown[], name: string) => it.splice(-1, 1, Number(name) || Symbol(name));
  const machine = changing(Array(50_000).fill(0), last, own);
  const server = await start(machine);
  const backUp = (name: string) =>
    backupServer(join(folder, name), server, { cluster: "c", machine });
  await server.session().propose("1");
  await backUp("first");
  await expect(backUp("first/below-a-file")).rejects.toThrow();
  await server.propose("x");
  expect(server.status().alarms).toBeUndefined();
  await expect(backUp("second")).rejects.toThrow(/symbol/i);
  expect(server.status().alarms).toEqual([expect.stringMatching(/symbol.*\[no-snapshot\]$/i)]);
  expect(said).toContainEqual(expect.stringContaining("must keep its whole log"));
  await server.propose("1");
  await server.takeSnapshot();
  expect(server.status().alarms).toBeUndefined();
});

it("an immutable history that shares its tags comes back from each snapshot", async () => {
  type Page = { body: string; tags: string[] };
  const machine = {
    command: z.string(),
    isImmutable: true,
    initial: { pages: new Map<string, Page>(), history: [] as Page[] },
    apply({ pages, history }: { pages: Map<string, Page>; history: Page[] }, body: string) {
      const old = pages.get("a") ?? { body: "", tags: ["draft"] };
      const state = { pages: new Map([["a", { ...old, body }]]), history: [...history, old] };
      return { state, response: null };
    },
  };
  const { said, start } = site();
  let expected = machine.initial;
  for (const body of ["one", "two", "three"]) {
    const server = await start(machine);
    await server.session().propose(body);
    expected = machine.apply(expected, body).state;
    expect(await server.read()).toEqual(expected);
    await server.takeSnapshot();
    await server.stop();
  }
  expect(said).toEqual([]);
});

it("a job that JSON parts gets one warning, also without a logger, and its snapshot", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const initial = { byId: {} as Record<string, object>, pending: [] as object[] };
  const queue = changing(
    initial,
    ({ byId, pending }, id) => {
      byId[id] = { id };
      pending.push(byId[id]);
    },
    json,
  );
  const server = await site().start(queue, "n1", { logger: undefined });
  await server.session().propose("a");
  await until(() => warn.mock.calls.length > 0);
  await server.propose("b");
  await server.takeSnapshot();
  const paths = expect.stringContaining("state.byId.a and state.pending[0] are one object");
  expect(warn.mock.calls).toEqual([[paths, "QuorateWarning"]]);
  expect(server.status().alarms).toBeUndefined();
});

it("without the check, restore is not called, and the snapshot is taken", async () => {
  const restore = vi.fn(JSON.parse);
  const { folder, start } = site();
  const options = { cluster: "c", machine: locks({ ...json, restore }), checkSnapshots: false };
  const server = await start(options.machine, "n1", options);
  await server.session().propose("a");
  await backupServer(join(folder, "backup"), server, options);
  await server.takeSnapshot();
  expect([restore.mock.calls, server.status().alarms]).toEqual([[], undefined]);
});

it("a backup leaves the objects in use alone, though restore loads into them", async () => {
  const { folder, start } = site();
  const state = { jobs: [] as object[] };
  const restore = (text: string) => Object.assign(state, JSON.parse(text));
  const machine = changing(state, (it, id) => it.jobs.push({ id }), { ...json, restore });
  const server = await start(machine);
  await server.session().propose("a");
  const [job] = server.stale().jobs;
  await backupServer(join(folder, "backup"), server, { cluster: "c", machine });
  expect(server.stale().jobs[0]).toBe(job);
});

it.each([true, false])(
  "the backup of a directory tries restore once (check: %s)",
  async (checkSnapshots) => {
    const { folder, start } = site();
    const server = await start(locks(rich));
    await server.session().propose("a");
    await server.crash();
    const restore = vi.fn(rich.restore);
    const options = { dataDir: join(folder, "n1"), machine: locks({ ...rich, restore }) };
    await backupDirectory(join(folder, "backup"), { ...options, checkSnapshots });
    expect(restore).toHaveBeenCalledOnce();
  },
);

describe("a server that reruns failed commands, which its code has mended", () => {
  async function afterTheFix(failures: number, codec: object, checkSnapshots = true) {
    const { start } = site();
    const machine = (onBad: (it: Set<string>) => unknown, more: object) =>
      changing(
        { names: new Set<string>() },
        ({ names }, it) => (it === "bad" ? onBad(names) : names.add(it)),
        more,
      );
    const old = await start(machine(() => expect.fail(), rich));
    await old.session().propose("good");
    for (let n = 0; n < failures; n++) await expect(old.propose("bad")).rejects.toThrow();
    await old.crash();
    const mended = machine((it) => codec === json && it.add("bad"), codec);
    const server = await start(mended, "n1", { checkSnapshots });
    await server.ready();
    expect([...(await server.read()).names]).toEqual(["good"]);
  }

  it.each([true, false])("with checkSnapshots %s, tries no restore", async (checkSnapshots) => {
    const restore = vi.fn(rich.restore);
    await afterTheFix(8, { ...rich, restore }, checkSnapshots);
    expect(restore.mock.calls.filter(([text]) => text.includes("good"))).toEqual([]);
  });

  it("undoes them without a snapshot that would lose data", () => afterTheFix(2, json));
});

it("minus zero survives a default snapshot", async () => {
  const { start } = site();
  const ledger = () => changing([] as number[], (it, cents) => it.push(-cents));
  const server = await start(ledger());
  await server.session().propose("0");
  await server.takeSnapshot();
  await server.stop();
  expect((await start(ledger())).stale()).toEqual([-0]);
});

it("devalue raises no alarm between a restored replica and the others", async () => {
  const { start, said } = site(await freeMembers());
  const [n1, n2, old] = await Promise.all(["n1", "n2", "n3"].map((id) => start(locks(rich), id)));
  for (const name of ["b", "a", "__proto__", "\ud800"]) await old!.session().propose(name);
  await old!.read();
  await old!.takeSnapshot();
  await old!.stop();
  const n3 = await start(locks(rich), "n3");
  const compare = async () => {
    await n3.session().propose("b");
    return Number(/^quorate_digests_total (\d+)/m.exec(n3.metrics())?.[1]);
  };
  await until(async () => (await compare()) >= 3);
  expect([n1, n2, n3].flatMap((it) => it!.status().alarms ?? [])).toEqual([]);
  expect(said.filter((it) => /differ|snapshot|compare/.test(it))).toEqual([]);
  // The comparison is running: it finds a real difference.
  n3.stale().locks.delete("a");
  await until(async () => (await compare()) && n3.status().alarms?.[0]?.includes("states-differ"));
});

it("a write that waits for the thread pool names it", async () => {
  const { folder, start } = site();
  const server = await start(locks(rich), "n1", { timing: { electionTimeout: 300 } });
  await server.session().propose("a");
  const pipe = join(folder, "pipe");
  execFileSync("mkfifo", [pipe]);
  const length = Number(process.env["UV_THREADPOOL_SIZE"] ?? 4);
  const waiting = Array.from({ length }, () => open(pipe));
  const failure = await server.propose("b").catch(String);
  const writer = openSync(pipe, "r+");
  for (const file of await Promise.all(waiting)) await file.close();
  closeSync(writer);
  expect(failure).toContain("thread pool");
});

it("a server that returns with an old build says so, and so does the call", async () => {
  const members = await freeMembers();
  const { folder, start } = site(members);
  const build = (version: number, id: string) => start(locks({ ...rich, version }), id);
  const [n1, n2, n3] = [await build(2, "n1"), await build(2, "n2"), await build(2, "n3")];
  await until(() => [n1, n3].every((it) => it.status().machineVersion === 2));
  for (const server of [n1, n3]) await server.takeSnapshot();
  await n2.stop();
  rmSync(join(folder, "n2"), { recursive: true });
  const wrong = await build(1, "n2");
  const replace = () => n1.replaceMember("n2", "n2", members.n2, { waitMs: 300 }).catch(String);
  await until(async () => /version 2 .*status of n2, then ask again$/.test(`${await replace()}`));
  expect(wrong.status().alarms).toContainEqual(expect.stringMatching(/version 2.*wrong-machine/));
  await wrong.stop();
  const right = await build(2, "n2");
  await n1.replaceMember("n2", "n2", members.n2);
  expect(right.status().alarms).toBeUndefined();
});
