/**
 * A host of one server, written from the contract in `kernel/events.ts`. It shares no code with the
 * host of the model checker, and changes nothing that the kernel returns.
 */
import type {
  Durable,
  Effect,
  Event,
  KernelConfig,
  Message,
  PersistEffect,
} from "../../../../kernel/index.ts";
import { hostAfter, hostAtStart, type KernelStep } from "../../../../spec/index.ts";
import { assertEffectsAtStart, type Kernel } from "../../model/kernel.ts";
import type { Process, ServerEvent, Up } from "../../model/process.ts";
import type { ServerStep } from "../../model/step-process.ts";

/** What happened to a server, with the call of `step` if there was one. */
export interface HostStep extends ServerStep {
  readonly call: KernelStep | null;
}

/** Frozen, so that a kernel throws if it changes what it was given or has returned. */
export function frozen<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  for (const part of Object.values(Object.freeze(value))) frozen(part);
  return value;
}

/** As after a network or a disk: equal to `value`, but no object is the same. */
export function copied<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copied) as T;
  const result = { ...value };
  for (const name in result) result[name] = copied(result[name]);
  return result;
}

/** Gives `event` to a server that runs or starts with `config`. The kernel may throw. */
export function hostStep(
  kernel: Kernel,
  config: KernelConfig,
  before: Process,
  event: ServerEvent,
): HostStep {
  const { id, durable } = before;
  const given = { config: frozen(config), before, event: frozen(copied(event)) };
  if (before.kind === "down") {
    const { state, effects } = frozen(kernel.recover(config, frozen(durable)));
    assertEffectsAtStart(effects);
    const host = hostAtStart(config, state, effects);
    const after: Up = { kind: "up", id, state, host, durable, stream: [] };
    return { ...given, after, sent: [], call: null };
  }
  if (event.kind === "crash") {
    return { ...given, after: { kind: "down", id, durable }, sent: [], call: null };
  }
  if (event.kind !== "flush")
    return { ...given, ...stepped(kernel, config, before, given.event as Event) };
  const [write, ...rest] = before.stream as readonly [PersistEffect, ...Up["stream"]];
  const released: Message[] = [];
  while (rest[0]?.kind === "send") {
    released.push(rest[0].message);
    rest.shift();
  }
  const written = { ...before, durable: frozen(kernel.durableAfter(durable, write)), stream: rest };
  const { currentTerm, lastIndex, lastTerm } = write;
  const report = { kind: "persisted", currentTerm, lastIndex, lastTerm } as const;
  const result = stepped(kernel, config, written, report);
  return { ...given, ...result, sent: [...released, ...result.sent] };
}

function stepped(
  kernel: Kernel,
  config: KernelConfig,
  server: Up,
  event: Event,
): Pick<HostStep, "after" | "sent" | "call"> {
  const { state: before, host } = server;
  const { state, effects } = frozen(kernel.step(config, before, event));
  const call: KernelStep = { config, host, before, event, after: state, effects };
  const stream = [...server.stream];
  const sent: Message[] = [];
  const waits = (effect: Effect): boolean =>
    effect.kind === "persist" || (effect.kind === "send" && !effect.early && stream.length > 0);
  for (const effect of effects) {
    if (waits(effect)) stream.push(effect as Up["stream"][number]);
    else if ("message" in effect) sent.push(effect.message);
  }
  return { after: { ...server, state, host: hostAfter(call), stream }, sent, call };
}

/** What a disk holds after `write`, in the words of `PersistEffect`. */
export function diskAfter(disk: Durable, write: PersistEffect): Durable {
  const { currentTerm, votedFor, leasePromise, replaceFrom } = write;
  const snapshot = write.snapshot ?? disk.snapshot;
  const entries = [...disk.entries.filter(({ index }) => index < replaceFrom), ...write.entries];
  return {
    currentTerm,
    votedFor,
    snapshot,
    entries: entries.filter(({ index }) => index > snapshot.lastIndex),
    ...(leasePromise !== undefined && { leasePromise }),
  };
}
