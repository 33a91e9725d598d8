/**
 * The membership calls (thesis §4). The server that is called repeats an attempt at the leader.
 * Each attempt does what is still to do, judged by the committed members alone: so no leader
 * remembers a call, and any can go on with it. `member-call.ts` decides when to stop.
 */

import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { type Configuration, isMember, type ServerId } from "../../kernel/index.ts";
import { memberIds } from "../driver/request-batcher.ts";
import { refused } from "../driver/requests.ts";
import { type IdentityRecord, recordCommand, recordOf } from "../identity/record.ts";
import { FifoSemaphore } from "../interfaces/fifo-semaphore.ts";
import {
  type MemberChange,
  type MemberOptions,
  type Membership,
  type MembersWanted,
  NotLeader,
  OutcomeUnknown,
  type RequestError,
} from "../interfaces/server.ts";
import { ledgerCommand } from "../outcomes/ledger.ts";
import { isLaterId, nameOf } from "../participation/names.ts";
import type { LeaderCalls } from "./forwarding.ts";
import { type Attempt, callStateAt, decide, type Lag } from "./member-call.ts";
import {
  type Change,
  canonical,
  conflictOf,
  inputErrorOf,
  isAt,
  type MembershipParts,
  withIds,
} from "./member-rules.ts";
import { changeMembers } from "./server-handle.ts";

export function membershipOf<S, R>(parts: MembershipParts<S, R>, calls: LeaderCalls): Membership {
  const { driver, addresses } = parts;
  const lock = new FifoSemaphore(1);
  // An attempt keeps the lock until it ends, even if its caller has left.
  const attempt = calls.define("change-member", (change) =>
    Effect.flatMap(Effect.forkDetach(lock.use(1, attemptAt(parts, Object(change)))), Fiber.join),
  );
  const call = (wanted: Change, options?: MemberOptions): MemberChange => {
    const { learner = false, force = false, mayShareAddress = false, waitMs } = options ?? {};
    const change = { ...wanted, learner, force, mayShareAddress };
    return Effect.suspend(() => {
      const isTime = waitMs === undefined || (typeof waitMs === "number" && waitMs >= 0);
      const error = isTime ? inputErrorOf(parts, change) : "waitMs: expected a number from 0";
      if (error !== null) return refused("malformed", driver.route, error);
      return parts.queue.stage === "open"
        ? repeated(parts, change, attempt, waitMs)
        : parts.queue.stopping;
    });
  };
  return {
    addMember: (id, address, options) => call({ kind: "add", id, address }, options),
    promoteMember: (id, options) => call({ kind: "promote", id }, options),
    removeMember: (old, options) => call({ kind: "remove", old }, options),
    replaceMember: (old, id, address, options) =>
      call({ kind: "replace", old, id, address }, options),
    moveMember: (id, address, options) => call({ kind: "move", id, address }, options),
    setPeers: (peers) => addresses.configure(peers, driver.route.configuration),
  };
}

/**
 * A server that starts at another address than last time tells its cluster. Its peers dial that
 * address only while it is connected, so after all had moved, none would find another.
 */
export const announceMove = Effect.fnUntraced(function* <S, R>(
  { driver, link, electionTimeout }: MembershipParts<S, R>,
  { moveMember }: Membership,
): Effect.fn.Return<void> {
  const address = driver.admission.movedTo;
  if (address === undefined || /^(?:0\.0\.0\.0|\[::\]):/.test(address)) return;
  if (canonical(link, address) === null) return;
  const move = moveMember(nameOf(driver.route.id), address, { mayShareAddress: true });
  while (driver.status.removedAt === null) {
    if (yield* Effect.isSuccess(move)) return driver.admission.announced(address);
    yield* Effect.sleep(electionTimeout);
  }
});

const RETRY_MS = 50;

const repeated = Effect.fnUntraced(function* <S, R>(
  { driver, electionTimeout, now }: MembershipParts<S, R>,
  change: Change,
  attempt: (change: Change) => Effect.Effect<Lag | null, RequestError>,
  waitMs: number | undefined,
): Effect.fn.Return<void, RequestError> {
  const deadline = waitMs === undefined ? undefined : now() + waitMs;
  const call = { change, electionTimeout, deadline };
  for (let state = callStateAt(now()); ; yield* Effect.sleep(RETRY_MS)) {
    const outcome = yield* Effect.match(attempt({ ...change, isAdded: state.stage === "added" }), {
      onSuccess: (lag): Attempt => (lag === null ? { kind: "done" } : { kind: "lagging", lag }),
      onFailure: (error): Attempt => ({ kind: "failed", error }),
    });
    const decision = decide(call, state, outcome, driver.status, now());
    if (decision.kind === "succeed") return;
    if (decision.kind === "fail") return yield* decision.error;
    state = decision.state;
  }
});

