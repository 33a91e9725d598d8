/**
 * The reverse of conformance: what the specification lets a server do in a state that the kernel
 * reaches, and the kernel never does there. States are grouped by the refinement mapping. The
 * kernel gets every event in every state, even those that the bounds exclude.
 */
import type { IgnoreReason, Message } from "../../../../../kernel/index.ts";
import {
  isPermittedSend,
  PERMITTED_SENDS,
} from "../../../../../model-checker/raft/conformance/actions.ts";
import { type Bounds, kernelConfigOf } from "../../../../../model-checker/raft/model/bounds.ts";
import { realKernel } from "../../../../../model-checker/raft/model/kernel.ts";
import { possibleEvents } from "../../../../../model-checker/raft/model/possible-events.ts";
import type { Process, ServerEvent } from "../../../../../model-checker/raft/model/process.ts";
import {
  type ServerOutcome,
  stepProcess,
} from "../../../../../model-checker/raft/model/step-process.ts";
import type { TlaState } from "../../../../../tla-checker/evaluator/machine.ts";
import { TlaError } from "../../../../../tla-checker/syntax/tree.ts";
import {
  FunctionValue,
  finiteSet,
  show,
  tlaString,
  type Value,
} from "../../../../../tla-checker/values/index.ts";
import { keyOf, type LocalSpecification, type LocalStep } from "./local-specification.ts";
import type { Reached } from "./reached.ts";

/** A step that the specification permits and the kernel never takes. */
export interface Gap {
  readonly bounds: Bounds;
  /** The action of the specification. */
  readonly action: string;
  /** The kernel states that map to this state of the specification. */
  readonly processes: readonly Process[];
  /** The message that arrives; null where the server acts by itself. */
  readonly arrived: Message | null;
  /** The reasons for which the kernel ignores that message, one for each state that does. */
  readonly ignored: readonly IgnoreReason[];
  /** Whether it does arrive in that state. */
  readonly isDelivered: boolean;
  /** The messages that the step sends. */
  readonly sent: readonly Value[];
  /** Whether the kernel sends the same in another state, but for the commit index. */
  readonly isSentElsewhere: boolean;
  /** The state, the action and what comes of it, in TLA+. */
  readonly text: string;
}

/** Applies an event to a server; the completion of a write is a separate event. */
export type Stepper = (process: Process, event: ServerEvent, bounds: Bounds) => ServerOutcome;

/** The kernel. */
export const kernel: Stepper = (process, event, bounds) =>
  stepProcess(realKernel, kernelConfigOf(bounds, process.id), process, event, {
    ...bounds,
    storage: "asynchronous",
  });

/** All gaps, for what `step` does. */
export function gapsOf(
  reached: Reached,
  specification: LocalSpecification,
  step: Stepper = kernel,
): readonly Gap[] {
  return new Comparison(reached, specification, step).gaps();
}

/** The kernel states that the refinement mapping sends to one state of the specification. */
interface Group {
  readonly values: readonly Value[];
  readonly processes: Process[];
}

type Steps = readonly LocalStep[];

class Comparison {
  private readonly bounds: Bounds;
  private readonly messages: readonly Message[];
  private readonly specification: LocalSpecification;
  private readonly step: Stepper;
  private readonly groups = new Map<string, Group>();
  /** Optional messages that the kernel does send: by state and message, and by content alone. */
  private readonly sends = new Set<string>();
  private readonly contents = new Set<string>();
  /** Which message arrives in which state. */
  private readonly deliveries = new Set<string>();

  constructor(reached: Reached, specification: LocalSpecification, step: Stepper) {
    this.bounds = reached.bounds;
    this.messages = reached.messages;
    this.specification = specification;
    this.step = step;
    for (const process of reached.processes) {
      const values = specification.valuesOf(process);
      const group = this.groups.get(keyOf(...values)) ?? { values, processes: [] };
      group.processes.push(process);
      this.groups.set(keyOf(...values), group);
      for (const event of this.eventsOf(process)) this.addSends(process, event);
    }
    for (const [process, message] of reached.deliveries) {
      this.addSends(process, { kind: "message", message });
      this.deliveries.add(this.deliveryKey(specification.valuesOf(process), message));
    }
  }

