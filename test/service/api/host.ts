/** A single server on services in memory, with its API, for tests. */

import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import * as Stream from "effect/Stream";
import type { Configuration } from "../../../kernel/index.ts";
import { DataLimit } from "../../../service/api/data-limit.ts";
import type { ApiContext } from "../../../service/api/handler.ts";
import { type ApiOptions, type ServedApi, serveApi } from "../../../service/api/server.ts";
import { clusterMachine } from "../../../service/machines/cluster.ts";
import { keyValueMachine } from "../../../service/machines/key-value.ts";
import { LocalNetwork } from "../../../shell/embed/local-network.ts";
import { Storage } from "../../../shell/interfaces/handles.ts";
import type { Internals } from "../../../shell/interfaces/internals.ts";
import type { RequestError } from "../../../shell/interfaces/server.ts";
import { makeEmbeddedServer } from "../../../shell/runtime/make-server.ts";
import { memoryStorage } from "../../../shell/storage/memory.ts";

type ApiServer = ApiContext["server"];

export interface Hosted {
  readonly server: ApiServer;
  readonly api: ServedApi;
  readonly close: () => Promise<void>;
}

export type HostOptions = Partial<Omit<ApiOptions, "server">>;

/** Serves the API of `server` on a free port. */
export async function host(server: ApiServer, options: HostOptions = {}): Promise<Hosted> {
  const scope = await Effect.runPromise(Scope.make());
  const listen = { host: "127.0.0.1", port: 0 };
  const dataLimit = new DataLimit(200_000_000, () => {});
  const api = await Effect.runPromise(
    serveApi({ server, listen, dataLimit, ...options }).pipe(Scope.provide(scope)),
  );
  return { server, api, close: () => Effect.runPromise(Scope.close(scope, Exit.void)) };
}

/** Starts a server of its own, and serves its API. n1 leads alone, and any other waits to be added. */
export async function hostOwn(
  options: HostOptions = {},
  network = new LocalNetwork(),
  id = "n1",
): Promise<Hosted> {
  const scope = await Effect.runPromise(Scope.make());
  const bootstrap = { voters: id === "n1" ? [id] : [], outgoingVoters: [], learners: [] };
  const storage = Layer.succeed(Storage, memoryStorage(bootstrap));
  const { promise: leads, resolve } = Promise.withResolvers<void>();
  const server = await Effect.runPromise(
    makeEmbeddedServer({
      id,
      stateMachine: clusterMachine(keyValueMachine(), { maxSessions: 100 }),
      peers: new Map([["n1", "here"]]),
      onApplied: () => resolve(),
    }).pipe(Scope.provide(scope), Effect.provide(Layer.merge(storage, network.transport(id)))),
  );
  if (id === "n1") await leads;
  const hosted = await host(server, options);
  const close = async () => {
    await hosted.close();
    await Effect.runPromise(Scope.close(scope, Exit.void));
  };
  return { ...hosted, close };
}

/** A stub server, for outcomes that are rare on a real one. */
export function stub({
  whyNot = () => null,
  ...parts
}: Partial<ApiServer & Pick<Internals, "whyNot">>): ApiServer {
  const machine = clusterMachine(keyValueMachine(), { maxSessions: 100 });
  const never = Effect.never as Effect.Effect<never, RequestError>;
  const server: Omit<ApiServer, "inner"> = {
    id: "n1",
    propose: () => never,
    read: never,
    readWith: () => never,
    staleWith: (part) => Effect.sync(() => part(machine.initial)),
    stale: Effect.succeed(machine.initial),
    subscribe: () => Stream.never,
    changeMembers: () => never,
    addMember: () => never,
    promoteMember: () => never,
    removeMember: () => never,
    replaceMember: () => never,
    moveMember: () => never,
    setPeers: () => {},
    transfer: () => never,
    takeSnapshot: never,
    status: Effect.succeed({
      id: "n1",
      role: "follower",
      term: 1,
      leaderId: null,
      commitIndex: 0,
      appliedIndex: 0,
      lastIndex: 0,
      snapshotIndex: 0,
      removedAt: null,
      configuration: { voters: ["n1"], outgoingVoters: [], learners: [] },
      peers: [],
    }),
    counters: Effect.succeed({}),
    failed: Effect.never,
    ...parts,
  };
  const inner: ApiServer["inner"] = {
    route: server.status,
    whyNot,
    subscribe: () => ({ next: async () => null, close: () => {} }),
    whileRead: () => never,
    pace: (parts) => parts,
    fields: () => undefined,
    checksRoundTrip: false,
    snapshotFailed() {},
    drain: Effect.void,
    dismissPeers: Effect.void,
    settle: Effect.void,
    wrongState: () => undefined,
    mayHoldOnlyCopy: () => false,
    expectCrash: () => {},
    onDemoted: () => {},
  };
  return { ...server, inner };
}

/** A leader n1 of n1, n2 and n3 that commits whatever it is told. n3 is ahead of n2. */
export function committing() {
  const machine = clusterMachine(keyValueMachine(), { maxSessions: 10 });
  let state = machine.initial;
  let configuration: Configuration = {
    voters: ["n1", "n2", "n3"],
    outgoingVoters: [],
    learners: [],
  };
  let commands = 0;
  const transfers: string[] = [];
  const base = Effect.runSync(stub({}).status);
  /** Takes `out` from the members, and then adds `id` to the list `to`. */
  const change = (out: string, id?: string, to: "voters" | "learners" = "voters") =>
    Effect.sync(() => {
      const voters = configuration.voters.filter((it) => it !== out && it !== id);
      const learners = configuration.learners.filter((it) => it !== out && it !== id);
      if (id !== undefined) ({ voters, learners })[to].push(id);
      configuration = { ...configuration, voters, learners };
    });
  const server = stub({
    addMember: (id) => change(id, id, "learners"),
    promoteMember: (id) => change(id, id),
    removeMember: (id) => change(id),
    replaceMember: (old, id) => change(old, id),
    propose: (command) =>
      Effect.suspend(() => {
        const next = machine.apply(state, command, ++commands);
        state = next.state;
        return Effect.succeed(next.response);
      }),
    read: Effect.sync(() => state),
    stale: Effect.sync(() => state),
    status: Effect.sync(() => ({
      ...base,
      role: "leader" as const,
      leaderId: "n1",
      configuration,
      lastIndex: 120,
      peers: [
        { id: "n9", matchIndex: 99, mode: "replicate" as const },
        { id: "n2", matchIndex: 5, mode: "replicate" as const },
        { id: "n3", matchIndex: 7, mode: "replicate" as const },
      ],
    })),
    transfer: (to) => Effect.sync(() => void transfers.push(to)),
  });
  return { server, transfers };
}
