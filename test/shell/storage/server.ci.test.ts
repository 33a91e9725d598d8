/** A server on durable storage: acknowledged writes survive a restart. */
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { expect, it } from "vitest";
import type { Server } from "../../../shell/api/effect-server.ts";
import { makeServer } from "../../../shell/api/server-layer.ts";
import {
  inspectStorage,
  readBackup,
  readStored,
  restoreBackup,
  type StorageOptions,
  saveBackup,
  sqliteStorage,
} from "../../../shell/index.ts";
import { tcpTransport } from "../../../shell/transport/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { plain } from "../transport/network.ts";
import { newOptions, using } from "./directories.ts";

type Words = readonly string[];

const machine: StateMachine<Words, number> = {
  initial: [],
  apply: (words, word) => ({ state: [...words, word], response: words.length + 1 }),
  snapshot: (words) => JSON.stringify(words),
  restore: (text) => JSON.parse(text) as Words,
};

/** Runs a server, and uses it once it leads: its first entry is applied then. */
function serving<A, E>(
  options: StorageOptions,
  use: (server: Server<Words, number>) => Effect.Effect<A, E>,
): Promise<A> {
  const program = Effect.gen(function* () {
    const leads = yield* Deferred.make<void>();
    const server = yield* makeServer({
      id: options.server,
      stateMachine: machine,
      peers: new Map(),
      onApplied: () => Deferred.doneUnsafe(leads, Effect.void),
    });
    yield* Deferred.await(leads);
    return yield* use(server);
  });
  const services = Layer.merge(
    sqliteStorage(options),
    tcpTransport(plain(options.server, { cluster: options.cluster })),
  );
  return Effect.runPromise(Effect.scoped(Effect.provide(program, services)));
}

const bootstrap = { voters: ["n1"], outgoingVoters: [], learners: [] };

it("what was answered outlives the server, its compacted log, and its cluster", async () => {
  const options = { ...newOptions(), founding: bootstrap };
  await serving(options, (server) =>
    Effect.gen(function* () {
      expect(yield* server.propose("a")).toBe(1);
      expect(yield* server.propose("b")).toBe(2);
      yield* server.takeSnapshot;
      expect(yield* server.propose("c")).toBe(3);
    }),
  );
  const { currentTerm, faults } = await inspectStorage(options.directory);
  expect({ currentTerm, faults }).toEqual({ currentTerm: 1, faults: [] });
  const { entries } = (await readStored(options.directory)).durable;
  expect(entries.map((it) => it.payload)).toContainEqual({ kind: "command", command: "c" });
  const snapshot = await serving(options, (server) =>
    Effect.gen(function* () {
      expect(yield* server.read).toEqual(["a", "b", "c"]);
      return yield* server.takeSnapshot;
    }),
  );
  const data = await using(options, ({ readSnapshot }) => readSnapshot(snapshot));
  const file = `${options.directory}.backup`;
  await saveBackup(file, options.cluster, snapshot, data);
  expect((await readBackup(file)).header.snapshot).toEqual(snapshot);
  const restored: StorageOptions = {
    ...{ directory: `${options.directory}-m1`, cluster: "d", server: "m1" },
    founding: { ...bootstrap, voters: ["m1"] },
  };
  await restoreBackup(file, restored);
  await serving(restored, (server) =>
    Effect.gen(function* () {
      expect(yield* server.read).toEqual(["a", "b", "c"]);
      expect(yield* server.propose("d")).toBe(4);
    }),
  );
});
