/** Data directories that are damaged, lost, old, or another server's. */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { WAYS_OUT } from "../../../shell/base/codes.ts";
import { listSegments, segmentPath } from "../../../shell/storage/segment-format.ts";
import { recordStarts } from "../../../simulator/servers/volume.ts";
import type { Cluster, Refusal } from "../cluster.ts";
import type { Fault, Injected, Prng } from "../fault.ts";
import type { Server } from "../server.ts";
import { Violation } from "../violation.ts";

/** Copies a directory, as a careful operator does it: a power failure must not undo it. */
function copy(from: string, to: string): void {
  cpSync(from, to, { recursive: true });
  sync(to);
}

function move(from: string, to: string): void {
  copy(from, to);
  rmSync(from, { recursive: true });
}

function sync(directory: string): void {
  execFileSync("sync", ["--file-system", directory]);
}

/** Damages one file of a directory; gives what was done. */
function damage(directory: string, random: Prng): string {
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(directory, name)).isFile())
    .sort();
  const name = random.oneOf(files);
  const path = join(directory, name);
  const bytes = readFileSync(path);
  const at = random.below(bytes.length);
  switch (random.below(4)) {
    case 0:
      rmSync(path);
      return `${name} deleted`;
    case 1:
      truncateSync(path, at);
      return `${name} cut off at ${at} of ${bytes.length} bytes`;
    case 2:
      writeFileSync(path, bytes.fill(0, at, Math.min(at + 4096, bytes.length)));
      return `${name} zeroed from ${at} on`;
    default:
      bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
      writeFileSync(path, bytes);
      return `${name} with a bit turned in byte ${at}`;
  }
}

/** Cuts the log at the start of one of its last records, or inside it; gives what was done. */
function cutLog(directory: string, random: Prng): string {
  const path = listSegments(directory)
    .map((number) => segmentPath(directory, number))
    .findLast((it) => readFileSync(it).subarray(0, 8).some(Boolean)) as string;
  const at = random.oneOf(recordStarts(readFileSync(path)).slice(-8)) + random.oneOf([0, 20]);
  truncateSync(path, at);
  return `${basename(path)} is cut off at byte ${at}`;
}

/** Kills two servers, and gives each the directory of the other. They are on different disks. */
async function swap(one: Server, other: Server): Promise<void> {
  await Promise.all([one.kill(), other.kill()]);
  const parked = join(one.disk.directory, "parked");
  move(one.disk.data, parked);
  move(other.disk.data, one.disk.data);
  move(parked, other.disk.data);
}

/** Starts a server on data that it must not take, and waits until it says so. */
async function isRefused(cluster: Cluster, server: Server, data: string): Promise<Refusal> {
  const outcome = await cluster.startOutcome(server, false);
  if (outcome.kind === "refused") return outcome;
  throw new Violation(`${server.id} takes part with ${data}`);
}

/** Starts a server on `old`, which it must refuse. Healing gives it its latest data again. */
async function rollBack(cluster: Cluster, server: Server, old: string): Promise<Injected> {
  const { data, directory } = server.disk;
  const latest = join(directory, "latest");
  await server.process?.end("SIGTERM");
  copy(data, latest);
  const put = (from: string): void => {
    rmSync(data, { recursive: true });
    move(from, data);
  };
  put(old);
  const { why } = await isRefused(cluster, server, "an old copy of its data");
  const heal = async (): Promise<void> => {
    await server.kill();
    put(latest);
    await cluster.start(server);
  };
  return { what: `${server.id}: ${why}`, heal };
}

/** Stops a server, and starts it again so that the others learn what data it has now. */
async function meetsAgain(cluster: Cluster, server: Server): Promise<void> {
  await server.process?.end("SIGTERM");
  await cluster.start(server);
  await cluster.isWell();
}

