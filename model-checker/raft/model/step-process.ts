/**
 * The step of one server with its disk. It is pure, and the only caller of the kernel, so random
 * runs, oracle and engine share one semantics.
 */
import {
  baseIndex,
  type Durable,
  type Effect,
  type Event,
  entriesBetween,
  type KernelConfig,
  type Message,
  type PersistEffect,
  type SendEffect,
} from "../../../kernel/index.ts";
import { messageOf } from "../../../lib/text/error-message.ts";
import {
  emptyHostRecord,
  type History,
  hostAfter,
  hostAtStart,
  type KernelStep,
  type Restart,
  type ServerView,
} from "../../../spec/index.ts";
import { awaitedWrites } from "./awaited-writes.ts";
import { type Bounds, otherSettings } from "./bounds.ts";
import { clockObservations } from "./clocks.ts";
import { type HistoryObservation, historyAfter, type Observation } from "./environment.ts";
import { assertEffectsAtStart, type Kernel } from "./kernel.ts";
import { NOTHING_OUTSTANDING, outstandingAfter } from "./outstanding.ts";
import type { Down, Process, ServerEvent, Up } from "./process.ts";

/**
 * One thing that happened to a server, as the specification counts: an event, or the completion
 * of one write, which with synchronous storage follows at once.
 */
export interface ServerStep {
  readonly config: KernelConfig;
  readonly event: ServerEvent;
  readonly before: Process;
  readonly after: Process;
  readonly sent: readonly Message[];
}

/** The result of an event. */
export interface ServerOutcome {
  readonly process: Process;
  readonly sent: readonly Message[];
  readonly serverSteps: readonly ServerStep[];
  readonly observations: readonly Observation[];
  /** Every call of the kernel, in order: with synchronous storage a write completes at once. */
  readonly steps: readonly KernelStep[];
  /** The message of the kernel's exception, if it threw, or ENDLESS_WRITES: always a violation. */
  readonly broken: string | null;
  /** Present after a restart, if a user's property looks at restarts. */
  readonly restart?: Restart | undefined;
}

/** A server that starts with `durable`, and the effects of its recovery. */
export function start(
  kernel: Kernel,
  config: KernelConfig,
  durable: Durable,
  keepsOutstanding = false,
): { readonly process: Up; readonly effects: readonly Effect[] } {
  const { state, effects } = kernel.recover(config, durable);
  assertEffectsAtStart(effects);
  const host = hostAtStart(config, state, effects);
  const process: Up = { kind: "up", id: config.id, state, host, durable, stream: [] };
  if (!keepsOutstanding) return { process, effects };
  const outstanding = outstandingAfter(NOTHING_OUTSTANDING, null, effects);
  return { process: { ...process, outstanding }, effects };
}

/** The settings that `process` runs with, if `usual` are those of its bounds. */
export function settingsOf(usual: KernelConfig, process: Process): KernelConfig {
  return process.kind === "up" && process.hasOtherSettings ? otherSettings(usual) : usual;
}

/** What properties see of a process. */
export function viewOf(usual: KernelConfig, process: Process): ServerView {
  const { id, durable } = process;
  const config = settingsOf(usual, process);
  const { state, host } = process.kind === "up" ? process : { state: null, host: emptyHostRecord };
  return { id, config, state, host, durable };
}

/** A local step under construction. */
interface Draft {
  process: Process;
  readonly kernel: Kernel;
  readonly config: KernelConfig;
  /** Whether some server uses leases. */
  readonly hasClocks: boolean;
  readonly storage: Bounds["storage"];
  readonly sent: Message[];
  readonly serverSteps: ServerStep[];
  readonly observations: Observation[];
  readonly steps: KernelStep[];
  restart?: Restart;
}

/** A kernel with a bug may answer each finished write with another. Ours needs only a few. */
const MAX_WRITES = 100;
/** What `broken` says of such a kernel. */
export const ENDLESS_WRITES: string = `it still writes after ${MAX_WRITES} writes for one event`;

