/**
 * Backups of embedded servers, and what `quorate backup --data-dir` does with their directories.
 */

import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import {
  backupDirectory,
  backupServer,
  restoreDirectory,
  startServer,
} from "../../../shell/index.ts";
import {
  openSession,
  type StateMachine,
  sessionCommand,
  withSessions,
} from "../../../state-machine/index.ts";
import { quorate } from "../../cli/run.ts";
import { newFolder } from "../../tools/folders.ts";
import { owned, sum } from "../api/servers.ts";
import { FAST } from "../storage/directories.ts";

/** A server alone that has taken `commands`. */
async function shop<S, R>(machine: StateMachine<S, R>, ...commands: string[]) {
  const folder = newFolder(FAST);
  const placeOf = (cluster: string) => {
    const members = { n1: "127.0.0.1:0" };
    return {
      id: "n1",
      cluster,
      members,
      dataDir: join(folder, cluster),
      machine,
      timing: { electionTimeout: 50 },
      snapshots: { trailing: 0 },
    };
  };
  const start = async (cluster: string) => {
    const server = owned(await startServer(placeOf(cluster)));
    await server.ready();
    return server;
  };
  const server = await start("old");
  for (const command of commands)
    await server.propose(command).catch((it) => expect(it._tag).toBe("MachineFailed"));
  const file = join(folder, "backup");
  const restored = async () => {
    await restoreDirectory(file, placeOf("new"));
    return (await start("new")).read();
  };
  return { server, file, options: placeOf("old"), placeOf, restored };
}

it("a backup of a running server has what was answered before", async () => {
  const { server, file, options, restored } = await shop(sum, "5", "7");
  const { appliedIndex } = server.status();
  const { lastIndex } = await backupServer(file, server, options);
  // The leader appends outcome records at any time, so the backup may end between two of them.
  expect(lastIndex).toBeGreaterThanOrEqual(appliedIndex);
  expect(lastIndex).toBeLessThanOrEqual(server.status().appliedIndex);
  await server.propose("100");
  expect(await restored()).toBe(12);
});

it("a backup that cannot begin its file costs the next command nothing", async () => {
  let snapshots = 0;
  const counter: StateMachine<{ count: number }, number> = {
    initial: { count: 0 },
    apply: (state) => ({ state, response: ++state.count }),
    snapshot(state) {
      snapshots++;
      return `${state.count}`;
    },
    restore: (text) => ({ count: Number(text) }),
  };
  const { server, file, options } = await shop(counter, "a");
  const attempts = 50;
  for (let count = 0; count < attempts; count++) {
    await expect(backupServer(join(file, "no folder"), server, options)).rejects.toThrow();
  }
  snapshots = 0;
  await server.propose("b");
  // Seals and trials call `snapshot`, too.
  expect(snapshots).toBeLessThan(attempts / 2);
});

it("a backup of a stopped server has its snapshot and the log after it", async () => {
  const { server, file, options, restored } = await shop(sum, "5");
  await server.takeSnapshot();
  await server.propose("tea").catch(() => {});
  await server.propose("7");
  await expect(backupDirectory(file, options)).rejects.toThrow("another process has it open");
  await server.crash();
  expect(await backupDirectory(file, options)).toMatchObject({ failedCommands: 1 });
  expect(await restored()).toBe(12);
});

it("a directory that has lost writes is backed up only by force", async () => {
  const { server, file, options } = await shop(sum, "5");
  const dataDir = newFolder(FAST);
  cpSync(options.dataDir, dataDir, { recursive: true });
  await server.propose("7");
  await server.stop();
  cpSync(join(options.dataDir, "mark"), join(dataDir, "mark"));
  await expect(backupDirectory(file, { ...options, dataDir })).rejects.toThrow("were made durable");
  expect(await backupDirectory(file, { ...options, dataDir, force: true })).toMatchObject({
    bytes: 122,
  });
});

it("of two backups to one file at once, one fails", async () => {
  const { server, file, options, restored } = await shop(sum, "5");
  const both = await Promise.allSettled([0, 1].map(() => backupServer(file, server, options)));
  const failures = both.flatMap((it) => (it.status === "rejected" ? [it.reason.message] : []));
  expect(failures).toEqual([expect.stringContaining("the file exists")]);
  expect(await restored()).toBe(5);
});

it("quorate restore refuses the backup of a program", async () => {
  const { server, file, options, placeOf } = await shop(sum, "5");
  await backupServer(file, server, options);
  const { dataDir } = placeOf("new");
  const members = "n1=127.0.0.1:9101@http://127.0.0.1:8101";
  const flags = ["--id", "n1", "--cluster", "new", "--data-dir", dataDir, "--members", members];
  const { code, stderr } = await quorate(["restore", file, ...flags]);
  expect([code, existsSync(dataDir)]).toEqual([2, false]);
  expect(stderr).toContain("restoreDirectory");
});

