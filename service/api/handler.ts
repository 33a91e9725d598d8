/** The types of handlers, their requests and their context, and shared helpers. */

import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import type { Server } from "../../shell/api/effect-server.ts";
import type { RequestError } from "../../shell/base/errors.ts";
import { removalText } from "../../shell/base/status.ts";
import type { PeerRequests } from "../../shell/interfaces/link.ts";
import type { PlainServer } from "../../shell/server/plain-server.ts";
import type { Address, ClusterResponse, ClusterState } from "../machines/cluster.ts";
import type { KeyValueResponse, KeyValueState } from "../machines/key-value.ts";
import type { KeyValueLimits } from "../machines/key-value-command.ts";
import type { RecentEvent } from "../recent-events.ts";
import type { DataLimit } from "./data-limit.ts";
import type { MetricSources } from "./metrics.ts";
import type { AnswerTo, Operation, Parameters } from "./operations.ts";
import { type LeaderHint, Problem } from "./problem.ts";

export type KeyValueServer = Server<ClusterState<KeyValueState>, ClusterResponse<KeyValueResponse>>;

export type ApiServer = PlainServer<ClusterState<KeyValueState>, ClusterResponse<KeyValueResponse>>;

export interface ApiContext extends Omit<MetricSources, "data"> {
  readonly server: ApiServer;
  readonly cluster: string;
  readonly keyValueLimits: KeyValueLimits;
  readonly dataLimit: DataLimit;
  /** Addresses of servers that are not in the cluster's address book, or not yet. */
  readonly knownAddresses: ReadonlyMap<ServerId, Address>;
  /** Whether the kernel was configured with leaseReads. */
  readonly leases: boolean;
  /** How long a request on keys waits for the next leader, in milliseconds. */
  readonly handoverMs: number;
  /** Asks other servers; null if this server forwards nothing. */
  readonly peers: Pick<PeerRequests, "ask" | "serve"> | null;
  /** The recent log events of this server. */
  readonly events: () => readonly RecentEvent[];
  /** Succeeds if this server has every entry that was committed when it was asked. */
  readonly upToDate: Effect.Effect<void, Problem>;
  /** Why the server has stopped; null while it runs. */
  readonly stopped: () => string | null;
}

export interface ApiRequest<O extends Operation = Operation> {
  readonly params: Parameters<O>;
  readonly query: URLSearchParams;
  /** The fields of the body: only those that the operation has, but of any type. */
  readonly body: Readonly<Record<string, unknown>>;
  readonly idempotencyKey: string | undefined;
  /** Milliseconds after which an operation that waits should report its progress. */
  readonly progressAfter: number;
  /** Milliseconds after which nobody waits for the answer any more. */
  readonly timeout: number;
  /** Called for each attempt: with the leader's URL if it is forwarded there, or else null. */
  readonly atLeader?: (url: string | null) => void;
}

export type Answer<A> = Effect.Effect<A, Problem | RequestError>;

export type Handler<O extends Operation> = (
  context: ApiContext,
  request: ApiRequest<O>,
) => Answer<AnswerTo<O>>;

export type Handlers<G> = {
  readonly [N in keyof G]: G[N] extends Operation ? Handler<G[N]> : never;
};

export const done = { done: true } as const;

export function malformed(detail: string): Effect.Effect<never, Problem> {
  return Effect.fail(new Problem({ code: "malformed", detail }));
}

/** Where server `id` is, as far as this server knows. */
export function leaderHint(
  { knownAddresses, server }: ApiContext,
  id: ServerId | null,
): LeaderHint | null {
  if (id === null) return null;
  const { addresses } = server.stale();
  return { id, url: (addresses.get(id) ?? knownAddresses.get(id))?.client ?? null };
}

/** A problem, and who leads if that is the problem. */
export function explained(
  context: ApiContext,
  problem: Problem,
): readonly [problem: Problem, leader: LeaderHint | null] {
  if (problem.code !== "not-leader") return [problem, null];
  const status = context.server.status();
  const { id, leaderId, removedAt } = status;
  if (removedAt === null) return [problem, leaderHint(context, leaderId)];
  return [new Problem({ code: problem.code, detail: `${id} ${removalText(status)}` }), null];
}
