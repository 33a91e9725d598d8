/** The places where a cluster can run. Each keeps the data of its servers between their starts. */
import { join } from "node:path";
import { freePort } from "../../tools/free-port.ts";
import type { Loose } from "../corpus/program.ts";
import { type Build, machineOf, THIS_TREE } from "./build.ts";

/** Longer than the default, because heartbeats are most of what a life costs. */
const timing = { electionTimeout: 1000, heartbeatInterval: 400 };
const logger = { info() {}, warn() {}, error() {} };

export type Running = ReturnType<typeof machineOf> & {
  /** A full or a portable server. */
  readonly server: Loose;
  readonly end: (how: "stop" | "kill") => Promise<void>;
};

export interface Site {
  readonly name: string;
  readonly isPortable: boolean;
  readonly founders: readonly string[];
  /** A server that is no founder waits until it is added. */
  start(id: string, build: Build): Promise<Running>;
  addressOf(id: string): string;
}

export type SiteMaker = (founders: readonly string[], folder: string) => Site;

function optionsOf({ program: { digest, maxSessions }, options }: Build) {
  const own = digest && { digest: (state: Loose) => digest(maxSessions ? state.machine : state) };
  return { ...own, ...options };
}

/** Full servers of this tree, with their logs and their network in memory. */
export const inMemory: SiteMaker = (founders, folder) => {
  // `LocalCluster` reads its options anew at each start.
  const options: Loose = { ids: founders, timing, logger };
  const cluster = new THIS_TREE.shell.LocalCluster(options);
  return {
    name: "memory",
    isPortable: false,
    founders,
    addressOf: (id) => id,
    async start(id, build) {
      const made = machineOf(build, join(folder, `${id}.sqlite`), false);
      Object.assign(
        options,
        { stateMachine: made.machine, digest: undefined, rewriteHistory: undefined },
        optionsOf(build),
      );
      const server = await cluster.start(id, { join: !founders.includes(id) });
      async function end(how: string) {
        if (how === "stop") await server.stop();
        await cluster.crash(id);
      }
      return { ...made, server, end };
    },
  };
};

/** Lives run one after the other, so they can all use one range of ports. */
const FIRST_PORT = await freePort();
const addressOf = (id: string) => `127.0.0.1:${FIRST_PORT + "abcd".indexOf(id)}`;

/** Full servers of any release, in directories and on loopback ports. */
export function onDisk(founders: readonly string[], folder: string, name = "disk") {
  const started = new Set<string>();
  function prepare(id: string, build: Build) {
    const ids = founders.includes(id) ? founders : [id];
    const members = Object.fromEntries(ids.map((it) => [it, addressOf(it)]));
    const made = machineOf(build, join(folder, `${name}-${id}.sqlite`), false);
    const dataDir = join(folder, name, id);
    return { made, options: { id, cluster: name, members, dataDir, machine: made.machine } };
  }
  return {
    name,
    isPortable: false,
    founders,
    addressOf,
    async restore(id: string, build: Build, backup: string) {
      await build.release.shell.restoreDirectory(backup, prepare(id, build).options);
      started.add(id);
    },
    async start(id: string, build: Build): Promise<Running> {
      const { made, options } = prepare(id, build);
      const first = !started.has(id) && (founders.includes(id) ? { create: true } : { join: true });
      started.add(id);
      const all: Loose = { ...options, timing, logger, ...first, ...optionsOf(build) };
      const server = await build.release.shell.startServer(all);
      return { ...made, server, end: (how) => (how === "stop" ? server.stop() : server.crash()) };
    },
  };
}

/** The portable server takes no snapshot on demand, so each gets a rhythm of its own. */
const SNAPSHOTS: Record<string, object> = { a: { every: 11 }, b: { every: 19 } };

/** Portable servers of any release, with their stores and their network in memory. */
export const portable: SiteMaker = (founders) => {
  const stores = new Map<string, readonly string[]>();
  const servers = new Map<string, Loose>();
  async function start(id: string, build: Build): Promise<Running> {
    let isKilled = false;
    const load = () => stores.get(id) ?? [];
    const replace = (texts: readonly string[]) => isKilled || stores.set(id, texts);
    const made = machineOf(build, "", true);
    const options: Loose = {
      ...{ id, cluster: "portable", machine: made.machine, timing, snapshots: SNAPSHOTS[id] },
      ...(!stores.has(id) && { create: founders.includes(id) ? founders : [] }),
      store: { load, replace, append: (texts: string[]) => replace([...load(), ...texts]) },
      send(to: string, text: string) {
        if (!isKilled) setImmediate(() => servers.get(to)?.receive(text));
      },
      onAlarm() {},
    };
    const { startServer } = build.release.portable;
    const server = await startServer({ ...options, ...optionsOf(build) }).catch((error) => {
      // The portable server of 0.10.0 has no `digest`.
      if (!error.message.startsWith("digest: there is no such option")) throw error;
      return startServer(options);
    });
    servers.set(id, server);
    async function end(how: string) {
      isKilled = how === "kill";
      await server.stop();
      servers.delete(id);
    }
    return { ...made, server, end };
  }
  return { name: "portable", isPortable: true, founders, start, addressOf: (id) => id };
};