  gaps(): readonly Gap[] {
    return [...this.groups.values()].flatMap((group) => {
      const state = this.specification.stateOf(group.values);
      return [null, ...this.messages].flatMap((arrived) =>
        this.gapsAmong(this.stepsIn(group, state, arrived), group, arrived),
      );
    });
  }

  private stepsIn({ values }: Group, state: TlaState, arrived: Message | null): Steps {
    try {
      return this.specification.steps(state, arrived);
    } catch (error) {
      // The specification may be undefined for a message that cannot arrive in this state.
      const isDeliverable =
        arrived === null || this.deliveries.has(this.deliveryKey(values, arrived));
      if (isDeliverable || !(error instanceof TlaError)) throw error;
      return [];
    }
  }

  /** The local events that the process would have under wider bounds. */
  private eventsOf(process: Process): readonly ServerEvent[] {
    const unbounded = { terms: Number.POSITIVE_INFINITY, crashes: 1, heartbeats: true };
    const possible = possibleEvents(realKernel, process, { ...this.bounds, ...unbounded }, null);
    return possible.map(({ event }) => event);
  }

  private addSends(process: Process, event: ServerEvent): void {
    const outcome = this.step(process, event, this.bounds);
    const values = this.specification.valuesOf(outcome.process);
    for (const message of outcome.sent.filter(isPermittedSend)) {
      const value = this.specification.valueOf(message);
      this.sends.add(keyOf(...values, value));
      this.contents.add(contentKey(value));
    }
  }

  private gapsAmong(permitted: Steps, group: Group, arrived: Message | null): readonly Gap[] {
    if (permitted.length === 0) return [];
    const { values, processes } = group;
    const outcomes = processes.flatMap((process) => {
      const events: readonly ServerEvent[] =
        arrived === null ? this.eventsOf(process) : [{ kind: "message", message: arrived }];
      return events.map((event) => this.step(process, event, this.bounds));
    });
    const done = new Set(outcomes.map((outcome) => this.outcomeKey(outcome)));
    const isDone = ({ action, after, sent }: LocalStep): boolean =>
      PERMITTED_SENDS.includes(action)
        ? this.sends.has(keyOf(...after, ...sent))
        : done.has(keyOf(...after, finiteSet(sent)));
    return permitted
      .filter((step) => !isDone(step))
      .map((step) => ({
        bounds: this.bounds,
        action: step.action,
        processes,
        arrived,
        ignored: arrived === null ? [] : outcomes.flatMap(ignoredIn),
        isDelivered: arrived !== null && this.deliveries.has(this.deliveryKey(values, arrived)),
        sent: step.sent,
        isSentElsewhere: step.sent.some((value) => this.contents.has(contentKey(value))),
        text: this.textOf(values, arrived, step),
      }));
  }

  private deliveryKey(values: readonly Value[], message: Message): string {
    return keyOf(...values, this.specification.valueOf(message));
  }

  /** The key of a kernel step, without the messages that it may send at any time. */
  private outcomeKey({ process, sent }: ServerOutcome): string {
    const prescribed = sent.filter((message) => !isPermittedSend(message));
    const messages = prescribed.map((message) => this.specification.valueOf(message));
    return keyOf(...this.specification.valuesOf(process), finiteSet(messages));
  }

  private textOf(
    values: readonly Value[],
    arrived: Message | null,
    { action, after, sent }: LocalStep,
  ): string {
    const { variables } = this.specification;
    const lines = variables.map((name, i) => {
      const [old, now] = [show(values[i] as Value), show(after[i] as Value)];
      return `  ${name} = ${old === now ? old : `${old} -> ${now}`}`;
    });
    const event = arrived === null ? [] : [`  gets ${show(this.specification.valueOf(arrived))}`];
    const messages = sent.map((message) => `  sends ${show(message)}`);
    return [action, ...lines, ...event, ...messages].join("\n");
  }
}

function ignoredIn({ steps }: ServerOutcome): readonly IgnoreReason[] {
  return steps.flatMap(({ effects }) =>
    effects.flatMap((effect) => (effect.kind === "ignored" ? [effect.reason] : [])),
  );
}

/** A message without the commit index in it. */
function contentKey(message: Value): string {
  if (!(message instanceof FunctionValue)) throw new Error("a message is a record");
  const fields = message.domain().elements();
  const kept = fields.filter((field) => field !== tlaString("leaderCommit"));
  return keyOf(...kept.map((field) => message.apply(field)));
}
