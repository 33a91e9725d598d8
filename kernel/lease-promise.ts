/**
 * The follower's part of a lease (thesis §6.4.1). A round that may give a lease asks for a promise:
 * to refuse votes for the leader's minimum election timeout. The follower stores the promise before
 * it answers. So the lease rests on no setting of the follower, before or after a restart.
 *
 * In the format of messages, the request has no field of its own: it is one more name in the
 * context. In no other context does a read of the leader's own follow another read.
 * TLA+: IsPromised, HeartbeatFor, HandleHeartbeatRequest, MinimumElectionTimeout, Restart.
 */
import type { HeartbeatRequest, ReadName } from "./messages.ts";
import type { State } from "./state.ts";
import { type Transition, update } from "./transition.ts";
import type { KernelConfig, ServerId } from "./types.ts";

const REQUEST = /^lease (\d{1,16})$/;

/** The context of a round, with the request for a promise. */
export function withLeaseRequest(
  config: KernelConfig,
  context: readonly ReadName[],
): readonly ReadName[] {
  const { id, minimumElectionTimeout = 0 } = config;
  return [...context, { origin: id, read: `lease ${minimumElectionTimeout}` }];
}

/**
 * For how many milliseconds a heartbeat asks the follower to refuse votes. Null if it asks for no
 * promise. 0 if it asks for one without naming a duration: the follower then uses its own timeout.
 */
export function leaseRequestOf({
  from,
  context,
}: Pick<HeartbeatRequest, "from" | "context">): number | null {
  const last = context.at(-1);
  if (context.length < 2 || last?.origin !== from) return null;
  const [, duration] = REQUEST.exec(last.read) ?? [];
  return Number.isSafeInteger(Number(duration)) ? Number(duration) : null;
}

/** The context of a round of `leader`, without a request for a promise. */
export function roundOf(leader: ServerId, context: readonly ReadName[]): readonly ReadName[] {
  return leaseRequestOf({ from: leader, context }) === null ? context : context.slice(0, -1);
}

/** Promises to refuse votes. A shorter promise does not replace a longer one. */
export function givePromise(t: Transition, duration: number): void {
  update(t, { leasePromise: Math.max(duration, t.state.leasePromise ?? 0) });
}

/** The state once the promise has run out: the next restart need not wait for it. */
export function withoutPromise({ leasePromise: _, ...state }: State): State {
  return state;
}

/** The field `leasePromise`, to copy it: absent if there is no promise. */
export function promiseOf({
  leasePromise,
}: Pick<State, "leasePromise">): Pick<State, "leasePromise"> {
  return leasePromise === undefined ? {} : { leasePromise };
}
