/** A rolling upgrade from 0.2.0 and its rollback, under commands of which some throw. */
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import * as today from "../../shell/index.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { checkoutAt, freePort, importEntry } from "./checkout.ts";
import { exportSources } from "./clone.ts";

type Shell = typeof today;
type Place = Omit<today.SimpleOptions<never>, "machine" | "digest">;

interface Running {
  readonly server: Pick<
    today.PromiseServer<unknown, unknown>,
    "propose" | "status" | "stop" | "transfer"
  >;
  /** The commands that took effect, by a linearizable read. */
  readonly read: () => Promise<readonly string[]>;
}

const IDS = ["n1", "n2", "n3"];
const root = suiteFolder();
let earlier: Shell;

beforeAll(async () => {
  exportSources("9b768348", root);
  earlier = await importEntry<Shell>(checkoutAt(root), "quorate/shell");
});

const isBad = (command: string): boolean => Number(command) % 5 === 0;

async function inMemory(shell: Shell, place: Place): Promise<Running> {
  const machine = {
    initial: [] as readonly string[],
    apply(state: readonly string[], command: string) {
      if (isBad(command)) throw new Error("a bad command");
      return { state: [...state, command], response: null };
    },
    snapshot: (state: readonly string[]): string => JSON.stringify(state),
    restore: (text: string): readonly string[] => JSON.parse(text),
  };
  const server = await shell.startServer({ ...place, machine });
  return { server, read: () => server.read() };
}

async function stored(shell: Shell, place: Place): Promise<Running> {
  const machine = shell.sqliteMachine({
    file: `${place.dataDir}.sqlite`,
    schema: "CREATE TABLE commands (serial INTEGER PRIMARY KEY, text TEXT)",
    apply(db: DatabaseSync, command: string) {
      db.prepare("INSERT INTO commands (text) VALUES (?)").run(command);
      if (isBad(command)) throw new Error("a bad command");
      return null;
    },
  });
  const server = await shell.startServer({ ...place, machine });
  const rowsOf = (db: DatabaseSync): readonly string[] =>
    db
      .prepare("SELECT text FROM commands ORDER BY serial")
      .all()
      .map(({ text }) => String(text));
  return { server, read: () => server.read().then(rowsOf) };
}

/** Clients that send each command once, to whoever leads. */
class Clients {
  readonly acknowledged: string[] = [];
  readonly failed: string[] = [];
  readonly #working: readonly Promise<void>[];
  #sent = 0;
  #isOver = false;

  constructor(leader: () => Running["server"] | undefined) {
    this.#working = Array.from({ length: 4 }, async () => {
      for (; !this.#isOver; await sleep(5)) {
        const command = String(++this.#sent);
        await leader()
          ?.propose(command)
          .then(
            () => this.acknowledged.push(command),
            (error) => error._tag === "MachineFailed" && this.failed.push(command),
          );
      }
    });
  }

  async progress(): Promise<void> {
    const [successes, failures] = [this.acknowledged.length + 20, this.failed.length + 5];
    await until(() => this.acknowledged.length >= successes && this.failed.length >= failures);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#working);
  }
}

it.each([
  ["in memory", inMemory],
  ["on disk", stored],
])(
  "no outcome of a machine %s changes in an upgrade from 0.2.0, or its rollback",
  async (_, start) => {
    const folder = newFolder();
    const members: Record<string, string> = {};
    for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
    const running = new Map<string, Running>();
    const servers = () => [...running.values()].map(({ server }) => server);
    const leader = () => servers().find((server) => server.status().role === "leader");
    const run = async (id: string, shell: Shell): Promise<void> => {
      await running.get(id)?.server.stop();
      if (shell === earlier && running.has(id)) today.migrateStorage(join(folder, id), 1);
      const place = { id, cluster: "shop", members, dataDir: join(folder, id) };
      // Those that restart have snapshots of the other release, or only its log.
      const snapshots = id === "n1" ? {} : { every: 30, trailing: 5, expansion: 0 };
      running.set(
        id,
        await start(shell, { ...place, snapshots, timing: { electionTimeout: 300 } }),
      );
    };
    const eventually = (done: () => Promise<unknown>): Promise<void> =>
      until(() => {
        expect(servers().map((it) => it.status().role)).not.toContain("stopped");
        expect(
          servers()
            .map((it) => it.status().trouble)
            .join(),
        ).not.toContain("diverged");
        return done().catch(() => false);
      });
    const clients = new Clients(leader);
    onTestFinished(async () => {
      await Promise.all([clients.stop(), ...servers().map((server) => server.stop())]);
    });

    for (const id of IDS) await run(id, earlier);
    await clients.progress();
    for (const shell of [today, earlier]) {
      for (const id of IDS) {
        await run(id, shell);
        // In each mixture, each release leads.
        for (const to of ["n1", "n3"]) {
          await eventually(
            async () => leader()?.status().id === to || void (await leader()?.transfer(to)),
          );
          await clients.progress();
        }
      }
    }
    await clients.stop();

    // No command with an unknown outcome can take effect after this one.
    await eventually(async () => (await leader()?.propose("last")) === null);
    const states: (readonly string[])[] = [];
    for (const { read } of running.values())
      await eventually(async () => states.push(await read()));
    const commands = states[0]!.filter((it) => it !== "last");
    expect(states).toEqual(IDS.map(() => states[0]));
    expect(new Set(commands).size).toBe(commands.length);
    expect(clients.acknowledged.filter((it) => !commands.includes(it))).toEqual([]);
    expect(commands.filter(isBad)).toEqual([]);
    expect(clients.failed.filter((it) => !isBad(it))).toEqual([]);
  },
);
