/**
 * The membership calls (thesis §4). The server that is called repeats an attempt at the leader.
 * Each attempt does what is still to do, judged by the committed members alone: so no leader
 * remembers a call, and any can go on with it.
 */

import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { type Configuration, isMember, type ServerId } from "../../kernel/index.ts";
import { afterAttempt } from "../../state-machine/retry-rule.ts";
import type { Driver } from "../driver/driver.ts";
import { expectedName, isName, namesIn, reusedNameText } from "../driver/request-batcher.ts";
import { refused } from "../driver/requests.ts";
import type { AddressBook } from "../identity/address-book.ts";
import { type IdentityRecord, recordCommand, recordOf } from "../identity/record.ts";
import { FifoSemaphore } from "../interfaces/fifo-semaphore.ts";
import {
  type MemberChange,
  type MemberOptions,
  type Membership,
  NotLeader,
  OutcomeUnknown,
  type Refused,
  type RequestError,
  removalText,
  type Status,
} from "../interfaces/server.ts";
import type { Transport } from "../interfaces/services.ts";
import { ledgerCommand } from "../outcomes/ledger.ts";
import { tagged } from "../participation/codes.ts";
import type { CallQueue } from "./call-queue.ts";
import { endingOf } from "./endings.ts";
import type { LeaderCalls } from "./forwarding.ts";
import { type Ask, changeMembers } from "./server-handle.ts";

/** `id` is to be a member, and `old` none. A removal has only `old`. */
interface Change extends Omit<MemberOptions, "waitMs"> {
  readonly kind: "add" | "promote" | "remove" | "replace" | "move";
  readonly id?: ServerId;
  readonly address?: string;
  readonly old?: ServerId;
  /** An earlier attempt has added `id`. If another call has removed it since, that stands. */
  readonly isAdded?: boolean;
}

/** The kernel has refused to promote a learner, which is so far. */
interface Lag extends Pick<Refused, "reason" | "detail"> {
  readonly matchIndex: number;
  readonly lastIndex: number;
  readonly takesSnapshot: boolean;
}

export interface MembershipParts<S, R> {
  readonly driver: Driver<S, R>;
  readonly ask: Ask<S, R>;
  readonly queue: CallQueue;
  readonly addresses: AddressBook;
  readonly transport: Transport["Service"];
  readonly electionTimeout: number;
}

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

const RETRY_MS = 50;

const repeated = Effect.fnUntraced(function* <S, R>(
  { driver, electionTimeout }: MembershipParts<S, R>,
  change: Change,
  attempt: (change: Change) => Effect.Effect<Lag | null, RequestError>,
  waitMs: number | undefined,
): Effect.fn.Return<void, RequestError> {
  const patienceMs = Math.max(10_000, 20 * electionTimeout);
  const startedAt = performance.now();
  const isOver = (since: number, ms: number): boolean =>
    waitMs === undefined
      ? performance.now() - since >= ms
      : performance.now() - startedAt >= waitMs;
  let [answeredAt, progressAt, silentAt] = [startedAt, startedAt, Infinity];
  let [matchIndex, isAdded, isInDoubt] = [0, false, false];
  for (; ; yield* Effect.sleep(RETRY_MS)) {
    const result = yield* Effect.result(attempt({ ...change, isAdded }));
    let error: RequestError;
    if (result._tag === "Success") {
      const lag = result.success;
      if (lag === null) return;
      answeredAt = performance.now();
      if (lag.matchIndex > matchIndex || lag.takesSnapshot) progressAt = answeredAt;
      matchIndex = Math.max(matchIndex, lag.matchIndex);
      isAdded = change.kind !== "promote";
      if (!isOver(progressAt, 3 * patienceMs)) continue;
      if (isAdded) return yield* new OutcomeUnknown({ message: lagText(change, lag) });
      error = yield* Effect.flip(refused(lag.reason, driver.route, lag.detail));
    } else {
      error = result.failure;
      const { status } = driver;
      if (isOwnRemoval(change, status)) return;
      const isRemoved = status.removedAt !== null;
      if (error._tag === "NotLeader" && isRemoved) {
        const detail = `${status.id} ${removalText(status)}`;
        error = yield* Effect.flip(refused("malformed", status, detail));
      }
      const reason = error._tag === "Refused" ? error.reason : null;
      // A new leader may not have heard all its peers yet.
      if (reason === "silent") silentAt = Math.min(silentAt, performance.now());
      const isNewSilence = reason === "silent" && performance.now() < silentAt + electionTimeout;
      const hasTime = !isOver(answeredAt, patienceMs);
      const call = { isInDoubt, isIdempotent: true, hasTime, isRemoved };
      const next = afterAttempt(call, isNewSilence ? "passing" : endingOf(error));
      isInDoubt = next.isInDoubt;
      if (next.action === "retry") continue;
    }
    if (!isAdded && !isInDoubt) return yield* error;
    const what = isAdded ? `${change.id} was added as a learner` : "the change may have begun";
    const advice = "see the members in the status, and repeat the call at one of them";
    const message = `${what}, then: ${error.message}; ${advice}`;
    const code = "code" in error ? error.code : undefined;
    return yield* new OutcomeUnknown(tagged({ message, code }));
  }
});