describe("another machine", () => {
  const refuse = (): never => {
    throw new Error("not mine");
  };
  const other = { ...sum, apply: refuse, restore: refuse };

  it.each([false, true])("gets no backup of a directory (snapshot: %s)", async (hasSnapshot) => {
    const { server, file, options } = await shop(sum, "5");
    if (hasSnapshot) await server.takeSnapshot();
    await server.stop();
    await expect(backupDirectory(file, { ...options, machine: other })).rejects.toThrow("not mine");
    expect(existsSync(file)).toBe(false);
  });

  const deaf: typeof sum = { ...sum, apply: (state) => ({ state, response: state }) };
  const picky: typeof sum = {
    ...sum,
    apply: (state, it) => (it === "5" ? sum.apply(state, it, 1) : refuse()),
  };
  const lossy: typeof sum = { ...sum, restore: () => 0 };

  it.each([
    ["leave the machine in its initial state", deaf, false],
    ["makes another snapshot of the stored one", lossy, true],
  ])("needs force: %s", async (why, machine, hasSnapshot) => {
    const { server, file, options } = await shop(sum, "5", "6", "7");
    // The next write stores the compaction.
    if (hasSnapshot) await server.takeSnapshot().then(() => server.propose("8"));
    await server.stop();
    await expect(backupDirectory(file, { ...options, machine })).rejects.toThrow(why);
    await backupDirectory(file, { ...options, machine, force: true });
    expect(existsSync(file)).toBe(true);
  });

  it("gets none, even by force, if it throws at a success", async () => {
    const { server, file, options } = await shop(sum, "5", "6");
    await server.stop();
    const forced = backupDirectory(file, { ...options, machine: picky, force: true });
    await expect(forced).rejects.toThrow("the log has that command as a success");
  });

  it("gets one without the commands at which it throws, if it asks for that", async () => {
    const { server, file, options, restored } = await shop(sum, "5", "6", "7");
    await server.stop();
    const apply: typeof sum.apply = (total, it, index) =>
      it === "6" ? expect.fail() : sum.apply(total, it, index);
    const made = await backupDirectory(file, {
      ...options,
      machine: { ...sum, apply },
      skipThrowing: true,
    });
    expect([made.failedCommands, await restored()]).toEqual([1, 12]);
  });

  it("is not suspected where the log itself has only failures", async () => {
    const { server, file, options } = await shop(sum);
    for (const command of ["x", "y"]) await server.propose(command).catch(() => {});
    await server.stop();
    expect(await backupDirectory(file, options)).toMatchObject({ failedCommands: 2 });
  });

  it("after a round trip writes no backup that it cannot read, and restores none", async () => {
    const { server, file, options, placeOf } = await shop(sum, "5");
    const tested = { ...options, machine: other, checkSnapshots: "round-trip" } as const;
    await expect(backupServer(file, server, tested)).rejects.toThrow("not mine");
    await backupServer(file, server, options);
    const place = { ...placeOf("new"), machine: other };
    await expect(restoreDirectory(file, place)).rejects.toThrow("not mine");
    expect(existsSync(place.dataDir)).toBe(false);
  });
});

describe("quorate backup --data-dir refuses the directory of a program", () => {
  const list: StateMachine<string[], null> = {
    initial: [],
    apply: (all, it) => ({ state: [...all, it], response: null }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
  const put = sessionCommand(1, 1, '{"op":"put","key":"a","value":{"n":1}}');

  it.each([
    ["with commands of its own", list, ["tea"], false],
    ["with only a snapshot", list, ["tea"], true],
    ["with commands that begin as the service's do", list, ["bare feet", "address book"], false],
    [
      "with sessions, and puts of its own",
      withSessions(list, { maxSessions: 9 }),
      [openSession, put],
      false,
    ],
  ])("%s", async (_, machine, commands, hasSnapshot) => {
    const { server, file, options } = await shop<unknown, unknown>(machine as never, ...commands);
    if (hasSnapshot) await server.takeSnapshot();
    await server.stop();
    const { code, stderr } = await quorate(["backup", file, "--data-dir", options.dataDir]);
    expect([code, stderr, existsSync(file)]).toEqual([
      2,
      expect.stringContaining("backupDirectory"),
      false,
    ]);
  });
});

describe("a machine that keeps its data in a closure", () => {
  const till = (): StateMachine<number[], number> => {
    let paid: number[] = [];
    return {
      initial: paid,
      apply: (_, amount) => ({ state: paid, response: paid.push(Number(amount)) }),
      snapshot: () => JSON.stringify(paid),
      restore: (text) => {
        paid = JSON.parse(text);
        return paid;
      },
    };
  };

  it.each([true, false])("is backed up and restored whole (snapshot: %s)", async (hasSnapshot) => {
    const { server, file, options, restored } = await shop(till(), "5");
    if (hasSnapshot) await server.takeSnapshot();
    await server.propose("7");
    await server.crash();
    await backupDirectory(file, { ...options, machine: till() });
    expect(await restored()).toEqual([5, 7]);
    expect(options.machine.snapshot([])).toBe("[5,7]");
  });

  it("counts a typed command once in a backup by the object that the server ran", async () => {
    const machine = { ...till(), command: z.string(), initial: null as never };
    const { server, file, options, restored } = await shop(machine, "5", "7");
    await server.crash();
    await backupDirectory(file, { ...options, force: true });
    expect(await restored()).toEqual([5, 7]);
  });
});