/** One attempt at the leader. Null: all is done. A definite error has changed nothing. */
const attemptAt = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  asked: Change,
): Effect.fn.Return<Lag | null, RequestError> {
  const { driver, addresses } = parts;
  const members = yield* committedMembers(parts);
  const inputError = inputErrorOf(parts, asked);
  const change = inputError === null ? withIds(parts, asked, members) : asked;
  const error = inputError ?? conflictOf(parts, change, members);
  if (error !== null) return yield* refused("malformed", driver.route, error);
  const isReturn = asked.old === asked.id;
  const { kind, id, address, learner, isAdded, force = false } = change;
  const finished = finish(parts, members, change, isReturn);
  if (id === undefined || address === undefined) return yield* finished;
  const isNew = !isMember(members, id);
  if (!isNew && isReturn && !isAt(parts, id, address)) {
    const advice = "it needs no replacement. To move it, restart it with the new address";
    const detail = `${id} still runs at ${addresses.addressOf(id)}: ${advice}`;
    return { ...(yield* lagOf(parts, id, { reason: "malformed", detail })), isUnchanged: true };
  }
  const isKnown = isAdded || addresses.replicated(id) === address;
  if (!isKnown) yield* replicate(parts, members, id, address);
  if (!isNew) return yield* finished;
  const learners = [...members.learners.filter((it) => nameOf(it) !== asked.id), id];
  const added = become(parts, members, { voters: members.voters, learners, force });
  yield* isKnown ? added : Effect.mapError(added, inDoubt(`the address of ${id} was stored`));
  if (learner && kind === "add") return null;
  const rest = attemptAt(parts, { ...asked, isAdded: true });
  return yield* Effect.mapError(rest, inDoubt(`${id} was added as a learner`));
});

function become<S, R>(
  { driver, ask, electionTimeout }: MembershipParts<S, R>,
  basedOn: Configuration,
  wanted: MembersWanted,
): MemberChange {
  return changeMembers(driver, wanted, electionTimeout, (members) =>
    ask((answer) => ({ kind: "propose-configuration", ...members, basedOn, answer })),
  );
}

/** Once `id` is a member: promotes it, and removes `old`. */
const finish = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  members: Configuration,
  { kind, id, old, learner, force = false, isAdded }: Change,
  isReturn: boolean,
): Effect.fn.Return<Lag | null, RequestError> {
  const { voters, learners } = members;
  const voter = kind === "move" || learner ? undefined : id;
  // A voter takes the place of the other directory of its name.
  const stays = (it: ServerId): boolean =>
    nameOf(it) !== nameOf(old ?? null) && (it === voter || nameOf(it) !== nameOf(voter ?? null));
  const promoted = learners.filter((it) => it === voter);
  const changed = become(parts, members, {
    voters: [...voters.filter(stays), ...promoted],
    learners: learners.filter((it) => stays(it) && it !== voter),
    force,
  });
  if (voter === undefined || promoted.length === 0) {
    const isChecked = id !== undefined && !force && (id === voter || isReturn);
    const lag = isChecked ? yield* whyNotServing(parts, id) : null;
    if (lag === null && !memberIds(members).every(stays)) yield* changed;
    const isUnderWay = isAdded || (isChecked && isLaterId(id) && parts.driver.fitness.answers(id));
    return lag && { ...lag, isUnchanged: !(isUnderWay && learner) };
  }
  // A good report may be that of an earlier run, if the learner has only just been restarted.
  const { fitness } = parts.driver;
  const needsNews = !force && fitness.answers(voter) && fitness.flawOf(voter) === null;
  if (needsNews && !(yield* waitFor(parts, fitness.listenTo(voter))))
    return yield* lagOf(parts, voter, { reason: "silent" });
  return yield* Effect.catch(Effect.as(changed, null), (error) => {
    const isLag = error._tag === "Refused" && ["silent", "not-caught-up"].includes(error.reason);
    return isLag ? lagOf(parts, voter, error) : Effect.fail(error);
  });
});

