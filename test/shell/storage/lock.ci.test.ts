/** The three places that have one owner keep it, whatever that owner's program does with files. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { inspectStorage, migrateStorage, readStored } from "../../../shell/index.ts";
import { exportRelease } from "../../compatibility/clone.ts";
import { LATEST_RELEASE } from "../../compatibility/releases.ts";
import { newFolder, suiteFolder } from "../../tools/folders.ts";

const ROOT = join(import.meta.dirname, "../../..");
const HOLDER = join(import.meta.dirname, "lock-holder.ts");
const KINDS = ["a data directory", "a database", "a fileStore"];
const IN_USE = /another process has it open|another server may use it/;

async function holder(kind: string, folder: string, { root = ROOT, env = process.env } = {}) {
  const words = [HOLDER, root, kind, folder];
  const child = spawn(process.execPath, words, { env, stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(child, "exit");
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
  };
  onTestFinished(kill);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const next = async (): Promise<string> => (await lines.next()).value ?? expect.fail("it ended");
  const ask = (line: string): Promise<string> => {
    child.stdin.write(`${line}\n`);
    return next();
  };
  return { said: await next(), ask, kill };
}

const newPlace = (): string => join(newFolder(), "place");

describe.each(KINDS)("%s", (kind) => {
  it("stays locked after a copy and without lock files, until its process ends", async () => {
    const folder = newPlace();
    const first = await holder(kind, folder, { env: { ...process.env, PATH: "" } });
    expect(first.said).toBe("held");
    await first.ask("copy");
    expect((await holder(kind, folder)).said).toMatch(IN_USE);
    for (const name of readdirSync(folder)) if (name.endsWith("lock")) rmSync(join(folder, name));
    expect((await holder(kind, folder)).said).toMatch(IN_USE);
    // A child that outlives the program does not keep the lock.
    const orphan = Number(await first.ask("spawn"));
    onTestFinished(() => void process.kill(orphan));
    await first.kill();
    expect((await holder(kind, folder)).said).toBe("held");
  });
});

describe("beside the last release", () => {
  const earlier = suiteFolder();
  beforeAll(() => exportRelease(LATEST_RELEASE, earlier));

  it.each(KINDS)("%s has one owner, whichever comes first", async (kind) => {
    for (const roots of [
      [ROOT, earlier],
      [earlier, ROOT],
    ] as const) {
      const folder = newPlace();
      expect((await holder(kind, folder, { root: roots[0] })).said).toBe("held");
      expect((await holder(kind, folder, { root: roots[1] })).said).toMatch(IN_USE);
    }
  });
});

it("a database stays locked when a snapshot has taken its place", async () => {
  const folder = newPlace();
  const first = await holder("a database", folder);
  for (const line of ["replace", "copy"]) await first.ask(line);
  expect((await holder("a database", folder)).said).toMatch(IN_USE);
});

it("no tool opens a data directory whose server has copied it, but they open the copy", async () => {
  const folder = newPlace();
  await (await holder("a data directory", folder)).ask("copy");
  expect(() => migrateStorage(folder)).toThrow(IN_USE);
  await expect(inspectStorage(folder)).rejects.toThrow(IN_USE);
  await expect(readStored(folder)).rejects.toThrow(IN_USE);
  expect(await inspectStorage(`${folder}.copy`)).toMatchObject({ faults: [] });
});
