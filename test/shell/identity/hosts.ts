/** Embedded servers on real directories and ports, and what an operator does with them. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { expect, onTestFinished } from "vitest";
import type { Message } from "../../../kernel/index.ts";
import { generalOptions } from "../../../shell/api/options.ts";
import { checksumOf } from "../../../shell/base/checksum.ts";
import { tagOfMessage } from "../../../shell/base/codes.ts";
import {
  backupDirectory,
  type EmbeddedServer,
  fileJournal,
  inspectStorage,
  restoreDirectory,
  type ServerOptions,
  type StorageError,
  startServer,
} from "../../../shell/index.ts";
import type { StoredIdentity } from "../../../shell/interfaces/identity.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { withLink, withStore } from "../parts.ts";

export const THREE = ["n1", "n2", "n3"];
export const NO_ELECTION = { timing: { electionTimeout: 1e6, heartbeatInterval: 50 } };

interface Settings extends Pick<ServerOptions<number, number>, "kernel" | "timing"> {
  readonly machine?: typeof sum;
  readonly create?: boolean;
  readonly join?: boolean;
  readonly cluster?: string;
  /** A fault of its disk. */
  readonly beforeWrite?: () => Effect.Effect<void, StorageError>;
  /** A fault of its network. */
  readonly loses?: (message: Message) => boolean;
  /** Whether it writes a journal to `path("journals")`. */
  readonly isJournaled?: boolean;
  /** The name of its directory, if that is not its own name. */
  readonly disk?: string;
  /** Addresses other than those of its site. */
  readonly members?: Readonly<Record<string, string>>;
}

/** Checks that the manual has a row for `message`. */
export function listed(message: string): string {
  expect(tagOfMessage(message), message).toBeDefined();
  return message;
}