/** No leader answers a server that it has removed. */
function isOwnRemoval({ id, old, learner }: Change, own: Status): boolean {
  if (old !== own.id || own.removedAt === null || own.lastIndex === 0) return false;
  return id === undefined || own.configuration[learner ? "learners" : "voters"].includes(id);
}

function lagText({ id, address, old }: Change, { matchIndex, lastIndex }: Lag): string {
  const has = `has ${matchIndex} of ${lastIndex} entries so far and did not catch up in time`;
  const stays = `it stays a learner, which is sent the log${old ? `, and ${old} a voter` : ""}`;
  const look = `see that ${id} runs, is reached at ${address} and reaches the others`;
  const advice = `${look}, then ask again or remove it`;
  return `${id} was added as a learner, then: it ${has}: ${stays}; ${advice}`;
}

/** One attempt at the leader. Null: all is done. A definite error has changed nothing. */
const attemptAt = Effect.fnUntraced(function* <S, R>(
  parts: MembershipParts<S, R>,
  change: Change,
): Effect.fn.Return<Lag | null, RequestError> {
  const { driver, ask, addresses } = parts;
  const { kind, id, address, old, learner, force = false, isAdded } = change;
  const members = yield* committedMembers(parts);
  const error = inputErrorOf(parts, change) ?? conflictOf(parts, change, members);
  if (error !== null) return yield* refused("malformed", driver.route, error);
  const { voters, learners } = members;
  const become = (voters: readonly ServerId[], learners: readonly ServerId[]): MemberChange =>
    changeMembers(driver, { voters, learners, force }, parts.electionTimeout, (wanted) =>
      ask((answer) => ({ kind: "propose-configuration", ...wanted, basedOn: members, answer })),
    );
  if (id !== undefined && address !== undefined && !isAdded) {
    const isNew = !isMember(members, id);
    const isKnown = addresses.replicated(id) === address;
    if (!isKnown) yield* replicate(parts, members, id, address);
    if (isNew) {
      const added = become(voters, [...learners, id]);
      yield* isKnown ? added : Effect.mapError(added, inDoubt(`the address of ${id} was stored`));
      if (learner && old === undefined) return null;
      const rest = attemptAt(parts, { ...change, isAdded: true });
      return yield* Effect.mapError(rest, inDoubt(`${id} was added as a learner`));
    }
  }
  const promoted = learners.filter((it) => it === id && kind !== "move" && !learner);
  if (promoted.length === 0 && (old === undefined || !isMember(members, old))) return null;
  const changed = become(
    [...voters.filter((it) => it !== old), ...promoted],
    learners.filter((it) => it !== old && !promoted.includes(it)),
  );
  return yield* Effect.catch(
    Effect.as(changed, null),
    (error): Effect.Effect<Lag, RequestError> => {
      if (error._tag !== "Refused") return Effect.fail(error);
      const { reason, detail } = error;
      const { peers, lastIndex } = driver.status;
      const peer = peers.find((it) => promoted.includes(it.id));
      if (!peer || (reason !== "silent" && reason !== "not-caught-up")) return Effect.fail(error);
      const takesSnapshot = driver.requests.timeouts.takesSnapshot(peer);
      const { matchIndex } = peer;
      return Effect.succeed({
        reason,
        ...(detail && { detail }),
        matchIndex,
        lastIndex,
        takesSnapshot,
      });
    },
  );
});

/** No failure is definite after something was `done`. */
export function inDoubt(done: string): (error: { readonly message: string }) => OutcomeUnknown {
  return (error) =>
    error instanceof OutcomeUnknown
      ? error
      : new OutcomeUnknown({ message: `${done}, then: ${error.message}` });
}

/** After the read, this leader has applied all earlier changes and records. */
const committedMembers = Effect.fnUntraced(function* <S, R>({
  driver,
  ask,
}: MembershipParts<S, R>): Effect.fn.Return<Configuration, RequestError> {
  yield* ask<S>((answer) => ({ kind: "read", answer }));
  const { role, leaderId } = driver.route;
  if (role !== "leader") return yield* new NotLeader({ leaderId });
  return driver.settledMembers ?? (yield* refused("change-in-progress", driver.route));
});

