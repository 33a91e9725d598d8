import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Queue from "effect/Queue";
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/host.ts";
import type { Answer, ServerRequest } from "../driver/requests.ts";
import type { Subscriptions } from "../driver/subscriptions.ts";
import { copyOf } from "../interfaces/copies.ts";
import { internals } from "../interfaces/internals.ts";
import { Refused, type RequestError, type Server, type Stopped } from "../interfaces/server.ts";
import { proposeBy } from "../interfaces/submit.ts";
import type { Timing } from "../interfaces/timers.ts";

const CATCH_UP_MS = 100;

/** A defensive copy. A value that is no array is rejected later. */
function ownList(names: readonly ServerId[]): readonly ServerId[] {
  return Array.isArray(names) ? [...names] : names;
}

/** The server whose driver takes its inputs from `inbox`. */
export function serverOf<S, R>(
  id: ServerId,
  driver: Driver<S, R>,
  { electionTimeout }: Timing,
  inbox: Queue.Queue<Input<S, R>>,
  failed: Deferred.Deferred<Stopped>,
  subscriptions: Subscriptions<S, R>,
): Server<S, R> {
  const enqueue = (request: ServerRequest<S, R>): void => {
    if (driver.hasStopped) driver.refuseAll([{ kind: "request", request }]);
    else Queue.offerUnsafe(inbox, { kind: "request", request });
  };
  const ask = <A>(
    make: (answer: Answer<A>) => ServerRequest<S, R>,
  ): Effect.Effect<A, RequestError> =>
    Effect.callback<A, RequestError>((resume) => enqueue(make(resume)));
  /** A new voter's incarnation is bound within moments of its first connection. */
  const identified = (voters: readonly ServerId[], ms = 0): Effect.Effect<void, Refused> =>
    Effect.suspend(() => {
      if (!Array.isArray(voters) || !driver.awaitsIdentityOf(voters)) return Effect.void;
      if (ms < electionTimeout) return Effect.delay(identified(voters, ms + 10), 10);
      return Effect.fail(new Refused({ reason: "not-caught-up", leaderId: id }));
    });
  /** The server's own records can put a learner that had caught up behind, for one round trip. */
  const patiently = (
    change: Effect.Effect<void, RequestError>,
    voters: readonly ServerId[],
    ms = 0,
  ): Effect.Effect<void, RequestError> =>
    Effect.catch(change, (error) => {
      if (error._tag !== "Refused" || error.reason !== "not-caught-up") return Effect.fail(error);
      const { peers, configuration } = driver.status;
      const promoted = peers.filter(
        (it) => voters.includes(it.id) && configuration.learners.includes(it.id),
      );
      const isFollowing = promoted.every(({ mode }) => mode === "replicate");
      if (!isFollowing || ms >= CATCH_UP_MS) return Effect.fail(error);
      return Effect.delay(patiently(change, voters, ms + 10), 10);
    });
  const read = ask<S>((answer) => ({ kind: "read", answer }));
  internals.set(read, {
    whileRead: (use) =>
      ask((answer) => {
        const used = (outcome: Effect.Effect<S, RequestError>): void =>
          answer(Effect.runSyncExit(Effect.map(outcome, () => use((it) => driver.pin(it)))));
        return { kind: "read", answer: used };
      }),
    settle: Effect.callback((resume) => {
      const done = (): void => resume(Effect.void);
      if (driver.hasStopped) done();
      else Queue.offerUnsafe(inbox, { kind: "stopping", done });
    }),
  });
  return {
    id,
    propose: proposeBy<R>((command, answer) => enqueue({ kind: "propose", command, answer })),
    read,
    stale: Effect.sync(() => driver.machineState),
    subscribe: (options) => subscriptions.stream(options),
    changeMembers: ({ voters, learners, force = false }) =>
      Effect.suspend(() => {
        const wanted = { voters: ownList(voters), learners: ownList(learners), force };
        const change = ask<void>((answer) => ({
          kind: "propose-configuration",
          ...wanted,
          answer,
        }));
        return force
          ? change
          : Effect.andThen(identified(wanted.voters), patiently(change, wanted.voters));
      }),
    transfer: (to) => ask((answer) => ({ kind: "transfer-leadership", to, answer })),
    takeSnapshot: Effect.map(
      ask<Snapshot>((answer) => ({ kind: "take-snapshot", answer })),
      (snapshot) => copyOf(snapshot),
    ),
    status: Effect.sync(() => driver.status),
    counters: Effect.sync(() => driver.counters),
    failed: Deferred.await(failed),
  };
}
