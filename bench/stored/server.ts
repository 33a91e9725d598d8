/** One server of `bench/stored.ts`, in a process of its own. Its parent calls `CALLS` by name. */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type * as Shell from "../../shell/index.ts";

export interface Place {
  readonly id: string;
  readonly cluster: string;
  readonly folder: string;
  readonly members: Readonly<Record<string, string>>;
  readonly join: boolean;
  /** A backup from which the directory is made first. */
  readonly restore?: string;
  /** A built checkout to run in the place of this one. */
  readonly checkout?: string | undefined;
}

const ROW_BYTES = 16_000;
const IN_FLIGHT = 16;

const { folder, restore, checkout, ...place } = JSON.parse(process.argv[2] ?? "") as Place;
// The build, because the type stripper would add to the memory.
const built = join(checkout ?? join(import.meta.dirname, "../.."), "dist/shell/index.js");
const shell = (await import(pathToFileURL(built).href)) as typeof Shell;
const own = shell.sqliteMachine({
  file: join(folder, "machine", "rows.sqlite"),
  schema: "CREATE TABLE rows (id INTEGER PRIMARY KEY, data TEXT)",
  apply: (db, data, index) => void db.prepare("INSERT INTO rows VALUES (?, ?)").run(index, data),
});
let isInstalling = false;
/** How many passes of digests have begun. */
let passes = 0;
const { rangeDigests } = own;
const machine: typeof own = {
  ...own,
  rangeDigests: rangeDigests && {
    scheme: rangeDigests.scheme,
    of(from) {
      if (from === "") passes++;
      return rangeDigests.of(from);
    },
  },
  install: (bytes) => {
    isInstalling = true;
    return own.install(bytes).finally(() => {
      isInstalling = false;
    });
  },
};
const options = { ...place, dataDir: join(folder, "log"), machine };
if (restore !== undefined) await shell.restoreDirectory(restore, options);
const server = await shell.startServer({ ...options, create: !existsSync(options.dataDir) });
const delays = monitorEventLoopDelay({ resolution: 5 });
delays.enable();
let trickling: Promise<number> | null = null;

const CALLS = {
  status: () => ({ ...server.status(), isInstalling }),
  ready: () => server.ready(),
  setPeers: (members: Place["members"]) => server.setPeers(new Map(Object.entries(members))),
  changeMembers: (wanted: Shell.MembersWanted) => server.changeMembers(wanted),
  takeSnapshot: () => server.takeSnapshot(),
  backup: (file: string) => shell.backupServer(file, server, options),
  /** Writes so many bytes as fast as it can. */
  async load(bytes: number) {
    let left = Math.ceil(bytes / ROW_BYTES);
    const write = async (): Promise<void> => {
      while (left-- > 0) await server.propose(randomBytes(ROW_BYTES / 2).toString("hex"));
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, write));
  },
  /** Inserts small rows for so many milliseconds. */
  async insert(ms: number) {
    const began = performance.now();
    let count = 0;
    const write = async (): Promise<void> => {
      for (; performance.now() - began < ms; count++) await server.propose("small");
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, write));
    return { count, seconds: (performance.now() - began) / 1000 };
  },
  cpu() {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
  /** Ends when the next pass of digests begins. */
  async nextPass() {
    for (const count = passes; passes === count;) await sleep(20);
  },
  /** Writes a small row every 10 ms, until `rest`. */
  trickle() {
    const write = async (): Promise<number> => {
      let failed = 0;
      do {
        await server.propose("small").catch(() => failed++);
        await sleep(10);
      } while (trickling !== null);
      return failed;
    };
    trickling = write();
  },
  /** Gives how many of those writes have failed. */
  rest() {
    const ended = trickling;
    trickling = null;
    return ended;
  },
  /** The peak memory of this process, and its longest stall since the last call. */
  figures() {
    const stallMs = delays.max / 1e6;
    delays.reset();
    return { stallMs, peakBytes: process.resourceUsage().maxRSS * 1024 };
  },
  /** It reads the whole database, so it stalls. */
  async contents() {
    const sums = "count(*), total(id), total(length(data)), total(unicode(substr(data, -1)) * id)";
    return JSON.stringify((await server.read()).prepare(`SELECT ${sums} FROM rows`).get());
  },
};
export type Calls = typeof CALLS;

process.on("disconnect", () => process.exit());
process.on("message", ([call, name, argument]: [number, keyof Calls, never]) => {
  (async () => CALLS[name](argument))().then(
    (value) => process.send?.({ call, value }),
    (error: Error) => process.send?.({ call, error: error.message }),
  );
});
process.send?.({ call: 0 });
