/**
 * The definitions that the contract uses. None calls the kernel, so that a bug in the kernel cannot
 * change what the contract means.
 */
import type {
  Configuration,
  ConfigurationAt,
  Effect,
  Entry,
  Event,
  LogIndex,
  Message,
  ServerId,
  State,
  Term,
  Timer,
} from "../../kernel/index.ts";
import { base, keeps, last, sameMembers } from "../statement/log-words.ts";
import { all, at } from "../statement/logic.ts";

export * from "../statement/log-words.ts";
export * from "../statement/quorum-words.ts";

/** What the servers of a cluster have done so far. No server knows it. TLA+: `RaftCore.tla`. */
export interface Past {
  /** How far `id` has stored the log of the leader of `term`. */
  readonly stored: (id: ServerId, term: Term) => LogIndex;
  /** Whether `id` has stored a vote in `term` for the server that the contract is about. */
  readonly voted: (id: ServerId, term: Term) => boolean;
}

export function messageOf(event: Event): Message | null {
  return event.kind === "message" ? event.message : null;
}

export function isChange({ payload }: Entry): boolean {
  return payload.kind === "configuration";
}

export function sameConfiguration(a: ConfigurationAt, b: ConfigurationAt): boolean {
  return a.index === b.index && sameMembers(a.configuration, b.configuration);
}

/** Whether this is the log entry of `listed`, an element of a state's `configurations`. */
export function isEntryOf({ index, payload }: Entry, listed: ConfigurationAt): boolean {
  return (
    index === listed.index &&
    payload.kind === "configuration" &&
    sameMembers(payload.configuration, listed.configuration)
  );
}

export function ascend(list: readonly ConfigurationAt[]): boolean {
  return all(0, list.length, (j) => all(0, j, (i) => at(list, i).index < at(list, j).index));
}

export function sameBase(s: State, n: State): boolean {
  return (
    base(n) === base(s) &&
    n.log.baseTerm === s.log.baseTerm &&
    sameConfiguration(at(n.configurations, 0), at(s.configurations, 0))
  );
}

export function sameLog(s: State, n: State): boolean {
  return sameBase(s, n) && last(n) === last(s) && keeps(s, n, last(s));
}

/** Whether `effect` refuses the very event of its step. A step with such an effect is rejected. */
export function rejects(event: Event, effect: Effect): boolean {
  return effect.kind === "reject" && effect.request === event.kind;
}

/** Whether a step counts as rejected after `effect`. Before its first effect, it does not. */
export function rejectedAfter(event: Event, wasRejected: boolean, effect: Effect): boolean {
  return wasRejected || rejects(event, effect);
}

/** Whether a step starts the lease timer, and the least durations it sets for election timers. */
export interface Started {
  readonly lease: boolean;
  /** The greatest `atLeast` with which the step starts the election timer, or 0. */
  readonly election: number;
  /** The same for the minimum-election timer. */
  readonly minimum: number;
}

export function leaseStartedAfter(wasStarted: boolean, effect: Effect): boolean {
  return wasStarted || (effect.kind === "reset-timer" && effect.timer === "lease");
}

export function heldAfter(timer: Timer, held: number, effect: Effect): number {
  const isIt = effect.kind === "reset-timer" && effect.timer === timer;
  return isIt ? Math.max(held, effect.atLeast ?? 0) : held;
}

export function isProposal({ kind }: Event): boolean {
  return kind === "propose" || kind === "propose-batch" || kind === "propose-configuration";
}

/** The target of the leadership transfer that is running, or null. */
export const targetOf = ({ role }: State): ServerId | null =>
  role.kind === "leader" ? role.transferTo : null;

export function excludes(members: Configuration, id: ServerId): boolean {
  const { voters, outgoingVoters, learners } = members;
  return !voters.includes(id) && !outgoingVoters.includes(id) && !learners.includes(id);
}

/** Whether the effect tells the host that a transfer has failed. */
export const givesUp = (it: Effect): boolean =>
  it.kind === "reject" && it.request === "transfer-leadership" && it.reason === "timed-out";