/** Commits the address of `id`, and the configured ones of members that have no other yet. */
function replicate<S, R>(
  { driver, ask, addresses: book, transport }: MembershipParts<S, R>,
  members: Configuration,
  id: ServerId,
  address: string,
): Effect.Effect<unknown, RequestError> {
  if (driver.mayMisreadRecords) {
    return refused("not-ready", driver.route, "all members must run release 0.2.0 or a later one");
  }
  const configured = namesIn(members)
    .filter((it) => book.replicated(it) === undefined)
    .map((it) => [it, book.addressOf(it) ?? ""] as const)
    .filter(([, list]) => list.split(",").every((it) => canonical(transport, it) !== null));
  const addresses = Object.fromEntries([...configured, [id, address]]);
  const { clusterId } = driver.status;
  // Any record but one of the ledger would give a cluster without an id this one.
  const record = clusterId
    ? { id: clusterId, incarnations: {} }
    : (recordOf(ledgerCommand("none", { kind: "checkpoint" })) as IdentityRecord);
  const command = recordCommand({ ...record, addresses });
  return ask<R>((answer) => ({ kind: "propose", command, isRecord: true, answer }));
}

/** Credentials carry all names and addresses, several times a second. */
const MAX_CHARS = 300;

function canonical(transport: Transport["Service"], address: unknown): string | null {
  if (typeof address !== "string" || !isName(address) || address.length > MAX_CHARS) return null;
  return transport.canonicalAddress ? transport.canonicalAddress(address) : address;
}

const NEEDS: Readonly<Record<Change["kind"], readonly ("old" | "id" | "address")[]>> = {
  add: ["id", "address"],
  promote: ["id"],
  remove: ["old"],
  replace: ["old", "id", "address"],
  move: ["id", "address"],
};

/** What is wrong with a change, whoever the members are; null if nothing is. */
function inputErrorOf<S, R>({ transport }: MembershipParts<S, R>, change: Change): string | null {
  if (!Object.hasOwn(NEEDS, change.kind)) return `${change.kind} is no change of a member`;
  for (const field of ["old", "id", "address"] as const) {
    const value = change[field];
    if (value === undefined && !NEEDS[change.kind].includes(field)) continue;
    if (field === "address" && canonical(transport, value) === null) {
      const got = typeof value === "string" ? `, got "${value.slice(0, MAX_CHARS)}"` : "";
      return `the address of ${change.id}: expected a text such as "10.0.0.4:9101"${got}`;
    }
    if (value === undefined || !isName(value)) return expectedName(value);
    if (value.length > MAX_CHARS) return `a name has at most ${MAX_CHARS} characters`;
  }
  const flags = ["learner", "force", "mayShareAddress"] as const;
  const flag = flags.find((it) => typeof change[it] !== "boolean");
  if (flag !== undefined) return `${flag}: expected true or false`;
  return change.id === change.old ? `${change.id} cannot replace itself` : null;
}

/** Why `members` cannot be changed in this way; null if they can be, or have been. */
function conflictOf<S, R>(
  { driver, addresses, transport }: MembershipParts<S, R>,
  { kind, id, address, old, learner, isAdded, mayShareAddress }: Change,
  members: Configuration,
): string | null {
  const { voters, learners } = members;
  const wasRemoved = (it: ServerId): boolean => driver.requests.members.wasRemoved(it);
  if (old !== undefined && !isMember(members, old)) {
    const isDone = id === undefined || (learner ? learners : voters).includes(id);
    if (!isDone || !wasRemoved(old)) return `${old} is not a member`;
  } else if (old !== undefined && id !== undefined) {
    if (voters.includes(id)) return `${id} is a voter already: remove ${old} instead`;
    if (learners.includes(old) !== learner)
      return `${old} is a ${learner ? "voter" : "learner"}: give the option learner: ${!learner}`;
  } else if (voters.length === 1 && voters[0] === old) {
    return `${old} is the only voter: it cannot be removed`;
  }
  if (id === undefined) return null;
  if (!isMember(members, id)) {
    if (kind === "promote" || kind === "move" || isAdded) return `${id} is not a member`;
    if (wasRemoved(id)) return reusedNameText(id);
    const own = driver.route.id;
    if (transport.canonicalAddress && addresses.addressOf(own)?.endsWith(":0"))
      return `${own} has port 0, so ${id} could not reach it: start ${own} with a fixed port`;
  }
  if (address === undefined || isAdded) return null;
  const isAt = (member: ServerId): boolean =>
    addresses.addressOf(member) === address ||
    (addresses.addressOf(member) ?? "")
      .split(",")
      .some((it) => canonical(transport, it) === canonical(transport, address));
  if (isMember(members, id) && isAt(id)) return null;
  const present = isMember(members, id) && kind !== "move" && addresses.addressOf(id);
  if (present) return `${id} is a member already, at ${present}: moveMember changes its address`;
  const other = namesIn(members).find((it) => it !== old && isAt(it));
  const isTaken = other !== undefined && transport.canonicalAddress && !mayShareAddress;
  return isTaken ? `${address} is the address of ${other}` : null;
}
