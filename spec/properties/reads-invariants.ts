/**
 * How servers answer reads (thesis §6.4), and when a leader may answer under a lease (§6.4.1).
 * TLA+: the `...Prop` of `tla/Raft.tla`.
 */
import {
  configurationOf,
  type Effect,
  isQuorum,
  type LeaderReads,
  leaseRequestOf,
  type ReadName,
  roundOf,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import { sameData } from "../statement/same-data.ts";
import { sameConfiguration } from "./logs.ts";
import { type Always, invariant, type KernelStep, whileUp } from "./property.ts";
import { hearsLeader, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

function readsOf({ role }: State): LeaderReads | null {
  return role.kind === "leader" ? role.reads : null;
}

function isSame(a: ReadName, b: ReadName): boolean {
  return a.origin === b.origin && a.read === b.read;
}

function isSameList(a: readonly ReadName[], b: readonly ReadName[]): boolean {
  return a.length === b.length && a.every((name, i) => isSame(name, b[i] as ReadName));
}

/** The reads that a leader answers in this step, its own and those of others. */
function answeredBy({ before, effects, config }: KernelStep): readonly ReadName[] {
  if (before.role.kind !== "leader") return [];
  return effects.flatMap((effect): readonly ReadName[] => {
    if (effect.kind === "read-ready") return [{ origin: config.id, read: effect.read }];
    if (effect.kind !== "send" || effect.message.kind !== "read-index-response") return [];
    return [{ origin: effect.message.to, read: effect.message.read }];
  });
}

/** The peers that have confirmed the running round, in this step or before. */
function confirming(step: KernelStep): readonly ServerId[] {
  const round = readsOf(step.before)?.round ?? null;
  const message = received(step);
  if (round === null) return [];
  const isAnswer =
    message?.kind === "heartbeat-response" &&
    message.term === step.before.currentTerm &&
    isSameList(roundOf(step.config.id, message.context), round.context);
  return isAnswer ? [...round.acknowledgedBy, message.from] : round.acknowledgedBy;
}

/** The read that a server is asked for in this step, by its own client or as a leader; or null. */
function askedIn(step: KernelStep): ReadName | null {
  const { event, config, before } = step;
  if (event.kind === "read") return { origin: config.id, read: event.read };
  const message = received(step);
  const isLeaders = before.role.kind === "leader" && message?.term === before.currentTerm;
  if (message?.kind !== "read-index-request" || !isLeaders) return null;
  return { origin: message.from, read: message.read };
}

/** The reads that a server has not answered. Those of a follower are its own clients'. */
function pendingAt({ role }: State, id: ServerId): readonly ReadName[] {
  if (role.kind === "follower") return role.reads.map((read) => ({ origin: id, read }));
  return role.kind === "leader" ? [...(role.reads.round?.reads ?? []), ...role.reads.waiting] : [];
}

/**
 * The lowest and the highest index at which the server may answer its own client's `read` in this
 * step. Null if it may not answer: it does not lead, and the step brings no leader's answer.
 */
function indexesFor(step: KernelStep, read: string): readonly [number, number] | null {
  const { config, before, after } = step;
  if (before.role.kind === "leader") {
    const { round } = before.role.reads;
    const isInRound = round?.reads.some((name) => isSame(name, { origin: config.id, read }));
    // A step that leaves a joint configuration may commit twice, and begin a round in between.
    const first = step.effects.find((it) => it.kind === "apply")?.entries.at(-1)?.index;
    return [round && isInRound ? round.index : (first ?? after.commitIndex), after.commitIndex];
  }
  const answer = received(step);
  const isAnswer = answer?.kind === "read-index-response" && answer.read === read;
  return isAnswer ? [answer.index, answer.index] : null;
}

function isHeartbeat(effect: Effect): boolean {
  return effect.kind === "send" && effect.message.kind === "heartbeat-request";
}

function startsLeaseTimer(effect: Effect): boolean {
  return effect.kind === "reset-timer" && effect.timer === "lease";
}

export const readsInvariants: readonly Always[] = [
  invariant(
    "step",
    "Reads Are Confirmed By A Quorum",
    "A leader answers a read only after a quorum has confirmed it since the read was asked, or " +
      "under a lease (thesis §6.4).",
    (fail, step) => {
      const { before, after, config } = step;
      const round = readsOf(before)?.round ?? null;
      const isInRound = (name: ReadName): boolean =>
        round?.reads.some((other) => isSame(other, name)) === true;
      const mayBeLeased = readsOf(before)?.lease === true || readsOf(after)?.lease === true;
      const asked = config.pairReads ? askedIn(step) : null;
      return answeredBy(step).every((name) => {
        // A follower confirms its own read by asking for it.
        const asker = asked !== null && isSame(asked, name) ? [name.origin] : [];
        const members = [...new Set([config.id, ...(isInRound(name) ? confirming(step) : asker)])];
        return (
          (!isInRound(name) && mayBeLeased) ||
          isQuorum(configurationOf(after), members) ||
          fail`${SERVER} answers read ${name.read}, which only ${members} confirmed`
        );
      });
    },
  ),
  invariant(
    "step",
    "A Read Waits For Its Index",
    "A leader answers a read at its commit index of when the read's round began, or a later one. " +
      "A follower answers the read that its leader names, at the leader's index (thesis §6.4).",
    (fail, step) =>
      step.effects.every((effect) => {
        if (effect.kind !== "read-ready") return true;
        const { read, index } = effect;
        const range = indexesFor(step, read);
        if (range === null) return fail`${SERVER} answers read ${read} without its leader`;
        const nearest = Math.max(range[0], Math.min(index, range[1]));
        return (
          index === nearest ||
          fail`${SERVER} answers read ${read} at index ${index}, not ${nearest}`
        );
      }),
  ),
  invariant(
    "step",
    "A Lease Starts With Its Round",
    "The lease timer starts when a round begins, before its heartbeats leave. Only a round that " +
      "began with the timer gives a lease, and nothing prolongs that lease (thesis §6.4.1).",
    (fail, { before, after, effects }) => {
      const [was, is] = [readsOf(before), readsOf(after)];
      const first = effects.find((it) => startsLeaseTimer(it) || isHeartbeat(it));
      const isStarted = first !== undefined && startsLeaseTimer(first);
      const isNewRound =
        is?.round?.givesLease === true && !sameData(is.round.context, was?.round?.context);
      const isNewLease = is?.lease === true && was?.lease !== true;
      const keepsRound = is?.round?.givesLease === true && !isNewRound;
      // A change of members ends a lease, and a lone voter may get the next in the same step.
      const keepsLease =
        is?.lease === true &&
        !isNewLease &&
        sameConfiguration(configurationOf(before), configurationOf(after));
      if ((keepsRound || keepsLease) && effects.some(startsLeaseTimer)) {
        return fail`${SERVER} restarts its lease timer, although no new round asks for promises`;
      }
      return (
        ((!isNewRound || isStarted) && (!isNewLease || isStarted || !!was?.round?.givesLease)) ||
        fail`${SERVER} ${isNewLease ? "has a lease" : "begins a round"} without the lease timer`
      );
    },
  ),
  invariant(
    "step",
    "A Lease Ends In Time",
    "No lease is left when the lease timer runs out, or when other members may elect " +
      "(thesis §6.4.1).",
    (fail, { before, event, after, effects }) => {
      const isChanged = !sameConfiguration(configurationOf(before), configurationOf(after));
      if (event.kind !== "lease-timeout" && !isChanged) return true;
      const reads = readsOf(after);
      const isLeased = reads?.lease === true || reads?.round?.givesLease === true;
      return (
        !isLeased ||
        effects.some(startsLeaseTimer) ||
        fail`${SERVER} keeps its lease although ${isChanged ? "the members change" : "it ran out"}`
      );
    },
  ),
  invariant(
    "step",
    "A Told Target Costs The Term's Leases",
    "A leader that uses leases remembers for the rest of its term that it told another server to " +
      "campaign: that server may obey at any later time (thesis §4.2.3).",
    (fail, step) => {
      const { before, after, config } = step;
      if (after.role.kind !== "leader" || !config.leaseReads || !config.checkQuorum) return true;
      const sendsTimeoutNow = sends(step).some(
        ({ message }) => message.kind === "timeout-now-request",
      );
      const hadSentTimeoutNow = before.role.kind === "leader" && before.role.sentTimeoutNow;
      return (
        after.role.sentTimeoutNow ||
        !(sendsTimeoutNow || hadSentTimeoutNow) ||
        fail`${SERVER} forgets that it told another server to campaign in term
          ${after.currentTerm}`
      );
    },
  ),
  invariant(
    "step",
    "A Lease Rests On Promises",
    "Each heartbeat of a round that may give a lease asks for a promise. A follower notes it, " +
      "runs its election timers for that long, and keeps it until they run out (thesis §6.4.1).",
    (fail, step) => {
      const { before, after, event, effects, config } = step;
      const round = readsOf(after)?.round;
      const wanted = config.minimumElectionTimeout ?? 0;
      const isLeftOut = sends(step).some(
        ({ message }) =>
          message.kind === "heartbeat-request" &&
          round?.givesLease &&
          leaseRequestOf(message) !== wanted,
      );
      if (isLeftOut) return fail`${SERVER} wants a lease, and asks for no promise of ${wanted} ms`;
      const message = received(step);
      const isHeard = message?.kind === "heartbeat-request" && hearsLeader(step);
      const asked = isHeard ? leaseRequestOf(message) : null;
      const isOver = event.kind === "minimum-election-timeout" && before.leaderContact;
      const kept = isOver ? undefined : before.leasePromise;
      const due = asked === null ? kept : Math.max(asked, kept ?? 0);
      const isLong = (timer: string): boolean =>
        effects.some(
          (it) =>
            it.kind === "reset-timer" && it.timer === timer && (it.atLeast ?? 0) >= (asked ?? 0),
        );
      if (asked !== null && !(isLong("election") && isLong("minimum-election"))) {
        return fail`${SERVER} starts a timer that is shorter than its promise`;
      }
      return (
        after.leasePromise === due ||
        fail`${SERVER} notes the promise ${after.leasePromise ?? "none"}, not ${due ?? "none"}`
      );
    },
  ),
  invariant(
    "step",
    "A Read Is Taken To The Leader",
    "A follower forwards a read to the leader at once, and again when its heartbeat timer " +
      "runs out, but at no other time (thesis §6.4).",
    (fail, step) => {
      const { after, event } = step;
      const { role, leaderId } = after;
      if (role.kind !== "follower") return true;
      const isAsked = event.kind === "read" && !sameData(role, step.before.role);
      const due = event.kind === "heartbeat-timeout" ? role.reads : isAsked ? [event.read] : [];
      const forwarded = sends(step).flatMap(({ message }) =>
        message.kind === "read-index-request" && message.to === leaderId ? [message.read] : [],
      );
      const needless = forwarded.find((read) => !due.includes(read));
      if (needless !== undefined) {
        return fail`${SERVER} forwards read ${needless} again before it can know that it was lost`;
      }
      return due.every(
        (read) =>
          forwarded.includes(read) ||
          fail`${SERVER} does not forward read ${read} to ${leaderId ?? "a leader"}`,
      );
    },
  ),
  invariant(
    "step",
    "Reads Are Taken Within Limits",
    "A server takes a read if it is new, few enough of the server that asks are pending, and a " +
      "leader is known, and only then (§6.4).",
    (fail, step) => {
      const asked = askedIn(step);
      if (asked === null) return true;
      const { config, before, after } = step;
      const pending = pendingAt(before, config.id).filter(({ origin }) => origin === asked.origin);
      const isNew = !pending.some((name) => isSame(name, asked));
      const hasLeader = before.role.kind === "leader" || before.leaderId !== null;
      // The first kernels had no limit, and there are journals of them.
      const isFull = pending.length >= config.maxPendingReads;
      const mustTake = isNew && hasLeader && !isFull;
      const isAnswered = step.effects.some(
        (it) => it.kind === "read-ready" && it.read === asked.read,
      );
      const open = [...pendingAt(after, config.id), ...answeredBy(step)];
      const isTaken = isNew && (isAnswered || open.some((name) => isSame(name, asked)));
      return (
        isTaken === mustTake ||
        fail`${SERVER} ${isTaken ? "takes" : "refuses"} read ${asked.read} of ${asked.origin} with
          ${pending.length} pending; the limit is ${config.maxPendingReads}`
      );
    },
  ),
  whileUp(
    "Followers Wait For Their Leader",
    "A follower has open reads only while it knows of a leader to answer them (thesis §6.4).",
    (fail, { state: { role, leaderId } }) =>
      role.kind !== "follower" ||
      role.reads.length === 0 ||
      leaderId !== null ||
      fail`${SERVER} knows no leader, but keeps the reads ${role.reads}`,
  ),
  whileUp(
    "Confirmed Reads Are Answered",
    "A leader does not keep a round open that the members in force have confirmed (thesis §6.4).",
    (fail, { state, id }) => {
      const members = [id, ...(readsOf(state)?.round?.acknowledgedBy ?? [])];
      return (
        !readsOf(state)?.round ||
        !isQuorum(configurationOf(state), members) ||
        fail`${SERVER} does not answer a round that ${members} confirmed`
      );
    },
  ),
  whileUp(
    "A Round Is Told From Others",
    "A round has the name of one read of the leader's own, or of all its reads. Only the first " +
      "kind of name is unique, so only such a round may give a lease. Late answers to an earlier " +
      "round with the other kind confirm the same reads, but promise nothing (thesis §6.4.1).",
    (fail, { state, id }) => {
      const round = readsOf(state)?.round ?? null;
      if (round === null) return true;
      const { context, reads, givesLease } = round;
      const [first] = context;
      const isOwn = context.length === 1 && first?.origin === id;
      const isTaken = reads.some((name) => first !== undefined && isSame(name, first));
      return (
        (isOwn ? isTaken : !givesLease && isSameList(context, reads)) ||
        fail`${SERVER} has a round named ${namesOf(context)} for the reads ${namesOf(reads)}
          ${givesLease ? "that may give a lease" : "that gives no lease"}`
      );
    },
  ),
];

function namesOf(names: readonly ReadName[]): string {
  return names.map(({ origin, read }) => `${read} of ${origin}`).join(" and ") || "nothing";
}
