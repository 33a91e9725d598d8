/** The answer to a transfer of leadership (thesis §3.10). Null means that it still waits. */
import type { RejectEffect, ServerId, State, Term } from "../kernel/index.ts";
import type { Answer } from "./inputs.ts";

/** A transfer that the kernel has accepted as the leader of `term`. */
export interface Transfer<T> {
  readonly ticket: T;
  readonly to: ServerId;
  readonly term: Term;
}

/** A transfer ends when the server `id` knows the next leader. */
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

/** With any other reason than `timed-out`, the kernel refuses a later transfer. */
export function transferAfterReject<T>(
  { ticket }: Transfer<T>,
  { request, reason }: RejectEffect,
): Answer<T> | null {
  if (request !== "transfer-leadership" || reason !== "timed-out") return null;
  return { kind: "unknown", ticket, reason };
}
