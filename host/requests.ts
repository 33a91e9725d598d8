/** Gives requests to the kernel, and keeps the tickets of those that it accepts. */
import { type Effect, type Event, lastIndex, type RejectEffect } from "../kernel/index.ts";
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

/**
 * The kernel's refusal of the event of this step, if any. A `reject` carries no ticket, so it is
 * matched to its request by the step in which it appears.
 */
export function rejectionOf({ event, effects }: KernelStep): RejectEffect | undefined {
  return effects.find((effect) => rejects(effect, event));
}

/** Keeps the tickets of commands that the kernel has just accepted. Their entries end the log. */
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
  const answers: Answer<T>[] = [];
  let next = host;
  if (proposals.length > 1 && host.kernel.role.kind === "leader") {
    const commands = proposals.map(({ command }) => command);
    const step = stepOf(settings, host, { kind: "propose-batch", commands });
    if (rejectionOf(step) === undefined) {
      return afterStep(settings, withAccepted(host, step, proposals), step, clock);
    }
    next = afterStep(settings, host, step, clock).host;
    steps.push(step);
  }
  // One by one, so that a command that does not fit fails alone.
  for (const proposal of proposals) {
    const step = stepOf(settings, next, { kind: "propose", command: proposal.command });
    const rejection = rejectionOf(step);
    if (rejection === undefined) next = withAccepted(next, step, [proposal]);
    else answers.push({ kind: "rejected", ticket: proposal.ticket, rejection });
    next = afterStep(settings, next, step, clock).host;
    steps.push(step);
  }
  return { host: next, actions: none, answers, steps };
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
  const result = afterStep(settings, host, step, clock);
  const rejection = rejectionOf(step);
  if (rejection) return { ...result, answers: [{ kind: "rejected", ticket, rejection }] };
  const { log, currentTerm } = step.state;
  const change = { ticket, index: lastIndex(log), term: currentTerm, isCommitted: false };
  return { ...result, host: { ...result.host, change }, answers: superseded(host.change) };
}

export function onTransfer<T>(
  settings: HostSettings,
  host: HostState<T>,
  { kind, ticket, to }: Extract<KernelInput<T>, { kind: "transfer-leadership" }>,
  clock: Clock,
): HostResult<T> {
  const step = stepOf(settings, host, { kind, to });
  const result = afterStep(settings, host, step, clock);
  const rejection = rejectionOf(step);
  if (rejection) return { ...result, answers: [{ kind: "rejected", ticket, rejection }] };
  const transfer = { ticket, to, term: step.state.currentTerm };
  return { ...result, host: { ...result.host, transfer }, answers: superseded(host.transfer) };
}
