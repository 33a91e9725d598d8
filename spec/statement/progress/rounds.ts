/**
 * Rounds, and what must be on time in them. A kernel has no clock, disk or network: it asks its
 * *host*, the program around it. What it asks for in one round is *due* by the end of the next:
 *
 * - that a message between `server` and another of `up` reaches the kernel of its receiver. A
 *   snapshot whose transfer fails is late, even if the failure is reported in time;
 * - that the heartbeat timer of `server` fires, and that it learns how a snapshot's transfer ended;
 * - that it is told of two writes: of its own vote (`campaign.ts`), and of an entry (`commit.ts`).
 *
 * The two election timers last from `SHORTEST_TIMEOUT` to `LONGEST_TIMEOUT` rounds. The timer
 * `election` makes a server campaign, or makes a leader check that it still hears a quorum. The
 * timer `minimum-election` ends a follower's *contact*, during which it votes for no new leader.
 *
 * Nothing else is due. Messages from before the mark, and those of other servers, may be lost, or
 * arrive late or often. A host may be late too: that only excuses the claims that say so.
 */
import type {
  Configuration,
  Effect,
  Event,
  KernelConfig,
  Message,
  PersistEffect,
  ServerId,
  State,
} from "../../../kernel/index.ts";
import { type Cluster, type Founding, firstCluster } from "../cluster.ts";
import { base, last, leads } from "../log-words.ts";
import { at, some } from "../logic.ts";
import { isSame } from "../primitives.ts";

export const SHORTEST_TIMEOUT = 4;
export const LONGEST_TIMEOUT = 8;

/** The round by whose end something must happen, or 0 if nothing is due. */
export type Due = number;

/** What a write and its report have in common. */
export type Written = Pick<PersistEffect, "currentTerm" | "lastIndex" | "lastTerm">;

export interface Rounds {
  readonly cluster: Cluster;
  /** The server that is to campaign, win or lead. */
  readonly server: ServerId;
  /** One voter or follower of it, for the claims about two servers. */
  readonly other: ServerId;
  /** The live servers are `up.voters`, even if they are learners. The other fields are not read. */
  readonly up: Configuration;
  readonly round: number;
  readonly arrival: (message: Message) => Due;
  /** The report on the transfer of the snapshot that goes with this message. */
  readonly report: (message: Message) => Due;
  readonly heartbeat: Due;
  /** When this election timer of `server` must fire. */
  readonly timeout: (timer: string) => Due;
  /** The round in which a server has last started this timer, or 0 if that was before the mark. */
  readonly started: (id: ServerId, timer: string) => number;
  /** Since the mark, a round has ended although this message or its report was still due. */
  readonly wasLate: (message: Message) => boolean;
}

/** One call of the kernel: the server `id` goes from `state` to `next`. */
export interface Step {
  readonly id: ServerId;
  readonly event: Event;
  readonly config: KernelConfig;
  readonly state: State;
  readonly next: State;
  readonly effects: readonly Effect[];
}

export function stepOf(before: Cluster, id: ServerId, event: Event, after: Cluster): Step {
  const { config, state: next, effects } = after.turn(id, after.lastTurn(id));
  return { id, event, config, state: stateOf(before, id), next, effects };
}

export function firstRounds(
  founding: Founding,
  server: ServerId,
  other: ServerId,
  up: Configuration,
): Rounds {
  const nothingIsDue = { arrival: () => 0, report: () => 0, heartbeat: 0, timeout: () => 0 };
  const past = { round: 0, started: () => 0, wasLate: () => false };
  return { cluster: firstCluster(founding), server, other, up, ...nothingIsDue, ...past };
}

/** Timers and transfers that are running count as if they had begun at the mark. */
export function roundsAtMark({ report, heartbeat, timeout }: Rounds): Partial<Rounds> {
  return {
    round: 0,
    arrival: () => 0,
    report: (message) => (report(message) > 0 ? 1 : 0),
    heartbeat: heartbeat > 0 ? 1 : 0,
    timeout: (timer) => (timeout(timer) > 0 ? LONGEST_TIMEOUT : 0),
    started: () => 0,
    wasLate: () => false,
  };
}

export function roundsAfterRound(rounds: Rounds): Partial<Rounds> {
  const { arrival, report, wasLate } = rounds;
  return {
    round: rounds.round + 1,
    wasLate: (it) => wasLate(it) || isMissed(rounds, arrival(it)) || isMissed(rounds, report(it)),
  };
}

