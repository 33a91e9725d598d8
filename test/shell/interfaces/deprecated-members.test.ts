/** Storages, transports and their callers work with either name of the renamed members. */

import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  memoryStorage,
  type PeerRegistry,
  type Receiver,
  type Storage,
  startServer,
  Transport,
} from "../../../shell/index.ts";
import { memberOf } from "../../../shell/interfaces/deprecated-members.ts";
import { openPeerRegistry } from "../../../shell/storage/peer-registry.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { owned, sum } from "../embed/servers.ts";
import { newOptions, using } from "../storage/directories.ts";

type Service = Storage["Service"];
type Quarantine = NonNullable<Service["quarantine"]>;

const SPELLINGS = {
  current: (peerRegistry: PeerRegistry, quarantine: Quarantine) => ({ peerRegistry, quarantine }),
  deprecated: (acquaintances: PeerRegistry, condemn: Quarantine) => ({ acquaintances, condemn }),
} satisfies Record<string, (registry: PeerRegistry, quarantine: Quarantine) => Partial<Service>>;

it.each(["current", "deprecated"] as const)(
  "a server uses a storage with %s names",
  async (names) => {
    const registry = openPeerRegistry(newFolder(), () => 5);
    onTestFinished(registry.close);
    const quarantine = vi.fn<Quarantine>(() => Effect.void);
    const memory = memoryStorage({ voters: ["n1", "n2"], outgoingVoters: [], learners: [] });
    let receiver!: Receiver;
    const transport = Layer.succeed(Transport, {
      start: (given) =>
        Effect.sync(() => {
          receiver = given;
        }),
      send: () => {},
      sendSnapshot: () => Effect.void,
      setPeers: () => {},
    });
    const storage = { ...memory, ...SPELLINGS[names](registry, quarantine) };
    const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
    const options = { id: "n1", stateMachine: sum, peers: new Map(), logger };
    const server = owned(await startServer({ ...options, storage, transport }));
    expect(receiver.peerRegistry?.own()).toEqual(registry.own());
    expect(receiver.acquaintances).toBe(receiver.peerRegistry);
    expect(receiver.log).toBeTypeOf("function");
    expect(receiver.tell).toBe(receiver.log);

    // The leaders of two terms commit different entries at index 1.
    const append = (term: number) => {
      const entries = [{ index: 1, term, payload: { kind: "no-op" } }] as const;
      const fields = {
        from: "n2",
        to: "n1",
        term,
        prevLogIndex: 0,
        prevLogTerm: 0,
        leaderCommit: 1,
      };
      receiver.receive({
        kind: "message",
        message: { kind: "append-entries-request", ...fields, entries },
      });
    };
    append(1);
    await until(() => server.status().appliedIndex === 1);
    append(2);
    await until(() => quarantine.mock.calls.length > 0);
    expect(quarantine.mock.calls).toEqual([[expect.stringContaining("contradicts")]]);
  },
);

it.each(["quarantine", "condemn"] as const)("`%s` quarantines the SQLite storage", async (name) => {
  const options = newOptions();
  await using(options, (storage) => {
    expect(storage.peerRegistry?.own().writes).toBe(1);
    expect(storage.acquaintances).toBe(storage.peerRegistry);
    return storage[name]!("the reason");
  });
  await expect(using(options, ({ load }) => load)).rejects.toThrow("the reason");
});

it("a wrapper of the SQLite storage overrides or removes a member by either name", async () => {
  const storage = await using(newOptions(), Effect.succeed);
  const registry = { ...storage.peerRegistry! };
  const used = (wrapper: Service) => memberOf(wrapper, "peerRegistry");
  const { acquaintances: _old, ...withoutOld } = storage;
  const { peerRegistry: _new, ...withoutNew } = storage;
  expect(used({ ...storage })).toBe(storage.peerRegistry);
  expect(used({ ...storage, acquaintances: registry })).toBe(registry);
  expect(used({ ...storage, peerRegistry: registry })).toBe(registry);
  expect([used(withoutOld), used(withoutNew)]).toEqual([undefined, undefined]);
});

it("a peer registry may be an instance of a class", async () => {
  class Registry implements PeerRegistry {
    readonly #gone = ["n9"];
    readonly #data = { directory: "d", run: "r", found: 0, writes: 0 };
    own() {
      return this.#data;
    }
    meet() {
      return null;
    }
    isRemoved(id: string) {
      return this.#gone.includes(id);
    }
    removed() {
      return this.#gone;
    }
    remove(ids: readonly string[]) {
      this.#gone.push(...ids);
    }
  }
  let receiver!: Receiver;
  const transport = Layer.succeed(Transport, {
    start: (given) =>
      Effect.sync(() => {
        receiver = given;
      }),
    send: () => {},
    sendSnapshot: () => Effect.void,
    setPeers: () => {},
  });
  const memory = memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] });
  const storage = { ...memory, acquaintances: new Registry() };
  owned(await startServer({ id: "n1", stateMachine: sum, peers: new Map(), storage, transport }));
  receiver.peerRegistry?.remove(["n8"]);
  expect(receiver.peerRegistry?.removed()).toEqual(["n9", "n8"]);
  expect(receiver.peerRegistry?.isRemoved("n8")).toBe(true);
});
