/** The reference host in the simulator, and its disk on real files. */
import fs from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { diskIn } from "../../examples/reference-host/disk.ts";
import type { Host } from "../../examples/reference-host/host.ts";
import {
  type HostRule,
  type SimulatedHostEnvironment,
  simulateHost,
} from "../../simulator/index.ts";
import { IN_PACKAGE, newFolder } from "../tools/folders.ts";
import { copyReferenceHost, REFERENCE_HOST } from "../tools/reference-host.ts";
import { specifiersOf } from "../tools/tidy.ts";

it("the reference host has under 300 lines, and imports only quorate-kernel and Node", () => {
  const files = fs.readdirSync(REFERENCE_HOST).map((name) => join(REFERENCE_HOST, name));
  const text = files.map((file) => fs.readFileSync(file, "utf8")).join("");
  expect(text.trimEnd().split("\n").length).toBeLessThan(300);
  const others = specifiersOf(text).filter((it) => !/^(?:node:|\.\/)/.test(it));
  expect(new Set(others)).toEqual(new Set(["quorate-kernel", "quorate-kernel/host"]));
});

describe("in simulateHost, the reference host", () => {
  async function startOf(
    find = "",
    replace = "",
  ): Promise<(env: SimulatedHostEnvironment) => Host> {
    const file = join(copyReferenceHost(newFolder(IN_PACKAGE)), "host.ts");
    const source = fs.readFileSync(file, "utf8");
    expect(source).toContain(find);
    fs.writeFileSync(file, source.replace(find, replace));
    const edited = await import(pathToFileURL(file).href);
    return (env) => new edited.Host({ ...env, disk: env.cachedDisk }, 4);
  }

  it("passes, with every kind of outcome", async () => {
    const { counts } = simulateHost(await startOf(), { seed: 1, runs: 15 });
    const outcomes = ["responses", "refusals", "unknown outcomes", "reads"];
    const wanted = [...outcomes, "crash", "snapshots sent", "restarts from the page cache"];
    expect(Object.keys(counts)).toEqual(expect.arrayContaining(wanted));
  });

  it.each<[HostRule, string, string]>([
    ["Sync Before Recover", "disk.sync(FILE);", ""],
    ["Responses Match Commands", "response = this.#commands.length", "response = index - 2"],
    ["Refused Means Never Committed", 'isRefused ? "refused" : "unknown"', '"refused"'],
    ["Reads Are Linearizable", 'it.kind === "readable"', "true"],
  ])("breaks %s without %s", async (rule, find, replace) => {
    const start = await startOf(find, replace);
    expect(() => simulateHost(start, { seed: 1, shrink: false })).toThrow(`${rule}: `);
  });
});

describe("the disk of the reference host", () => {
  function store(folder: string, how: "write" | "append", line: string): Promise<void> {
    return new Promise((done) => diskIn(folder)[how]("log", line, done));
  }

  async function twoLines(): Promise<{ folder: string; file: string; bytes: Buffer }> {
    const folder = newFolder();
    const file = join(folder, "log");
    await store(folder, "write", "één\n");
    await store(folder, "append", "twéé\n");
    return { folder, file, bytes: fs.readFileSync(file) };
  }

  it("drops an append that is torn at any byte, and goes on", async () => {
    const { folder, file, bytes } = await twoLines();
    for (let end = bytes.indexOf("\n") + 1; end < bytes.length; end++) {
      fs.writeFileSync(file, bytes.subarray(0, end));
      expect(diskIn(folder).read("log")).toBe("één\n");
    }
    await store(folder, "append", "drie\n");
    expect(diskIn(folder).read("log")).toBe("één\ndrie\n");
  });

  it("refuses a changed byte, also in the last line, and an empty file", async () => {
    const { folder, file, bytes } = await twoLines();
    const changed = [...bytes.subarray(0, -1)].map((byte, at) => bytes.with(at, byte ^ 1));
    for (const contents of [...changed, ""]) {
      fs.writeFileSync(file, contents);
      expect(() => diskIn(folder).read("log")).toThrow("is damaged");
    }
  });

  // No kill shows a missing fsync: the page cache outlives the process.
  it("syncs contents before names, and both before it reports a write", async () => {
    const folder = join(newFolder(), "data");
    const synced: string[] = [];
    const note = (path: unknown): void => {
      const files = fs
        .readdirSync(folder)
        .map((it) => `${it} ${fs.statSync(join(folder, it)).size}`);
      synced.push(`${basename(String(path))}: ${files}`);
    };
    const { open } = fs.promises;
    onTestFinished(() => void vi.restoreAllMocks());
    const opened = vi.spyOn(fs, "openSync");
    vi.spyOn(fs, "fsyncSync").mockImplementation(() => note(opened.mock.lastCall?.[0]));
    vi.spyOn(fs.promises, "open").mockImplementation(async (path, flags) =>
      Object.assign(await open(path, flags), { sync: async () => note(path) }),
    );
    const disk = diskIn(folder);
    expect(synced.splice(0)).toEqual([`${basename(join(folder, ".."))}: `, "data: "]);
    const syncsOf = (how: "write" | "append"): Promise<string[]> =>
      new Promise((resolve) => disk[how]("log", "a\n", () => resolve(synced.splice(0))));
    expect(await syncsOf("write")).toEqual(["log.new: log.new 10", "data: log 10"]);
    expect(await syncsOf("append")).toEqual(["log: log 20"]);
    disk.sync("log");
    expect(synced).toEqual(["log: log 20"]);
  });
});
