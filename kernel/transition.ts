/**
 * One step while it is being made. A rule gets the `Transition`, replaces the state and adds
 * effects. `step` creates it and returns only its results, so nothing mutable leaves the kernel.
 */
import { assert } from "./assert.ts";
import { configurationsAfter } from "./configuration.ts";
import type { Effect, IgnoreReason, RejectEffect, RejectReason, Request, Timer } from "./events.ts";
import { replaceSuffix } from "./log.ts";
import type { Message } from "./messages.ts";
import { type LeaderRole, leaderRole, type State } from "./state.ts";
import type { Entry, KernelConfig, ServerId, Snapshot, Term } from "./types.ts";

/** The state and the effects so far, and what `persistEffect` must store of the log. */
export interface Transition {
  readonly config: KernelConfig;
  state: State;
  readonly effects: Effect[];
  /** The entries that this step added. They are the end of the log. */
  newEntries: readonly Entry[];
  /** The snapshot after which the log now begins, or null if it begins where it did. */
  newBase: Snapshot | null;
}

export function begin(config: KernelConfig, state: State): Transition {
  return { config, state, effects: [], newEntries: [], newBase: null };
}

/** Replaces some fields of the state. The paths of each command save its second spread. */
export function update(t: Transition, change: Partial<State>): void {
  t.state = { ...t.state, ...change };
}

/** The leader's part of the state, for what only a leader does. `rule` says what that is. */
export function asLeader(t: Transition, rule: string): LeaderRole {
  const leader = leaderRole(t.state);
  assert(leader !== null, rule);
  return leader;
}

/** Replaces some fields of a leader's state. */
export function updateLeader(t: Transition, change: Partial<LeaderRole>): void {
  const leader = asLeader(t, "only a leader has a leader's state");
  t.state = { ...t.state, role: { ...leader, ...change } };
}

/** Replaces the log from the index of the first of `entries` on. */
export function replaceLogSuffix(t: Transition, entries: readonly Entry[]): void {
  const configurations = configurationsAfter(t.state.configurations, entries);
  t.state = { ...t.state, log: replaceSuffix(t.state.log, entries), configurations };
  // One step never replaces what it added itself.
  t.newEntries = [...t.newEntries, ...entries];
}

/** Sends `message` once this step is durable. Every message that promises something needs this. */
export function send(t: Transition, message: Message): void {
  t.effects.push({ kind: "send", message, early: false });
}

/** Sends `message` at once. It must not promise anything that a crash could undo (§10.2.1). */
export function sendEarly(t: Transition, message: Message): void {
  t.effects.push({ kind: "send", message, early: true });
}

/** The sender, receiver and term of a message from this server to `to`. */
export function envelope(
  t: Transition,
  to: ServerId,
): { readonly from: ServerId; readonly to: ServerId; readonly term: Term } {
  return { from: t.config.id, to, term: t.state.currentTerm };
}

/** Starts `timer`, or starts it again. */
export function resetTimer(t: Transition, timer: Timer, atLeast = 0): void {
  t.effects.push(timerEffect(timer, atLeast));
}

/** The effect that starts `timer`. With `atLeast` 0, the host's own time is enough. */
export function timerEffect(timer: Timer, atLeast = 0): Effect {
  return atLeast > 0 ? { kind: "reset-timer", timer, atLeast } : { kind: "reset-timer", timer };
}

/** Reports that an input is ignored, and why. */
export function ignore(t: Transition, reason: IgnoreReason, detail = ""): void {
  t.effects.push({ kind: "ignored", reason, detail });
}

/** Rejects a request. `about` has the name of the read, or the servers that were silent. */
export function reject(
  t: Transition,
  request: Request,
  reason: RejectReason,
  about: Partial<Pick<RejectEffect, "read" | "silent">> = {},
): void {
  const { leaderId } = t.state;
  t.effects.push({ kind: "reject", request, reason, read: null, leaderId, ...about });
}