/** Applies `event` to `process`. Total: an exception of the kernel is part of the outcome. */
export function stepProcess(
  kernel: Kernel,
  usual: KernelConfig,
  process: Process,
  event: ServerEvent,
  bounds: Pick<Bounds, "storage">,
): ServerOutcome {
  const config = event.kind === "restart-other" ? otherSettings(usual) : settingsOf(usual, process);
  const empty = { sent: [], serverSteps: [], observations: [], steps: [] };
  const { storage } = bounds;
  const draft: Draft = { process, kernel, config, hasClocks: usual.leaseReads, storage, ...empty };
  let broken: string | null = null;
  try {
    carryOut(draft, event);
    for (let writes = 0; storage === "synchronous" && isWriting(draft.process); writes++) {
      if (writes === MAX_WRITES) throw new Error(ENDLESS_WRITES);
      carryOut(draft, { kind: "flush" });
    }
  } catch (error) {
    const why = messageOf(error);
    broken = why.replace("kernel invariant broken: ", "");
    // Such writes may outgrow the bound on logs or terms, which would cut the step off unseen.
    if (broken === ENDLESS_WRITES) draft.process = process;
  }
  const { sent, serverSteps, observations, steps, restart } = draft;
  const outcome = { process: draft.process, sent, serverSteps, observations, steps, broken };
  return restart === undefined ? outcome : { ...outcome, restart };
}

function isWriting(process: Process): boolean {
  return process.kind === "up" && process.stream.length > 0;
}

function carryOut(draft: Draft, event: ServerEvent): void {
  const { process: before, config, sent, serverSteps } = draft;
  const sentBefore = sent.length;
  carryOutEvent(draft, event);
  serverSteps.push({ config, event, before, after: draft.process, sent: sent.slice(sentBefore) });
}

function carryOutEvent(draft: Draft, event: ServerEvent): void {
  const { process, kernel, config } = draft;
  const { durable } = process;
  if (event.kind === "crash") {
    draft.process = crashed(kernel, process);
    observeClocks(draft, process, [], event);
  } else if (event.kind === "restart" || event.kind === "restart-other") {
    const started = start(kernel, config, durable, process.outstanding !== undefined);
    if (process.kind === "down" && process.lastState !== undefined) {
      const [before, after] = [process.lastState, started.process.state];
      draft.restart = { config, before, durable, after, effects: started.effects };
    }
    draft.process =
      event.kind === "restart" ? started.process : { ...started.process, hasOtherSettings: true };
    observeClocks(draft, process, started.effects, event);
  } else if (event.kind === "flush") {
    flush(draft);
  } else {
    callKernel(draft, event);
  }
}

function crashed({ own }: Kernel, process: Process): Down {
  const { id, durable, outstanding } = process;
  const isWatched = process.kind === "up" && own?.some(({ over }) => over === "restart");
  return {
    kind: "down",
    id,
    durable,
    ...(outstanding && { outstanding: NOTHING_OUTSTANDING }),
    ...(isWatched && { lastState: process.state }),
  };
}

/** Steps the kernel and queues its effects: early sends leave, others wait behind writes. */
function callKernel(draft: Draft, event: Event): void {
  const { process, kernel, config } = draft;
  if (process.kind === "down") return;
  const { state: before, host } = process;
  const { state: after, effects } = kernel.step(config, before, event);
  const step: KernelStep = { config, host, before, event, after, effects };
  draft.steps.push(step);
  draft.observations.push(...observationsOf(step));
  const stream = [...process.stream];
  for (const effect of effects) {
    if (effect.kind === "persist") stream.push(effect);
    const send = sendOf(effect);
    if (send === null) continue;
    const place = placeOf(draft, stream, send);
    if (place === 0) draft.sent.push(send.message);
    else stream.splice(place, 0, send);
  }
  const stepped = { ...process, state: after, host: hostAfter(step) };
  if (process.outstanding !== undefined) {
    stepped.outstanding = outstandingAfter(process.outstanding, event, effects);
  }
  draft.process = { ...stepped, stream: inCanonicalOrder(stream) };
  observeClocks(draft, process, effects, event);
}

