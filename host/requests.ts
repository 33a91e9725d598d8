/** Gives requests to the kernel, and keeps the tickets of those that it accepts. */
import { type Effect, type Event, lastIndex, type RejectEffect } from "../kernel/index.ts";
import type { Item } from "./barrier.ts";
import type { Answer, KernelInput, KernelStep, Proposal } from "./inputs.ts";
import { afterStep, onEvent, stepOf } from "./kernel-steps.ts";
import { addProposals } from "./proposals.ts";
import { beginRound, needsRound } from "./reads.ts";
import type { HostSettings } from "./settings.ts";
import { type HostResult, type HostState, none, resultOf } from "./state.ts";
import type { Clock } from "./timers.ts";

function rejects(effect: Effect, event: Event): effect is RejectEffect {
  return effect.kind === "reject" && effect.request === event.kind;
}

/** Whether the kernel has refused the event of this very step. */
export function isRejected({ event, effects }: KernelStep): boolean {
  return effects.some((effect) => rejects(effect, event));
}

/** The answer takes the place of the `reject` in the order of effects. */
function afterRejection<T>(
  settings: HostSettings,
  host: HostState<T>,
  step: KernelStep,
  ticket: T,
  clock: Clock,
): HostResult<T> {
  const items = step.effects.map(
    (it): Item<T> => (rejects(it, step.event) ? { kind: "rejected", ticket, rejection: it } : it),
  );
  return afterStep(settings, host, step, clock, items);
}

/** Accepted commands are the last entries of the log. */
function withAccepted<T>(
  host: HostState<T>,
  { state }: KernelStep,
  added: readonly Proposal<T>[],
): HostState<T> {
  const proposals = addProposals(host.proposals, added, lastIndex(state.log), state.currentTerm);
  return { ...host, proposals };
}

export function onPropose<T>(
  settings: HostSettings,
  host: HostState<T>,
  proposals: readonly Proposal<T>[],
  clock: Clock,
): HostResult<T> {
  const steps: KernelStep[] = [];
  let next = host;
  if (proposals.length > 1 && host.kernel.role.kind === "leader") {
    const commands = proposals.map(({ command }) => command);
    const step = stepOf(settings, host, { kind: "propose-batch", commands });
    if (!isRejected(step)) {
      return afterStep(settings, withAccepted(host, step, proposals), step, clock);
    }
    next = afterStep(settings, host, step, clock).host;
    steps.push(step);
  }
  // One by one, so that a command that does not fit fails alone.
  for (const proposal of proposals) {
    const step = stepOf(settings, next, { kind: "propose", command: proposal.command });
    if (isRejected(step)) next = afterRejection(settings, next, step, proposal.ticket, clock).host;
    else next = afterStep(settings, withAccepted(next, step, [proposal]), step, clock).host;
    steps.push(step);
  }
  return { host: next, actions: none, answers: none, steps };
}

/** Begins a round for the queued reads, unless one is in progress. */
export function askForReads<T>(
  settings: HostSettings,
  host: HostState<T>,
  clock: Clock,
): HostResult<T> {
  if (!needsRound(host.reads)) return resultOf(host);
  const reads = beginRound(host.reads, settings.run);
  return onEvent(settings, { ...host, reads }, { kind: "read", read: reads.round }, clock);
}

function superseded<T>(earlier: { readonly ticket: T } | null): readonly Answer<T>[] {
  return earlier === null
    ? []
    : [{ kind: "unknown", ticket: earlier.ticket, reason: "superseded" }];
}

export function onChange<T>(
  settings: HostSettings,
  host: HostState<T>,
  input: Extract<KernelInput<T>, { kind: "propose-configuration" }>,
  clock: Clock,
): HostResult<T> {
  const { kind, ticket, voters, learners, force } = input;
  const event = { kind, voters, learners };
  const step = stepOf(settings, host, force === undefined ? event : { ...event, force });
  if (isRejected(step)) return afterRejection(settings, host, step, ticket, clock);
  const change = { ticket, index: lastIndex(step.state.log), term: step.state.currentTerm };
  const result = afterStep(settings, { ...host, change }, step, clock);
  return { ...result, answers: superseded(host.change) };
}

export function onTransfer<T>(
  settings: HostSettings,
  host: HostState<T>,
  { kind, ticket, to }: Extract<KernelInput<T>, { kind: "transfer-leadership" }>,
  clock: Clock,
): HostResult<T> {
  const step = stepOf(settings, host, { kind, to });
  if (isRejected(step)) return afterRejection(settings, host, step, ticket, clock);
  const transfer = { ticket, to, term: step.state.currentTerm };
  const result = afterStep(settings, { ...host, transfer }, step, clock);
  return { ...result, answers: superseded(host.transfer) };
}