/** Machines with addresses and disks of their own. */
export class Site {
  readonly addresses: Record<string, string> = {};
  readonly running = new Map<string, EmbeddedServer<number, number>>();
  readonly log: string[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "quorate-site-"));
  readonly #common: Settings;
  ids: readonly string[];
  cluster = "first";

  private constructor(ids: readonly string[], common: Settings) {
    this.ids = ids;
    this.#common = common;
    onTestFinished(async () => {
      await this.stop();
      rmSync(this.#folder, { recursive: true, force: true });
    });
  }

  static async of(ids: readonly string[], common: Settings = {}): Promise<Site> {
    const site = new Site(ids, common);
    for (const id of ids) site.addresses[id] = `127.0.0.1:${await freePort()}`;
    return site;
  }

  /** A cluster in which every server has stored the command "1", and knows that of the others. */
  static async serving(ids: readonly string[], common: Settings = {}): Promise<Site> {
    const site = await Site.of(ids, common);
    await site.start(ids);
    await site.write();
    return site;
  }

  path(disk: string): string {
    return join(this.#folder, this.cluster, disk);
  }

  server(id: string): EmbeddedServer<number, number> {
    return this.running.get(id) as EmbeddedServer<number, number>;
  }

  async start(ids: readonly string[], own: Settings = {}): Promise<void> {
    const { disk, beforeWrite, loses, isJournaled, ...settings } = { ...this.#common, ...own };
    await this.stop(ids);
    const note = (line: string): void => void this.log.push(line);
    for (const id of ids) {
      const { storage, ...options } = generalOptions({
        ...{ id, cluster: this.cluster, members: this.addresses, dataDir: this.path(disk ?? id) },
        ...{ create: true, machine: sum, timing: { electionTimeout: 300 } },
        ...{ logger: { info: note, warn: note, error: note }, ...settings },
      });
      const wrapped = withStore(storage, (real) => ({
        write: async (write) => {
          if (beforeWrite) await Effect.runPromise(beforeWrite());
          return real.write(write);
        },
      }));
      const transport = withLink(options.transport, (real) => ({
        send: (message) => {
          if (!loses?.(message)) real.send(message);
        },
      }));
      const all = { ...options, storage: wrapped, transport };
      const journal = fileJournal({
        directory: this.path("journals"),
        cluster: this.cluster,
        server: id,
      });
      this.running.set(id, await startServer(isJournaled ? { ...all, journal } : all));
    }
  }

  async stop(ids: readonly string[] = [...this.running.keys()]): Promise<void> {
    await Promise.all(ids.map((id) => this.running.get(id)?.crash()));
    for (const id of ids) this.running.delete(id);
  }

  /** Copies a directory. That of a running server is a disk snapshot: this process is its writer. */
  copy(id: string, to: string): void {
    rmSync(to, { recursive: true, force: true });
    cpSync(this.path(id), to, { recursive: true });
  }

  stored(disk: string): StoredIdentity {
    const text = readFileSync(join(this.path(disk), "peers.json"), "utf8");
    return JSON.parse(text.slice(text.indexOf("{")));
  }

  /** Rewrites the identity file of a stopped server. */
  edit(disk: string, change: (stored: StoredIdentity) => StoredIdentity): void {
    const text = JSON.stringify(change(this.stored(disk)));
    writeFileSync(join(this.path(disk), "peers.json"), `${checksumOf(text)} ${text}\n`);
  }

  /** Repeats `request` at the leader until it succeeds. */
  async atLeader(request: (leader: EmbeddedServer<number, number>) => Promise<unknown>) {
    await until(() => {
      const leader = [...this.running.values()].find((it) => it.status().role === "leader");
      return (
        leader &&
        request(leader).then(
          () => true,
          () => false,
        )
      );
    });
  }

  /** Adds 1 so many times, and waits until each of `ids` has stored a higher mark of each other. */
  async write(times = 1, ids: readonly string[] = [...this.running.keys()]): Promise<void> {
    for (let done = 0; done < times; done++) await this.atLeader((it) => it.propose("1"));
    await until(() =>
      ids.every((id) => {
        const { peers, witnessed } = this.stored(id);
        const isKnown = (peer: string): boolean =>
          peer === id || peers[peer]?.writes === this.writesOf(peer);
        const hasAll = ids.every((it) => this.server(it).stale() === this.server(id).stale());
        return (
          hasAll && ids.every(isKnown) && (ids.length === 1 || witnessed === this.writesOf(id))
        );
      }),
    );
  }

  /** The number of its durable writes. */
  writesOf(id: string): number {
    const mark = readFileSync(join(this.path(id), "mark"), "latin1");
    return Math.max(...[0, 4096].map((at) => Number.parseInt(mark.slice(at), 10) || 0));
  }

  /** Checks that all of `ids` serve a new write. Returns the sum before it. */
  async serves(ids: readonly string[] = this.ids): Promise<number> {
    await this.atLeader((it) => it.propose("0"));
    const sums = new Set<number>();
    for (const id of ids) {
      await until(() =>
        this.server(id)
          .read()
          .then(
            (total) => sums.add(total),
            () => false,
          ),
      );
      expect(this.server(id).status().trouble).toBeUndefined();
    }
    expect(sums.size).toBe(1);
    return [...sums][0] as number;
  }

  async troubleOf(id: string): Promise<string> {
    await until(() => this.server(id).status().trouble);
    return listed(this.server(id).status().trouble as string);
  }

  async alarmOf(id: string, text: string): Promise<string> {
    const alarm = (): string | undefined =>
      (this.server(id).status() as { alarms?: readonly string[] }).alarms?.find((it) =>
        it.includes(text),
      );
    await until(alarm);
    return listed(alarm() as string);
  }

  /** "Replace it by a server with an empty directory", here under a new name. */
  async replace(old: string): Promise<void> {
    const id = `${old}b`;
    await this.stop([old]);
    this.addresses[id] = `127.0.0.1:${await freePort()}`;
    await this.start([id], { join: true });
    for (const it of this.running.values()) it.setPeers(new Map(Object.entries(this.addresses)));
    const voters = this.ids;
    this.ids = [...voters.filter((it) => it !== old), id];
    await this.atLeader((it) => it.changeMembers({ voters, learners: [id] }));
    await this.atLeader((it) => it.changeMembers({ voters: this.ids, learners: [] }));
  }

  /** "Back up the newest directory and restore it as a new cluster." */
  async restore(disks: readonly string[] = this.ids, cluster = "second"): Promise<void> {
    await this.stop();
    const ends = await Promise.all(
      disks.map(async (it) => ({
        dataDir: this.path(it),
        ...(await inspectStorage(this.path(it))),
      })),
    );
    const [newest] = ends.toSorted((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
    const file = this.path("backup");
    await backupDirectory(file, { dataDir: newest?.dataDir as string, machine: sum });
    // The first start needs all members, so only the hosts that exist are listed.
    for (const id in this.addresses) if (!this.ids.includes(id)) delete this.addresses[id];
    for (const id of this.ids) await this.restoreOne(file, id, this.addresses, cluster);
    await this.start(this.ids);
  }

  /** Makes the directory of a server of `cluster`, which this site runs from now on. */
  async restoreOne(file: string, id: string, members = this.addresses, cluster = "second") {
    this.cluster = cluster;
    const place = { id, cluster: this.cluster, members, dataDir: this.path(id) };
    await restoreDirectory(file, { ...place, machine: sum });
  }

  erase(...disks: readonly string[]): void {
    for (const disk of disks) rmSync(this.path(disk), { recursive: true });
  }
}
