/** The answer to a transfer of leadership (thesis §3.10). */
import type { Effect, ServerId, State, Term } from "../kernel/index.ts";
import type { Answer, Settled } from "./inputs.ts";

/** A transfer that the kernel has accepted as the leader of `term`. */
export interface Transfer<T> {
  readonly ticket: T;
  readonly to: ServerId;
  readonly term: Term;
}

/** A transfer ends when the server `id` knows the next leader. Null until then. */
export function transferInState<T>(
  { ticket, to, term }: Transfer<T>,
  id: ServerId,
  state: State,
): Answer<T> | null {
  const leaderId = state.role.kind === "leader" ? id : state.leaderId;
  if (leaderId === null || state.currentTerm === term) return null;
  if (leaderId === to) return { kind: "done", ticket };
  return { kind: "unknown", ticket, reason: "other-leader" };
}

/**
 * Whether the kernel has given up the transfer that it had accepted. A rejection for another reason
 * than `timed-out` refuses a later request, and says nothing about this transfer.
 */
function givesUp(effect: Effect): boolean {
  if (effect.kind !== "reject") return false;
  return effect.request === "transfer-leadership" && effect.reason === "timed-out";
}

export function settleTransfer<T>(
  transfer: Transfer<T> | null,
  due: readonly Effect[],
): Settled<Transfer<T> | null, T> {
  if (transfer === null || !due.some(givesUp)) return { waiting: transfer, answers: [] };
  const { ticket } = transfer;
  return { waiting: null, answers: [{ kind: "unknown", ticket, reason: "timed-out" }] };
}
