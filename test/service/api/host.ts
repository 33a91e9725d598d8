/** A single server on services in memory, with its API, for tests. */

import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import * as Stream from "effect/Stream";
import type { Configuration } from "../../../kernel/index.ts";
import { DataLimit } from "../../../service/api/data-limit.ts";
import type { ApiServer, KeyValueServer } from "../../../service/api/handler.ts";
import { type ApiOptions, type ServedApi, serveApi } from "../../../service/api/server.ts";
import { clusterMachine } from "../../../service/machines/cluster.ts";
import { keyValueMachine } from "../../../service/machines/key-value.ts";
import type { Membership } from "../../../shell/api/effect-server.ts";
import { withEffects } from "../../../shell/api/effect-server.ts";
import { News, systemClock } from "../../../shell/base/clock.ts";
import type { RequestError } from "../../../shell/base/errors.ts";
import type { Route } from "../../../shell/base/status.ts";
import { Storage } from "../../../shell/interfaces/handles.ts";
import type { AnswerPeer } from "../../../shell/interfaces/link.ts";
import { Durations } from "../../../shell/metrics/exposition.ts";
import { metricsOf } from "../../../shell/metrics/server-metrics.ts";
import type { BackupSource } from "../../../shell/server/backup-source.ts";
import { makeEmbeddedServer } from "../../../shell/server/make-server.ts";
import { LocalNetwork } from "../../../shell/testing/local-network.ts";
import { memoryStorage } from "../../../shell/testing/memory-storage.ts";
import {
  askOf,
  type ScriptedAnswer,
  type ScriptedAsk,
  scriptedAnswer,
  taskOf,
} from "../../shell/scripts.ts";

/** A server whose answers a test writes in Effect. */
export interface Scripted extends KeyValueServer, Membership, Pick<ApiServer, "whyNot"> {
  /** By default its status. */
  readonly route?: Effect.Effect<Route>;
  /** A test that changes the route while a request waits must tell it. */
  readonly routeNews: News;
}

export interface Hosted {
  readonly server: KeyValueServer & Membership;
  readonly api: ServedApi;
  readonly close: () => Promise<void>;
}

export interface HostOptions extends Partial<Omit<ApiOptions, "server" | "peers">> {
  readonly peers?: { readonly ask: ScriptedAsk; readonly serve: (answer: ScriptedAnswer) => void };
}

export function plainOf(it: Scripted): ApiServer {
  const [status, counters] = [() => Effect.runSync(it.status), () => Effect.runSync(it.counters)];
  const unused = (): never => {
    throw new Error("the API does not call this");
  };
  const same = (parts: Iterable<string>) => parts;
  return {
    id: it.id,
    clock: systemClock,
    route: () => Effect.runSync(it.route ?? it.status),
    routeNews: it.routeNews,
    propose: (command) => taskOf(Effect.suspend(() => it.propose(command))),
    read: taskOf(it.read),
    stale: () => Effect.runSync(it.stale),
    transfer: (to) => taskOf(it.transfer(to)),
    takeSnapshot: taskOf(it.takeSnapshot),
    addMember: (...given) => taskOf(it.addMember(...given)),
    promoteMember: (...given) => taskOf(it.promoteMember(...given)),
    removeMember: (...given) => taskOf(it.removeMember(...given)),
    replaceMember: (...given) => taskOf(it.replaceMember(...given)),
    moveMember: (...given) => taskOf(it.moveMember(...given)),
    status,
    counters,
    metrics: () => metricsOf(status(), counters(), {}, new Durations(), {}),
    failed: Effect.runPromise(it.failed),
    whyNot: it.whyNot,
    backupSource: { pace: same } as BackupSource,
    ...{ proposeInSession: unused, subscribe: unused, changeMembers: unused, setPeers: unused },
    ...{ wrongState: () => null, onDemoted: unused, stepDown: unused, expectCrash: unused },
  };
}

/** Serves the API of `server` on a free port. */
export async function host(
  server: Hosted["server"] & Partial<Scripted>,
  options: HostOptions = {},
): Promise<Hosted> {
  return { ...(await served(plainOf(stub(server)), options)), server };
}

async function served(server: ApiServer, { peers, ...options }: HostOptions): Promise<Hosted> {
  const scope = await Effect.runPromise(Scope.make());
  const listen = { host: "127.0.0.1", port: 0 };
  const dataLimit = new DataLimit(200_000_000, () => {});
  const serve = (answer: AnswerPeer) => peers?.serve(scriptedAnswer(answer));
  const link = peers && { peers: { ask: askOf(peers.ask), serve } };
  const api = await Effect.runPromise(
    serveApi({ server, listen, dataLimit, ...link, ...options }).pipe(Scope.provide(scope)),
  );
  const close = () => Effect.runPromise(Scope.close(scope, Exit.void));
  return { server: withEffects(server), api, close };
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
  const hosted = await served(server, options);
  const close = async () => {
    await hosted.close();
    await Effect.runPromise(Scope.close(scope, Exit.void));
  };
  return { ...hosted, close };
}

/**
 * A stub server, for outcomes that are rare on a real one. Only a leader is asked to propose, so one
 * without its own `status` leads, in a term whose log it need not read first.
 */
export function stub(parts: Partial<Scripted>): Scripted {
  const server = followerStub(parts);
  const leading = { role: "leader", term: 0 } as const;
  const route = Effect.map(server.status, (it) => ({ ...it, ...leading }));
  return parts.status ? server : { route, ...server };
}

function followerStub(parts: Partial<Scripted>): Scripted {
  const machine = clusterMachine(keyValueMachine(), { maxSessions: 100 });
  const never = Effect.never as Effect.Effect<never, RequestError>;
  return {
    id: "n1",
    propose: () => never,
    read: never,
    whyNot: () => null,
    routeNews: new News(),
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