export const directoryFaults: readonly Fault[] = [
  {
    name: "a data directory is damaged",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.process?.end(random.oneOf(["SIGKILL", "SIGTERM"]));
      const done = damage(server.disk.data, random);
      // SQLite has no checksums, so such damage may show only later.
      const isMachine = done.startsWith("machine/");
      cluster.damagedDirectories.add(server.id);
      if (isMachine) cluster.damagedMachines.add(server.id);
      sync(server.disk.data);
      const outcome = await cluster.startOutcome(server, true);
      // What it says of this damage is no false alarm.
      if (outcome.kind === "refused") server.hasOwnData = false;
      const heal = async (): Promise<void> => {
        if (outcome.kind === "well" && !isMachine) return;
        // Alarms that name it are excused from now on, so such a name must not return.
        if (isMachine) return void (await cluster.replace(server));
        await server.kill();
        rmSync(server.disk.data, { recursive: true });
        await cluster.bringBack(server);
      };
      const end = outcome.kind === "well" ? "changes nothing" : `refused: ${outcome.why}`;
      return { what: `${server.id}: ${done}: ${end}`, heal };
    },
  },
  {
    name: "a log is cut short",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.process?.end("SIGTERM");
      const done = cutLog(server.disk.data, random);
      sync(server.disk.data);
      const { why, code } = await isRefused(cluster, server, `a log whose ${done}`);
      // The operator will replace it, so that must be a way out of its code.
      if (code === undefined || !WAYS_OUT[code].some((it) => it === "replace"))
        throw new Violation(`${server.id} names no way out: ${why}`);
      server.hasOwnData = false;
      const heal = async (): Promise<void> => {
        await server.kill();
        rmSync(server.disk.data, { recursive: true });
        await cluster.bringBack(server);
      };
      return { what: `${server.id}: ${done}: ${why}`, heal };
    },
  },
  {
    name: "two servers get each other's data directories",
    staysAvailable: false,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const other = random.oneOf(cluster.servers.filter((it) => it !== server));
      await swap(server, other);
      const refusals = [
        await isRefused(cluster, server, `the data of ${other.id}`),
        await isRefused(cluster, other, `the data of ${server.id}`),
      ];
      const heal = async (): Promise<void> => {
        await swap(server, other);
        await cluster.startAll();
      };
      return { what: refusals.map(({ why }) => why).join("; "), heal };
    },
  },
  {
    name: "a data directory is lost",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      await server.kill();
      rmSync(server.disk.data, { recursive: true });
      const { why } = await isRefused(cluster, server, "an empty directory under its old name");
      const keepsName = random.below(3) > 0;
      return {
        what: `${server.id}, ${keepsName ? "which returns" : "for good"}: ${why}`,
        heal: async () => void (await cluster[keepsName ? "bringBack" : "replace"](server)),
      };
    },
  },
  {
    name: "a data directory is an old copy",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const old = join(server.disk.directory, "old");
      await server.process?.end("SIGTERM");
      copy(server.disk.data, old);
      await meetsAgain(cluster, server);
      await meetsAgain(cluster, server);
      return await rollBack(cluster, server, old);
    },
  },
  {
    name: "a data directory is a disk snapshot from the present run",
    staysAvailable: true,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const old = join(server.disk.directory, "old");
      server.pause();
      copy(server.disk.data, old);
      server.resume();
      await cluster.isWell();
      // Its peers hear of its writes within a heartbeat interval, and this takes many.
      await cluster.works(200);
      return await rollBack(cluster, server, old);
    },
  },
  {
    name: "a server gets the data directory of another",
    staysAvailable: false,
    inject: async (cluster, random) => {
      const server = await random.server(cluster);
      const other = random.oneOf(cluster.servers.filter((it) => it !== server));
      await Promise.all([server.kill(), other.kill()]);
      const own = join(server.disk.directory, "own");
      copy(server.disk.data, own);
      rmSync(server.disk.data, { recursive: true });
      copy(other.disk.data, server.disk.data);
      await cluster.start(other);
      const { why } = await isRefused(cluster, server, `the data of ${other.id}`);
      const heal = async (): Promise<void> => {
        await server.kill();
        rmSync(server.disk.data, { recursive: true });
        move(own, server.disk.data);
        await cluster.start(server);
      };
      return { what: `${server.id}: ${why}`, heal };
    },
  },
];