/** Where a send joins the stream: before the first write that it does not wait for. */
function placeOf({ storage, process }: Draft, stream: Up["stream"], send: SendEffect): number {
  if (storage !== "overtaking") return send.early ? 0 : stream.length;
  const writes = stream.filter((it) => it.kind === "persist");
  const { durable } = process;
  const disk = { ...durable, lastIndex: durable.snapshot.lastIndex + durable.entries.length };
  const overtaken = writes[awaitedWrites(disk, writes, send)];
  return overtaken === undefined ? stream.length : stream.indexOf(overtaken);
}

/** Clocks matter only where leases are used: elsewhere they would split equal states. */
function observeClocks(
  draft: Draft,
  before: Process,
  effects: readonly Effect[],
  event: ServerEvent | Event,
): void {
  const { hasClocks, process, observations } = draft;
  if (hasClocks) observations.push(...clockObservations(before, process, effects, event));
}

/** The send of an effect, or null. A snapshot's bytes take no time here. */
function sendOf(effect: Effect): SendEffect | null {
  if (effect.kind === "send") return effect;
  if (effect.kind !== "send-snapshot") return null;
  return { kind: "send", message: effect.message, early: true };
}

/** Completes the write in progress, releases the sends behind it, and tells the kernel. */
function flush(draft: Draft): void {
  const { process, kernel } = draft;
  const write = process.kind === "up" ? process.stream[0] : undefined;
  if (process.kind === "down" || write?.kind !== "persist") return;
  const next = process.stream.findIndex(({ kind }, i) => i > 0 && kind === "persist");
  const end = next === -1 ? process.stream.length : next;
  for (const effect of process.stream.slice(1, end)) {
    if (effect.kind === "send") draft.sent.push(effect.message);
  }
  const durable = kernel.durableAfter(process.durable, write);
  draft.process = { ...process, durable, stream: process.stream.slice(end) };
  const { currentTerm, lastIndex: last, lastTerm } = write;
  callKernel(draft, { kind: "persisted", currentTerm, lastIndex: last, lastTerm });
}

/**
 * The stream with the sends between two writes sorted by receiver: they leave together, so only the
 * order on each link can be seen, and equivalent states must be equal.
 */
export function inCanonicalOrder(stream: Up["stream"]): Up["stream"] {
  const result: (PersistEffect | SendEffect)[] = [];
  let sends: SendEffect[] = [];
  const release = (): void => {
    sends.sort((a, b) => (a.message.to < b.message.to ? -1 : a.message.to > b.message.to ? 1 : 0));
    result.push(...sends);
    sends = [];
  };
  for (const effect of stream) {
    if (effect.kind === "send") sends.push(effect);
    else {
      release();
      result.push(effect);
    }
  }
  release();
  return result;
}

/** The observations of a kernel step. */
function observationsOf(step: KernelStep): readonly HistoryObservation[] {
  const { config, before, event, after, effects } = step;
  const observations: HistoryObservation[] = [];
  if (event.kind === "read") observations.push({ kind: "read-asked", read: event.read });
  for (const effect of effects) {
    if (effect.kind === "read-ready") observations.push(effect);
    if (effect.kind === "reject" && effect.request === "read" && effect.read !== null) {
      observations.push({ kind: "read-rejected", read: effect.read });
    }
  }
  if (after.role.kind === "leader" && before.role.kind !== "leader") {
    observations.push({ kind: "elected", id: config.id, term: after.currentTerm });
  }
  if (after.commitIndex > before.commitIndex) {
    const from = Math.max(before.commitIndex, baseIndex(after.log)) + 1;
    const entries = entriesBetween(after.log, from, after.commitIndex);
    observations.push({ kind: "committed", term: after.currentTerm, entries });
  }
  return observations;
}

/**
 * The history after a step of the kernel. With it the properties of `quorate/spec` can check a
 * cluster that you run yourself. Begin with `{ founding, leaders: [], committed: [], reads: [] }`.
 */
export function historyAfterStep(history: History, step: KernelStep): History {
  return observationsOf(step).reduce(historyAfter, history);
}
