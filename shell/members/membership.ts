/**
 * The membership calls (thesis §4). The server that is called repeats an attempt at the leader.
 * `member-attempt.ts` is the leader's part, and `member-call.ts` decides when to stop.
 */

import { refused } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Route } from "../base/status.ts";
import type { Cancel, Result, Task } from "../base/task.ts";
import { DONE } from "../base/task.ts";
import { NO_LEADER } from "../calls/answer-format.ts";
import type { Policy } from "../calls/call.ts";
import { repeated } from "../calls/call.ts";
import type { LeaderCalls } from "../calls/forwarding.ts";
import { leaderToAsk } from "../calls/forwarding.ts";
import type { MemberCalls, MemberOptions } from "../interfaces/membership.ts";
import { attemptsInTurn } from "./member-attempt.ts";
import { type Attempt, callStateAt, decide, type Lag } from "./member-call.ts";
import type { Change, MembersHost } from "./member-rules.ts";
import { canonical, inputErrorOf } from "./member-rules.ts";

const CHANGE_MEMBER = "change-member";
/** The pause between two attempts. Only the leader knows when a learner has caught up. */
const PAUSE_MS = 50;

export function membershipOf(host: MembersHost, leaderCalls: LeaderCalls): MemberCalls<Task<void>> {
  const attemptHere = attemptsInTurn(host);
  leaderCalls.define(CHANGE_MEMBER, (change) => attemptHere(Object(change)));
  const attempt = (change: Change, route: Route): Task<Lag | null> => {
    const leaderId = leaderToAsk(route);
    return leaderId === null
      ? attemptHere(change)
      : leaderCalls.ask(leaderId, CHANGE_MEMBER, change);
  };
  const call = (wanted: Change, options?: MemberOptions): Task<void> => {
    const { learner = false, force = false, mayShareAddress = false, waitMs } = options ?? {};
    const change = { ...wanted, learner, force, mayShareAddress };
    return repeated(host, () => {
      const isTime = waitMs === undefined || (typeof waitMs === "number" && waitMs >= 0);
      const error = isTime ? inputErrorOf(host, change) : "waitMs: expected a number from 0";
      if (error !== null) return (it) => it.end(refused("malformed", it.route, error));
      if (host.queue.stage !== "open") return (it) => host.queue.refuse(it);
      return policyOf(host, change, attempt, waitMs);
    });
  };
  return {
    addMember: (id, address, options) => call({ kind: "add", id, address }, options),
    promoteMember: (id, options) => call({ kind: "promote", id }, options),
    removeMember: (old, options) => call({ kind: "remove", old }, options),
    replaceMember: (old, id, address, options) =>
      call({ kind: "replace", old, id, address }, options),
    moveMember: (id, address, options) => call({ kind: "move", id, address }, options),
    setPeers: (peers) => host.addresses.configure(peers, host.route().configuration),
  };
}

function policyOf(
  { clock, route, electionTimeout }: MembersHost,
  change: Change,
  attempt: (change: Change, route: Route) => Task<Lag | null>,
  waitMs: number | undefined,
): Policy<void> {
  const deadline = waitMs === undefined ? undefined : clock.now() + waitMs;
  const limits = { change, electionTimeout, deadline };
  let state = callStateAt(clock.now());
  return (call) =>
    call.await(attempt({ ...change, isAdded: state.stage === "added" }, call.route), (result) => {
      const decision = decide(limits, state, attemptOf(result), route(), clock.now());
      if (decision.kind === "succeed") return call.end(DONE);
      if (decision.kind === "fail") return call.end({ error: decision.error });
      state = decision.state;
      call.retry(PAUSE_MS);
    });
}

function attemptOf(result: Result<Lag | null>): Attempt {
  if ("error" in result) return { kind: "failed", error: result.error };
  return result.value === null ? { kind: "done" } : { kind: "lagging", lag: result.value };
}

/**
 * A server that starts at another address than last time tells its cluster. Its peers dial that
 * address only while it is connected, so after all had moved, none would find another.
 */
export function announceMove(
  host: MembersHost,
  { moveMember }: MemberCalls<Task<void>>,
): Cancel | undefined {
  const { admission, link, route, electionTimeout } = host;
  const address = admission.movedTo;
  if (address === undefined || /^(?:0\.0\.0\.0|\[::\]):/.test(address)) return undefined;
  if (canonical(link, address) === null) return undefined;
  const move = moveMember(nameOf(route().id), address, { mayShareAddress: true });
  const policy: Policy<void> = (call) => {
    if (call.route.removedAt !== null) return call.end({ error: NO_LEADER });
    call.await(move, (result) =>
      "error" in result ? call.retry(electionTimeout) : call.end(DONE),
    );
  };
  return repeated(
    host,
    () => policy,
  )((result) => "value" in result && admission.announced(address));
}
