/** The theorem assumes that nobody changes a value of the kernel, so a server shares none. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Effect, Layer } from "effect";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Configuration } from "../../../kernel/index.ts";
import {
  Journal,
  LocalCluster,
  LocalNetwork,
  makeServer,
  memoryStorage,
  type StartOptions,
  Storage,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

const counter: StateMachine<number, number> = {
  initial: 0,
  apply: (count) => ({ state: count + 1, response: count + 1 }),
  snapshot: String,
  restore: Number,
};

const only = (...voters: string[]): Configuration => ({ voters, outgoingVoters: [], learners: [] });

function collect(value: unknown, objects: Set<object>): Set<object> {
  if (typeof value !== "object" || value === null || objects.has(value)) return objects;
  objects.add(value);
  for (const part of Object.values(value)) collect(part, objects);
  return objects;
}

/** Compares the objects of all kernel states, which a journal sees, with those of the program. */
class Boundary {
  readonly #network = new LocalNetwork();
  readonly #inside = new Set<object>();
  readonly #outside = new Map<string, Set<object>>();

  constructor() {
    this.#network.route = this.#spy("route", () => 0);
  }

  get ways(): string[] {
    return [...this.#outside.keys()];
  }

  /** The ways by which the program has an object of a kernel. */
  get leaks(): string[] {
    return this.ways.filter((way) =>
      [...this.#outside.get(way)!].some((it) => this.#inside.has(it)),
    );
  }

  /** Notes that the program has `value`. */
  note<T>(way: string, value: T): T {
    this.#outside.set(way, collect(value, this.#outside.get(way) ?? new Set()));
    return value;
  }

  #spy<A extends unknown[], R>(way: string, call: (...args: A) => R): (...args: A) => R {
    return (...args) => call(...this.note(way, args));
  }

  optionsOf(id: string, bootstrap: Configuration) {
    const log = this.#spy("logger", () => {});
    return this.note("options", {
      id,
      stateMachine: counter,
      peers: new Map([[id === "a" ? "b" : "a", "here"]]),
      kernel: { maxInFlight: 2 },
      logger: { info: log, warn: log, error: log },
      onLeader: this.#spy("onLeader", () => {}),
      storage: memoryStorage(this.note("bootstrap", bootstrap)),
      transport: this.#network.transport(id),
      journal: Layer.succeed(Journal, {
        started: (config, _, state) => void collect([config, state], this.#inside),
        stepped: (_, state) => void collect(state, this.#inside),
        flush: () => {},
      }),
    } satisfies StartOptions<number, number>);
  }
}

describe.concurrent("no object of the kernel's state reaches a program", () => {
  it.each(["in memory", "stored"])("with promises, and a machine that is %s", async (kind) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
    const start = (options: StartOptions<number, number>) => {
      if (kind === "in memory") return startServer(options);
      const stored = sqliteMachine({ file: join(folder.path, options.id), apply: () => 0 });
      return startServer({ ...options, stateMachine: { ...stored, view: () => 0 } });
    };
    const boundary = new Boundary();
    const options = boundary.optionsOf("a", only("a"));
    await using a = await start(options);
    await using b = await start(boundary.optionsOf("b", only()));
    await a.ready();
    const events = a.subscribe()[Symbol.asyncIterator]();
    await a.propose("add");
    boundary.note("subscribe", await events.next());
    boundary.note("takeSnapshot", [await a.takeSnapshot(), await a.takeSnapshot()]);
    await a.changeMembers(boundary.note("changeMembers", { voters: ["a"], learners: ["b"] }));
    await b.ready();
    await a.propose("add");
    await b.read();
    const refused = a.changeMembers({ voters: ["a", "absent"], learners: [] });
    expect(boundary.note("errors", await refused.catch((it) => it))).toBeInstanceOf(Error);
    boundary.note("status", [a.status(), b.status(), a.counters()]);
    await a.crash();
    await using restarted = await start(options);
    boundary.note("status", [a.status(), restarted.status()]);

    expect(boundary.ways).toEqual(expect.arrayContaining(["route", "logger"]));
    expect(boundary.leaks).toEqual([]);
  });

  it("with Effect, as the service runs it", async () => {
    const boundary = new Boundary();
    const { storage, transport, journal, ...options } = boundary.optionsOf("a", only("a"));
    const program = Effect.gen(function* () {
      const server = yield* makeServer(options);
      yield* Effect.eventually(Effect.delay(server.read, 10));
      yield* server.changeMembers(
        boundary.note("changeMembers", { voters: ["a"], learners: ["b"] }),
      );
      boundary.note("takeSnapshot", yield* server.takeSnapshot);
      boundary.note("status", yield* server.status);
    });
    const services = Layer.mergeAll(Layer.succeed(Storage, storage), transport, journal);
    await Effect.runPromise(Effect.provide(Effect.scoped(program), services));
    expect(boundary.leaks).toEqual([]);
  });
});

it("a program may edit the voters that it gave or got, and the quorum stays", async () => {
  const ids = ["a", "b", "c"];
  const cluster = new LocalCluster({ ids, stateMachine: counter });
  onTestFinished(() => cluster.stop());
  ids.length = 1;
  await cluster.startAll();
  await cluster.propose("add", { repeatable: true });
  const leader = await cluster.leader();
  await leader.ready();
  for (const { configuration } of [await leader.takeSnapshot(), leader.status()]) {
    (configuration.voters as string[]).splice(0, 3, leader.id);
  }
  expect(leader.status().configuration).toEqual(only("a", "b", "c"));

  cluster.network.isolate(leader.id);
  const outcome = leader.propose("add").catch((it) => it);
  while (leader.status().role === "leader") await sleep(10);
  await leader.crash();
  expect(await outcome).toBeInstanceOf(Error);
});