export function roundsAfterStep(rounds: Rounds, { id, event, effects }: Step): Partial<Rounds> {
  const { server, up, round } = rounds;
  const isOwn = id === server;
  const isSent = (it: Message): boolean =>
    (isOwn ? up.voters.includes(it.to) : up.voters.includes(id) && it.to === server) &&
    asks(effects, (effect) => sends(effect, it));
  const arrives = (it: Message): boolean =>
    it.to === id && event.kind === "message" && isSame(event.message, it);
  const isTransfer = (it: Message): boolean =>
    isOwn && it.kind === "install-snapshot-request" && isSent(it);
  const beats = isOwn && starts(effects, "heartbeat");
  const fires = (timer: string): boolean => isOwn && timerOf(event) === timer;
  return {
    arrival: (it) => renewed(rounds.arrival(it), round, arrives(it), isSent(it)),
    report: (it) => renewed(rounds.report(it), round, isOwn && reports(event, it), isTransfer(it)),
    heartbeat: renewed(rounds.heartbeat, round, fires("heartbeat") || beats, beats),
    timeout(timer) {
      if (isOwn && starts(effects, timer)) return round + LONGEST_TIMEOUT;
      return fires(timer) ? 0 : rounds.timeout(timer);
    },
    started: (it, timer) =>
      it === id && starts(effects, timer) ? round : rounds.started(it, timer),
  };
}

export function roundsAfterCrash(rounds: Rounds, id: ServerId): Partial<Rounds> {
  const kept = (due: Due): Due => (id === rounds.server ? 0 : due);
  return {
    report: (it) => kept(rounds.report(it)),
    heartbeat: kept(rounds.heartbeat),
    timeout: (timer) => kept(rounds.timeout(timer)),
  };
}

export function roundsAfterStart(
  rounds: Rounds,
  id: ServerId,
  effects: readonly Effect[],
): Partial<Rounds> {
  const isStarted = (timer: string): boolean => id === rounds.server && starts(effects, timer);
  return {
    timeout: (timer) => (isStarted(timer) ? rounds.round + LONGEST_TIMEOUT : rounds.timeout(timer)),
  };
}

/** Whether something would be late if the round ended now. */
export const isMissed = ({ round }: Rounds, due: Due): boolean => due > 0 && due <= round;

/** What is due after a step. To ask again for what is still due gives the host no more time. */
export function renewed(due: Due, round: number, isDone: boolean, isAsked: boolean): Due {
  if (due > 0 && !isDone) return due;
  return isAsked ? round + 1 : 0;
}

/** The run after an event that changes only its cluster, or null if the event is forbidden. */
export const moved = <Run>(run: Run, cluster: Cluster | null): Run | null =>
  cluster === null ? null : { ...run, cluster };

export const stateOf = (cluster: Cluster, id: ServerId): State =>
  cluster.turn(id, cluster.lastTurn(id)).state;

/** True of each running server. It keeps formulas defined for servers that have never started. */
export const isIntact = (state: State): boolean =>
  state.configurations.length > 0 &&
  base(state) <= state.commitIndex &&
  state.commitIndex <= last(state);

const asks = (effects: readonly Effect[], isIt: (effect: Effect) => boolean): boolean =>
  some(0, effects.length, (position) => isIt(at(effects, position)));

const sends = (effect: Effect, message: Message): boolean =>
  (effect.kind === "send" || effect.kind === "send-snapshot") && isSame(effect.message, message);

export const starts = (effects: readonly Effect[], timer: string): boolean =>
  asks(effects, (it) => it.kind === "reset-timer" && it.timer === timer);

/** The timer that fires in this event, if any. */
function timerOf({ kind }: Event): string | null {
  if (kind === "heartbeat-timeout") return "heartbeat";
  if (kind === "election-timeout") return "election";
  return kind === "minimum-election-timeout" ? "minimum-election" : null;
}

export const reports = (event: Event, message: Message): boolean =>
  (event.kind === "snapshot-sent" || event.kind === "snapshot-failed") &&
  message.kind === "install-snapshot-request" &&
  event.peer === message.to &&
  event.term === message.term &&
  event.lastIndex === message.snapshot.lastIndex;

/**
 * Whether the step tells its server to begin a campaign: by its election timeout, or earlier by the
 * event `campaign`, as `host/` does when the leader's connection breaks. A server that leads or has
 * contact refuses the latter.
 */
export const isToldToCampaign = ({ event, state }: Pick<Step, "event" | "state">): boolean =>
  event.kind === "election-timeout" ||
  (event.kind === "campaign" && !leads(state) && !state.leaderContact);
