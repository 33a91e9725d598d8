/** Records every call that a check makes of a kernel, with its result. */
import type { Effect, KernelConfig, StepResult } from "../../../kernel/index.ts";
import { encode, isEqual } from "../../search/canonical.ts";
import type { Kernel } from "../model/kernel.ts";

/** The result of a call. A call that throws has no state and no effects. */
export type Result = StepResult<object | null>;

const THROWN: Result = { state: null, effects: [] };

/** The functions that a search calls, in one shape. `state` may be a durable state. */
export type FunctionName = "step" | "recover" | "durableAfter";

/** The calls of one function on one state. The three lists are parallel. */
export interface Subject {
  readonly name: FunctionName;
  readonly config: KernelConfig | null;
  readonly state: object;
  /** `subjectText` before the first call. */
  readonly text: string;
  /** Ids in `KernelCalls.values`. */
  readonly events: number[];
  readonly effects: number[];
  readonly nextStates: Result["state"][];
}

export function subjectText(name: FunctionName, config: unknown, state: unknown): string {
  return encode([name, config, state]);
}

function invoke(
  kernel: Kernel,
  name: FunctionName,
  config: unknown,
  state: unknown,
  event: unknown,
): Result {
  if (name === "step") return kernel.step(config as never, state as never, event as never);
  if (name === "recover") return kernel.recover(config as never, state as never);
  return { state: kernel.durableAfter(state as never, event as never), effects: [] };
}

/** Calls `kernel` without a record. */
export function resultOf(
  kernel: Kernel,
  name: FunctionName,
  config: unknown,
  state: unknown,
  event: unknown,
): Result {
  try {
    return invoke(kernel, name, config, state, event);
  } catch {
    return THROWN;
  }
}

const receiverOf = (effect: Effect | undefined): string | null =>
  effect?.kind === "send" || effect?.kind === "send-snapshot" ? effect.message.to : null;

/** Without what no host acts on: texts for logs, and the order of adjacent sends to two peers. */
export function canonicalEffects(effects: readonly Effect[]): readonly Effect[] {
  const result: Effect[] = [];
  for (const effect of effects) {
    const to = receiverOf(effect);
    let at = result.length;
    while (to !== null && at > 0 && (receiverOf(result[at - 1]) ?? to) > to) at -= 1;
    const kept = effect.kind === "ignored" ? { ...effect, detail: "" } : effect;
    if (at === result.length) result.push(kept);
    else result.splice(at, 0, kept);
  }
  return result;
}

export class KernelCalls {
  /** The given kernel, whose calls are recorded. */
  readonly kernel: Kernel;
  /** By their text. */
  readonly subjects = new Map<string, Subject>();
  /** Events, and canonical lists of effects. */
  readonly values: unknown[] = [];
  /** By id: the text of a value when it was first seen. */
  readonly texts: string[] = [];
  /** Why a call could not be recorded, or null. */
  error: string | null = null;
  private readonly given: Kernel;
  private readonly ids = new Map<string, number>();
  private readonly subjectsByState = new WeakMap<object, Subject[]>();
  private readonly idsByReason = new Map<string, number>();
  private readonly idsByMessage = new WeakMap<object, number>();

  constructor(kernel: Kernel) {
    this.given = kernel;
    this.kernel = {
      ...kernel,
      step: (config, state, event) => this.call("step", config, state, event) as never,
      recover: (config, durable) => this.call("recover", config, durable, null) as never,
      durableAfter: (durable, write) =>
        this.call("durableAfter", null, durable, write).state as never,
    };
  }

  idOf(value: unknown): number {
    const text = encode(value);
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    this.ids.set(text, this.texts.push(text) - 1);
    return this.values.push(value) - 1;
  }

  private call(
    name: FunctionName,
    config: KernelConfig | null,
    state: object,
    event: object | null,
  ): Result {
    let subject: Subject | null = null;
    let result = THROWN;
    try {
      const found = this.subjectOf(name, config, state);
      found.events.push(this.eventId(event));
      subject = found;
    } catch (error) {
      this.error ??= (error as Error).message;
    }
    try {
      result = invoke(this.given, name, config, state, event);
      return result;
    } finally {
      if (subject !== null) this.record(subject, state, result);
    }
  }

  private record(subject: Subject, before: object, result: Result): void {
    try {
      subject.effects.push(this.effectsId(canonicalEffects(result.effects)));
      subject.nextStates.push(result.state === before ? subject.state : result.state);
    } catch (error) {
      this.error ??= (error as Error).message;
    }
  }

  private subjectOf(name: FunctionName, config: KernelConfig | null, state: object): Subject {
    const known = this.subjectsByState.get(state) ?? [];
    for (const it of known) if (it.name === name && isEqual(it.config, config)) return it;
    const text = subjectText(name, config, state);
    const lists = { events: [], effects: [], nextStates: [] };
    const subject = this.subjects.get(text) ?? { name, config, state, text, ...lists };
    this.subjects.set(text, subject);
    this.subjectsByState.set(state, [...known, subject]);
    return subject;
  }

  /** Most calls are ignored, and a comparison is cheaper than an encoding. */
  private effectsId(effects: readonly Effect[]): number {
    const [first] = effects;
    if (first?.kind !== "ignored") return this.idOf(effects);
    const known = this.idsByReason.get(first.reason);
    if (known !== undefined && isEqual(this.values[known], effects)) return known;
    const id = this.idOf(effects);
    this.idsByReason.set(first.reason, id);
    return id;
  }

  /** A search delivers one message object to many states. */
  private eventId(event: object | null): number {
    if (event === null || !("message" in event)) return this.idOf(event);
    const id = this.idsByMessage.get(event.message as object) ?? this.idOf(event);
    this.idsByMessage.set(event.message as object, id);
    return id;
  }
}
