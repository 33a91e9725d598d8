/** Journals of real drivers in a simulated cluster, for audits to read. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { StepCheck } from "../../../../model-checker/raft/audit/conform.ts";
import { journalFiles } from "../../../../model-checker/raft/audit/files.ts";
import { type Prescan, prescan } from "../../../../model-checker/raft/audit/prescan.ts";
import { ServerReplay, type Transition } from "../../../../model-checker/raft/audit/replay.ts";
import { loadConformanceOf } from "../../../../model-checker/raft/conformance/conformance.ts";
import type { Conformance } from "../../../../model-checker/raft/conformance/contract.ts";
import { previousRun } from "../../../../shell/journal/journal.ts";
import { JournalWriter } from "../../../../shell/journal/writer.ts";
import { Cluster, type ClusterOptions } from "../../../shell/driver/cluster.ts";
import { inFolder } from "../../../tools/folders.ts";

export const inDirectory = inFolder;

/** A cluster whose servers keep journals; `seal` ends those of the runs that still go on. */
export function journaledCluster(
  directory: string,
  options: ClusterOptions,
  { cluster = "test", maxFileBytes = 20_000 } = {},
): { readonly cluster: Cluster; readonly seal: () => void } {
  const writers = new Map<string, JournalWriter>();
  const journalOf = (server: string): JournalWriter => {
    const journal = { directory, cluster, server, maxFileBytes };
    const writer = new JournalWriter(journal, previousRun(directory, server));
    writers.set(server, writer);
    return writer;
  };
  return {
    cluster: new Cluster({ ...options, journalOf }),
    seal: () => {
      for (const writer of writers.values()) writer.close();
    },
  };
}

function prescanned(files: ReturnType<typeof journalFiles>): Prescan {
  const reading = prescan(files);
  let read = reading.next();
  while (read.done !== true) read = reading.next(false);
  return read.value;
}

/** Every step of a cluster with such a workload, as its journals show it. */
export async function transitionsOf(options: ClusterOptions, workload: (cluster: Cluster) => void) {
  return inDirectory((directory) => {
    const { cluster, seal } = journaledCluster(directory, options);
    workload(cluster);
    seal();
    const files = journalFiles([directory]);
    const { members, bootstrap, configs } = prescanned(files);
    const [config] = configs;
    if (config === undefined) throw new Error("no run");
    const seen: Transition[] = [];
    const observer = { started: () => {}, stepped: (it: Transition) => void seen.push(it) };
    for (const [server, own] of files) {
      for (const _ of new ServerReplay(server, "test", observer).replay(own));
    }
    const load = (): Promise<Conformance> => loadConformanceOf(members, bootstrap, config);
    return { seen, load, members, key: StepCheck.settingsOf(config) };
  });
}

/** A workload for three servers: elections, crashes, snapshots, membership changes. */
export function busyWorkload(c: Cluster, rounds: number, crashes = 0.01): void {
  const answer = (): void => {};
  for (let round = 0; round < rounds; round++) {
    const leader = c.leader();
    if (leader !== undefined && c.random() < 0.5) c.ask(leader, "write");
    if (leader !== undefined && c.random() < 0.1) c.ask(leader, "read");
    const any = c.servers[Math.floor(c.random() * c.servers.length)] as (typeof c.servers)[number];
    if (c.random() < crashes) c.crash(any);
    if (any.driver === null && c.random() < 0.1) c.start(any);
    if (leader !== undefined && c.random() < 0.01) {
      const ids = c.servers.map(({ id }) => id).filter(() => c.random() < 0.8);
      const ask = { kind: "propose-configuration", voters: ids, learners: [], answer } as const;
      c.input(leader, { kind: "request", request: ask });
    }
    const arriving = c.network.filter(() => c.random() < 0.9);
    c.network = c.network.filter((it) => !arriving.includes(it) && c.random() < 0.5);
    for (const flight of arriving) if (c.random() < 0.95) c.deliver(flight);
    for (const server of c.servers) {
      if (c.random() < 0.7) c.completeWrite(server);
      if (c.random() < 0.5) c.completeSnapshot(server);
    }
    c.pass(5 + Math.floor(c.random() * 20));
  }
}

/** The text of each file of a journal, by name. */
export type Files = ReadonlyMap<string, string>;

/** The files of a directory, by name. */
export function contentsOf(directory: string): Map<string, string> {
  const names = readdirSync(directory).sort();
  return new Map(names.map((name) => [name, readFileSync(join(directory, name), "utf8")]));
}

export function write(directory: string, files: ReadonlyMap<string, string>): void {
  for (const name of readdirSync(directory)) rmSync(join(directory, name));
  for (const [name, text] of files) writeFileSync(join(directory, name), text);
}

/** `files` with other lines in one of them. */
export function withLines(files: Files, name: string, edit: (lines: string[]) => string[]): Files {
  const lines = edit((files.get(name) ?? "").split("\n").slice(0, -1));
  return new Map(files).set(name, lines.map((line) => `${line}\n`).join(""));
}

/** Recomputes the hash chain of `server` from its first line, as a forger would. */
export function rechained(files: Files, server: string): Files {
  let hash = "0".repeat(32);
  let result = files;
  for (const name of [...files.keys()].filter((it) => it.startsWith(`${server}-`))) {
    result = withLines(result, name, (lines) =>
      lines.map((line) => {
        const linked = line.replace(/"previous":\{"run":(\d+),"hash":"\w+"\}/, (_, run) => {
          return `"previous":{"run":${run},"hash":"${hash}"}`;
        });
        const body = linked.slice(0, linked.lastIndexOf(',"hash":"'));
        hash = createHash("sha256")
          .update(hash + body)
          .digest("hex")
          .slice(0, 32);
        return `${body},"hash":"${hash}"}`;
      }),
    );
  }
  return result;
}
