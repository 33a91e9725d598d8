/**
 * The host's record of a server: ghost state derived from its events and effects alone. Checkers
 * keep this record beside the kernel's state, and compare the two.
 *
 * The record only keeps what the server still waits for. Everything else may happen late or never,
 * and must change nothing. So with a correct kernel the record follows from the state, and a search
 * visits no more states because of it.
 */
import {
  configurationOf,
  type Effect,
  isMember,
  type KernelConfig,
  type LogIndex,
  type Message,
  mayCampaign,
  type Role,
  type ServerId,
  type SnapshotTransfer,
  type State,
  type Timer,
  transferOf,
} from "../../kernel/index.ts";
import { inFlightAfter } from "./in-flight.ts";
import type { HostRecord, KernelStep } from "./property.ts";

export const allTimers: readonly Timer[] = ["election", "minimum-election", "heartbeat", "lease"];

const TIMER_OF_EVENT = new Map(allTimers.map((timer) => [`${timer}-timeout`, timer]));

/**
 * Stands in for the last applied index once the state machine was told to install the snapshot at
 * index 0. That snapshot of a new cluster has no bytes, so no state can be restored from it.
 */
const UNUSABLE = -1;

/** The record of a server that is down. */
export const emptyHostRecord: HostRecord = { timers: [], transfers: [], heard: [], applied: 0 };

/** Whether a leader answers reads by its clock, or will once the round is confirmed (§6.4.1). */
export function reliesOnLease(role: Role): boolean {
  return role.kind === "leader" && (role.reads.lease || role.reads.round?.givesLease === true);
}

/** Whether the server asks for pre-votes only to learn whether it is still a member (§4.2.3). */
export function asksForMembership({ id }: KernelConfig, state: State): boolean {
  return state.role.kind !== "leader" && configurationOf(state).learners.includes(id);
}

/** The timers without which a server in this state would wait for ever (§3.4, §4.2.3, §6.2). */
export function neededTimers(config: KernelConfig, state: State): readonly Timer[] {
  const { role, leaderId, leaderContact } = state;
  const isNeeded: Readonly<Record<Timer, boolean>> = {
    election:
      role.kind === "leader" ||
      // Even a learner must notice that its leader is gone, or its forwarded reads would hang.
      leaderId !== null ||
      mayCampaign(state, config.id) ||
      asksForMembership(config, state),
    "minimum-election": leaderContact,
    // A follower forwards its reads again when the heartbeat timer runs out.
    heartbeat: role.kind === "leader" || (role.kind === "follower" && role.reads.length > 0),
    lease: reliesOnLease(role),
  };
  return allTimers.filter((timer) => isNeeded[timer]);
}

/** The timer that ran out with `event`, or null. */
export function timerOf({ kind }: { readonly kind: string }): Timer | null {
  return TIMER_OF_EVENT.get(kind) ?? null;
}

export function startedTimers(effects: readonly Effect[]): readonly Timer[] {
  return effects.filter((effect) => effect.kind === "reset-timer").map(({ timer }) => timer);
}

/** The record of a host whose server starts in `state`. */
export function hostAtStart(
  config: KernelConfig,
  state: State,
  effects: readonly Effect[],
): HostRecord {
  // A timer that is shorter than a stored promise is not the one that the server needs.
  const promise = state.leasePromise ?? 0;
  const started = startedTimers(
    effects.filter((it) => it.kind === "reset-timer" && (it.atLeast ?? 0) >= promise),
  );
  const timers = neededTimers(config, state).filter((timer) => started.includes(timer));
  return { ...emptyHostRecord, timers, applied: appliedAfter(0, effects) };
}

/** The record after a step of the server. */
export function hostAfter(step: KernelStep): HostRecord {
  const { config, host, event, after, effects } = step;
  const started = startedTimers(effects);
  const runs = (timer: Timer): boolean =>
    started.includes(timer) || (host.timers.includes(timer) && timerOf(event) !== timer);
  const open = openTransfers(step);
  return {
    timers: neededTimers(config, after).filter(runs),
    transfers: awaitedTransfers(after).filter((it) => isAmong(open, it)),
    heard: heardAfter(step),
    applied: appliedAfter(host.applied, effects),
    ...inFlightAfter(step),
  };
}

/** The snapshots for which a leader waits before it sends their receivers anything else (§5.1). */
export function awaitedTransfers({ role, currentTerm: term }: State): readonly SnapshotTransfer[] {
  if (role.kind !== "leader") return [];
  return role.peers
    .filter(({ mode }) => mode === "snapshot")
    .map(({ id, nextIndex }) => ({ peer: id, term, lastIndex: nextIndex - 1 }));
}

export function isAmong(
  transfers: readonly SnapshotTransfer[],
  { peer, term, lastIndex }: SnapshotTransfer,
): boolean {
  return transfers.some((it) => it.peer === peer && it.term === term && it.lastIndex === lastIndex);
}

/** The report in `event` on a snapshot transfer, or null. */
export function reportOf<E extends { readonly kind: string }>(event: E) {
  return event.kind === "snapshot-sent" || event.kind === "snapshot-failed"
    ? (event as Extract<E, SnapshotTransfer>)
    : null;
}

/**
 * The transfers that are open after a step: those that it began, and the earlier ones, except the
 * one on which its event reports.
 */
function openTransfers({ host, event, effects }: KernelStep): readonly SnapshotTransfer[] {
  const report = reportOf(event);
  const begun = effects
    .filter((effect) => effect.kind === "send-snapshot")
    .map(({ message }) => transferOf(message));
  const rest = host.transfers.filter((it) => report === null || !isAmong([report], it));
  return [...rest, ...begun];
}

/** The last entry that a state machine has after `effects`. It takes no entry before its turn. */
function appliedAfter(before: LogIndex, effects: readonly Effect[]): LogIndex {
  let applied = before;
  for (const effect of effects) {
    if (effect.kind === "install-snapshot") {
      // The snapshot of a new cluster has no bytes.
      applied = effect.snapshot.lastIndex || UNUSABLE;
    } else if (effect.kind === "apply") {
      for (const { index } of effect.entries) if (index === applied + 1) applied = index;
    }
  }
  return applied;
}

/** Only an answer to what a leader sent in this term shows that the peer still follows it. */
function heardAfter({ config, host, before, event, after }: KernelStep): readonly ServerId[] {
  const isSameLeader = before.role.kind === "leader" && before.currentTerm === after.currentTerm;
  if (!config.checkQuorum || !isSameLeader || after.role.kind !== "leader") return [];
  if (event.kind === "election-timeout") return [];
  const isAnswer = event.kind === "message" && isAnswerToLeader(event.message);
  const from = isAnswer && event.message.term === after.currentTerm ? [event.message.from] : [];
  const configuration = configurationOf(after);
  return [...new Set([...host.heard, ...from])].filter((id) => isMember(configuration, id)).sort();
}

/** Whether only a peer of a leader sends this. */
export function isAnswerToLeader({ kind }: Message): boolean {
  return (
    kind === "append-entries-accepted" ||
    kind === "append-entries-rejected" ||
    kind === "heartbeat-response"
  );
}