const lagOf = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  id: ServerId,
  { reason, detail }: Pick<Lag, "reason" | "detail">,
): Effect.fn.Return<Lag> {
  const { driver } = parts;
  const hasDiverged = yield* confirmsDivergence(parts, id);
  const { peers, lastIndex } = driver.status;
  const peer = peers.find((it) => it.id === id);
  const { matchIndex = 0, appliedIndex = 0 } = peer ?? {};
  const takesSnapshot = peer !== undefined && driver.requests.timeouts.takesSnapshot(peer);
  const progress = { matchIndex, appliedIndex, lastIndex, takesSnapshot, hasDiverged };
  const { fitness } = driver;
  const why = hasDiverged ? fitness.flawOf(id) : fitness.snapshotFailureOf(id, matchIndex);
  if (why !== null) return { reason: "not-caught-up", detail: nameOf(why), ...progress };
  return { reason, ...(detail && { detail: nameOf(detail) }), ...progress };
});

/**
 * A divergence ends the call, so a new report must confirm it. The last report of `id` may come
 * from a data directory that has been replaced by a healthy one since.
 */
const confirmsDivergence = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  id: ServerId,
): Effect.fn.Return<boolean> {
  const { driver } = parts;
  const hasDiverged = (): boolean =>
    driver.fitness.differs(id) || driver.status.peers.some((it) => it.id === id && it.hasDiverged);
  if (!hasDiverged()) return false;
  return (yield* waitFor(parts, driver.fitness.listenForReport(id))) && hasDiverged();
});

/** That it is a member already is not enough: it may have lost its disk a moment ago. */
const whyNotServing = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  id: ServerId,
): Effect.fn.Return<Lag | null> {
  const { fitness, route } = parts.driver;
  if (id === route.id) return null;
  const hasSpoken = yield* waitFor(parts, fitness.listenTo(id));
  const advice = "start it if it is down, and read its status";
  const detail = hasSpoken ? fitness.flawOf(id) : `${id} is a member, but is silent: ${advice}`;
  if (detail === null) return null;
  return yield* lagOf(parts, id, { reason: hasSpoken ? "not-caught-up" : "silent", detail });
});

/** Whether `hasHappened` becomes true within an election timeout. */
const waitFor = Effect.fnUntraced(function* <S, R>(
  { electionTimeout }: MembershipParts<S, R>,
  hasHappened: () => boolean,
): Effect.fn.Return<boolean> {
  for (let ms = 0; !hasHappened() && ms < electionTimeout; ms += RETRY_MS) {
    yield* Effect.sleep(RETRY_MS);
  }
  return hasHappened();
});

/** No failure is definite after something was `done`. */
export function inDoubt(done: string): (error: { readonly message: string }) => OutcomeUnknown {
  return (error) =>
    error instanceof OutcomeUnknown
      ? error
      : new OutcomeUnknown({ message: `${nameOf(done)}, then: ${error.message}` });
}

/** After the read, this leader has applied all earlier changes and records. */
const committedMembers = Effect.fnUntraced(function* <S, R>({
  driver,
  ask,
}: MembershipParts<S, R>): Effect.fn.Return<Configuration, RequestError> {
  yield* ask<S>((answer) => ({ kind: "read", answer }));
  const { role, leaderId } = driver.route;
  if (role !== "leader") return yield* new NotLeader({ leaderId: nameOf(leaderId) });
  return driver.settledMembers ?? (yield* refused("change-in-progress", driver.route));
});

/** Commits the address of `id`, and the configured ones of members that have no other yet. */
function replicate<S, R>(
  { driver, ask, addresses: book, link }: MembershipParts<S, R>,
  members: Configuration,
  id: ServerId,
  address: string,
): Effect.Effect<unknown, RequestError> {
  const configured = memberIds(members)
    .filter((it) => book.replicated(it) === undefined)
    .map((it) => [it, book.addressOf(it) ?? ""] as const)
    .filter(([, list]) => list.split(",").every((it) => canonical(link, it) !== null));
  const addresses = Object.fromEntries([...configured, [id, address]]);
  const { clusterId } = driver.status;
  // Any record but one of the ledger would give a cluster without an id this one.
  const record = clusterId
    ? { id: clusterId, incarnations: {} }
    : (recordOf(ledgerCommand("none", { kind: "checkpoint" })) as IdentityRecord);
  const command = recordCommand({ ...record, addresses });
  return ask<R>((answer) => ({ kind: "propose", command, isRecord: true, answer }));
}
