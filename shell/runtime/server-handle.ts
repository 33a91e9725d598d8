import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import type { ServerId, Snapshot } from "../../kernel/index.ts";
import { partOf } from "../../state-machine/data-copy.ts";
import type { Driver } from "../driver/driver.ts";
import { memberIds } from "../driver/request-batcher.ts";
import type { Answer, ServerRequest } from "../driver/requests.ts";
import type { Subscriptions } from "../driver/subscriptions.ts";
import {
  type InnerServer,
  type Internals,
  proposeBy,
  type Route,
} from "../interfaces/internals.ts";
import {
  type MembersWanted,
  type PeerStatus,
  Refused,
  type RequestError,
  type Status,
  Stopped,
} from "../interfaces/server.ts";
import type { Timing } from "../interfaces/timers.ts";
import { copyOfResponse } from "../outcomes/response-copy.ts";
import { tagged } from "../participation/codes.ts";
import { idsOf, nameOf, withNames } from "../participation/names.ts";
import type { Runtime } from "./runtime.ts";

/** Gives the driver a request, and waits for its answer. */
export type Ask<S, R> = <A>(
  make: (answer: Answer<A>) => ServerRequest<S, R>,
) => Effect.Effect<A, RequestError>;

export function requestsTo<S, R>(
  driver: Driver<S, R>,
  inbox: Runtime<S, R>["inbox"],
): { readonly enqueue: (request: ServerRequest<S, R>) => void; readonly ask: Ask<S, R> } {
  const enqueue = (request: ServerRequest<S, R>): void => {
    if (driver.hasStopped) driver.refuseAll([{ kind: "request", request }]);
    else inbox.offer({ kind: "request", request });
  };
  return { enqueue, ask: (make) => Effect.callback((resume) => enqueue(make(resume))) };
}

/** The server whose driver takes its inputs from `inbox`. */
export function serverOf<S, R>(
  id: ServerId,
  driver: Driver<S, R>,
  { electionTimeout }: Timing,
  { inbox, failed }: Pick<Runtime<S, R>, "inbox" | "failed">,
  subscriptions: Subscriptions<S, R>,
  stored: object | undefined,
  endings: Pick<Internals, "drain" | "dismissPeers">,
): InnerServer<S, R> {
  const { enqueue, ask } = requestsTo(driver, inbox);
  // `use` runs inside the driver's answer. By the time a fiber went on, commands may have run.
  const readBy = <A>(use: (state: S) => A): Effect.Effect<A, RequestError> =>
    ask((answer) => ({
      kind: "read",
      answer: (outcome) => answer(Effect.runSyncExit(Effect.map(outcome, use))),
    }));
  const inner: Internals<S, R> = {
    stored,
    route: Effect.sync(() => driver.route),
    whyNot: (activity) => driver.permissions.whyNot(activity),
    subscribe: (options) => subscriptions.open(options),
    onDemoted: (listener) => driver.onDemoted(listener),
    whileRead: (use) => readBy(() => use((it) => driver.pin(it))),
    pace: (parts) => driver.pace(parts),
    fields: () => driver.machineFields,
    checksRoundTrip: driver.checksRoundTrip,
    snapshotFailed: (error) => driver.snapshotFailed(error),
    ...endings,
    wrongState: () => driver.wrongState,
    mayHoldOnlyCopy: () => driver.mayHoldOnlyCopy,
    expectCrash: () => driver.expectCrash(),
    settle: Effect.callback((resume) => {
      const done = (): void => resume(Effect.void);
      if (driver.hasStopped) done();
      else inbox.offer({ kind: "stopping", done });
    }),
  };
  return {
    id,
    inner,
    propose: proposeBy<R>((command, answer) => void enqueue({ kind: "propose", command, answer })),
    read: ask<S>((answer) => ({ kind: "read", answer })),
    stale: Effect.sync(() => driver.machineState),
    readWith: (part) => readBy((state) => copyOfResponse(partOf(state, part))),
    staleWith: (part) => Effect.sync(() => copyOfResponse(partOf(driver.machineState, part))),
    subscribe: (options) => subscriptions.stream(options),
    changeMembers: (wanted) =>
      Effect.suspend(() =>
        changeMembers(driver, idsWanted(wanted, driver), electionTimeout, (members) =>
          ask((answer) => ({ kind: "propose-configuration", ...members, answer })),
        ),
      ),
    transfer: (to) =>
      ask((answer) => ({
        kind: "transfer-leadership",
        to: idsIn(driver.route, to)[0] ?? to,
        answer,
      })),
    takeSnapshot: Effect.map(
      ask<Snapshot>((answer) => ({ kind: "take-snapshot", answer })),
      (snapshot) => ({ ...snapshot, configuration: withNames(snapshot.configuration) }),
    ),
    status: Effect.sync(() => statusWithNames(driver.status)),
    counters: Effect.sync(() => driver.counters),
    failed: Deferred.await(failed),
  };
}

/** While a voter's new directory catches up, its name is a learner too. `peers` has that one. */
function statusWithNames(status: Status): Status {
  const isLatest = ({ id }: PeerStatus): boolean => (idsIn(status, nameOf(id)).at(-1) ?? id) === id;
  return {
    ...status,
    id: nameOf(status.id),
    leaderId: nameOf(status.leaderId),
    configuration: withNames(status.configuration),
    peers: status.peers.filter(isLatest).map((it) => ({ ...it, id: nameOf(it.id) })),
  };
}

function idsIn({ configuration }: Route, name: ServerId): readonly ServerId[] {
  return idsOf(name, memberIds(configuration));
}

/**
 * Of two ids with one name, the earlier is the voter. If only one is to stay, it is the one that
 * answers. What is no array is rejected later.
 */
function idsWanted<S, R>(wanted: MembersWanted, { route, fitness }: Driver<S, R>): MembersWanted {
  const { voters, learners, force = false } = wanted;
  if (!Array.isArray(voters) || !Array.isArray(learners)) return wanted;
  const learnerOf = (name: ServerId): ServerId => idsIn(route, name).at(-1) ?? name;
  const voterOf = (name: ServerId): ServerId => {
    const ids = idsIn(route, name);
    return ids.find((id) => learners.includes(name) || fitness.answers(id)) ?? ids[0] ?? name;
  };
  return { voters: Array.from(voters, voterOf), learners: Array.from(learners, learnerOf), force };
}

const POLL_MS = 10;
const CATCH_UP_MS = 100;

/**
 * A change of members, which waits out the moments in which the server itself is in the way.
 * A new voter's incarnation is bound within moments of its first connection: that may take
 * `bindingMs`. Such a record can put a learner that had caught up behind, for one round trip.
 * Its report that it has applied its log may take `bindingMs` too.
 */
export const changeMembers = Effect.fnUntraced(function* <S, R>(
  driver: Driver<S, R>,
  wanted: MembersWanted,
  bindingMs: number,
  propose: (members: Required<MembersWanted>) => Effect.Effect<void, RequestError>,
): Effect.fn.Return<void, RequestError> {
  const { voters, learners, force = false } = wanted;
  const change = propose({ voters, learners, force });
  if (force || !Array.isArray(voters)) return yield* change;
  let giveUpAt = CATCH_UP_MS;
  for (let waited = 0; ; waited += POLL_MS) {
    if (driver.awaitsIdentityOf(voters)) {
      const leaderId = nameOf(driver.status.id);
      if (waited >= bindingMs) return yield* new Refused({ reason: "not-caught-up", leaderId });
      giveUpAt += POLL_MS;
    } else {
      const error = yield* Effect.catch(Effect.as(change, null), Effect.succeed);
      if (error === null) return;
      const awaitsReport = error._tag === "Refused" && error.detail !== undefined;
      if (
        waited >= giveUpAt + (awaitsReport ? bindingMs : 0) ||
        !isBriefLag(error, driver.status, voters)
      )
        return yield* error;
    }
    yield* Effect.sleep(POLL_MS);
  }
});

function isBriefLag(error: RequestError, status: Status, voters: readonly ServerId[]): boolean {
  if (error._tag !== "Refused" || error.reason !== "not-caught-up") return false;
  return status.peers
    .filter(({ id }) => voters.includes(id) && status.configuration.learners.includes(id))
    .every(({ mode, hasDiverged }) => mode === "replicate" && !hasDiverged);
}

/** The service needs no such guard, because it asks for itself whether it may show its state. */
export function withoutWrongState<S, R, T extends InnerServer<S, R>>(
  server: T & InnerServer<S, R>,
): T {
  const guarded = <A>(read: Effect.Effect<A>): Effect.Effect<A> =>
    Effect.suspend(() => {
      const why = server.inner.wrongState();
      return why ? Effect.die(new Stopped(tagged(why))) : read;
    });
  const staleWith: InnerServer<S, R>["staleWith"] = (part) => guarded(server.staleWith(part));
  return { ...server, stale: guarded(server.stale), staleWith };
}
