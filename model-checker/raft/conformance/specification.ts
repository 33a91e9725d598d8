/**
 * Checks that every kernel transition refines `tla/Raft.tla`, by evaluating that text in process. A
 * transition must be the action for its event, followed by permitted sends, and end in exactly the
 * kernel's state and messages. Or it must be a stuttering step: no specified variable changes, and
 * no action for the event is enabled.
 */

import {
  type Configuration,
  initialDurable,
  type KernelConfig,
  type Message,
  noConfiguration,
  type ServerId,
} from "../../../kernel/index.ts";
import { type AbstractServer, abstractMessage, abstractServer } from "../../../spec/index.ts";
import { type PartialState, StepChecker } from "../../../tla-checker/exploration/step-checker.ts";
import { link } from "../../../tla-checker/scopes/link.ts";
import {
  type ConfigValue,
  emptyConfig,
  type ModelConfig,
} from "../../../tla-checker/syntax/config.ts";
import type { Expression, Module } from "../../../tla-checker/syntax/tree.ts";
import {
  emptySet,
  equal,
  FunctionValue,
  finiteSet,
  functionFromPairs,
  show,
  tlaString,
  tuple,
  type Value,
} from "../../../tla-checker/values/index.ts";
import { NIL, valueOfPlain } from "../../../tla-checker/values/plain.ts";
import { isEqual } from "../../search/canonical.ts";
import {
  type Bounds,
  bootstrapConfiguration,
  kernelConfigOf,
  serverNames,
} from "../model/bounds.ts";
import type { Process } from "../model/process.ts";
import type { ServerStep } from "../model/step-process.ts";
import {
  actionsFor,
  afterSend,
  argumentsOf,
  beforeSends,
  demandedFor,
  isPermittedSend,
  permissionOf,
  SPEC_ACTIONS,
} from "./actions.ts";
import type { Conformance, ConformanceFigures, ConformanceViolation } from "./contract.ts";

/** History variables. They are left unconstrained, since the other variables determine them. */
const HISTORY = ["leaders", "committed", "reads", "bound"];

/** The variables of `tla/Raft.tla` that are no functions on Server, with their empty values. */
const GLOBAL: ReadonlyMap<string, Value> = new Map<string, Value>([
  ["messages", emptySet],
  ["leaders", emptySet],
  ["committed", tuple([])],
  ["reads", emptySet],
  ["bound", emptySet],
]);

/** `tla/Raft.tla` as it was read: plain data, so that a web page can carry it. */
export interface Specification {
  /** The module, and those that it needs. */
  readonly modules: readonly Module[];
  readonly text: string;
}

/** The conformance check for clusters of these bounds. */
export function conformanceWithin(specification: Specification, bounds: Bounds): Conformance {
  const [name = "n1"] = serverNames(bounds);
  const [servers, bootstrap] = [serverNames(bounds), bootstrapConfiguration(bounds)];
  const usual = kernelConfigOf(bounds, name);
  const overtakes = bounds.storage === "overtaking";
  const checkerOf = (settings: Settings): StepChecker =>
    checkerFor(specification.modules, constantsOf(servers, bootstrap, settings, overtakes));
  // A step depends on the settings of its own server alone.
  const ofServer = bounds.settings === "mixed" ? checkerOf : undefined;
  return new SpecificationConformance(checkerOf(usual), servers, specification.text, ofServer);
}

/** The kernel settings that the specification depends on, equal for all servers. */
export type Settings = Pick<KernelConfig, "preVote" | "checkQuorum" | "leaseReads" | "pairReads">;

/**
 * The conformance check for a cluster of `servers` with the initial configuration `bootstrap`.
 * With `overtakes`, heartbeat responses pass writes that only append, as in `quorate/host`.
 * @throws TlaError if the specification is invalid.
 */
export function conformanceOf(
  { modules, text }: Specification,
  servers: readonly ServerId[],
  bootstrap: Configuration,
  kernel: Settings,
  overtakes = false,
): Conformance {
  const checker = checkerFor(modules, constantsOf(servers, bootstrap, kernel, overtakes));
  return new SpecificationConformance(checker, servers, text);
}

/** By specification and constants: to compile the specification takes longer than many checks. */
const checkers = new WeakMap<readonly Module[], Map<string, StepChecker>>();

function checkerFor(modules: readonly Module[], constants: ModelConfig): StepChecker {
  const known = checkers.get(modules) ?? new Map<string, StepChecker>();
  checkers.set(modules, known);
  const key = JSON.stringify(constants);
  const find = (wanted: string): Module | undefined => modules.find(({ name }) => name === wanted);
  const checker = known.get(key) ?? new StepChecker(link("Raft", find, constants));
  known.set(key, checker);
  return checker;
}

function constantsOf(
  servers: readonly ServerId[],
  bootstrap: Configuration,
  { preVote, checkQuorum, leaseReads, pairReads }: Settings,
  overtakes: boolean,
): ModelConfig {
  const optional = [...(overtakes ? ["overtake"] : []), ...(pairReads ? ["pair"] : [])];
  const names = (ids: readonly ServerId[]): ConfigValue => ({
    kind: "set",
    elements: ids.map((value) => ({ kind: "string", value })),
  });
  const values: Readonly<Record<string, ConfigValue>> = {
    Server: names(servers),
    Value: { kind: "set", elements: [] },
    Targets: { kind: "set", elements: [] },
    Requests: names(["inquiry", "promise", "longer", ...optional]),
    Query: { kind: "set", elements: [] },
    Nil: { kind: "model-value", name: NIL.name },
    Voters: names(bootstrap.voters),
    OutgoingVoters: names(bootstrap.outgoingVoters),
    Learners: names(bootstrap.learners),
    PreVoteEnabled: { kind: "boolean", value: preVote },
    CheckQuorumEnabled: { kind: "boolean", value: checkQuorum },
    LeaseReads: { kind: "boolean", value: leaseReads },
    ClocksBounded: { kind: "boolean", value: true },
  };
  const at = { file: "conformance", line: 0, column: 0, endLine: 0, endColumn: 0 };
  const constants = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    module: null,
    at,
  }));
  return { ...emptyConfig(), constants };
}

/** Checks steps one by one, and counts. */
class SpecificationConformance implements Conformance {
  private checker: StepChecker;
  /** Where servers differ in their settings: the checker for each. */
  private readonly checkerOf: ((settings: Settings) => StepChecker) | undefined;
  /** The text of the specification, to quote. */
  private readonly text: string;
  private readonly servers: readonly ServerId[];
  private readonly states = new WeakMap<Process, readonly Value[]>();
  private readonly messages = new WeakMap<Message, Value>();
  private readonly messagesAt: number;
  private readonly historyAt: readonly number[];
  /** The variables with every server down. A step of one server does not depend on the others. */
  private readonly defaults: readonly Value[];
  private readonly exercised = new Set<string>();
  private transitions = 0;
  private conforming = 0;
  private stutters = 0;

  constructor(
    checker: StepChecker,
    servers: readonly ServerId[],
    text: string,
    checkerOf?: (settings: Settings) => StepChecker,
  ) {
    this.checkerOf = checkerOf;
    this.text = text;
    this.checker = checker;
    this.servers = servers;
    const { variables } = this.checker;
    this.messagesAt = variables.indexOf("messages");
    this.historyAt = HISTORY.map((name) => variables.indexOf(name));
    const durable = initialDurable(noConfiguration);
    const server = abstractServer({ id: "", state: null, durable, stream: [] }, servers);
    const names = servers.map(tlaString);
    this.defaults = variables.map((name) => {
      const nothing = GLOBAL.get(name);
      if (nothing !== undefined) return nothing;
      const value = valueOfPlain(server[name as keyof AbstractServer]);
      return functionFromPairs(
        names,
        names.map(() => value),
      );
    });
  }

  /** Checks one step; null where it conforms. */
  check(step: ServerStep, take?: (action: string) => void): ConformanceViolation | null {
    this.transitions += 1;
    this.checker = this.checkerOf?.(step.config) ?? this.checker;
    const violation = this.violationOf(step, (action) => {
      this.exercised.add(action);
      take?.(action);
    });
    if (violation === null) this.conforming += 1;
    return violation;
  }

  get figures(): ConformanceFigures {
    const { transitions, conforming, stutters, exercised } = this;
    return {
      transitions,
      conforming,
      stutters,
      actionsExercised: SPEC_ACTIONS.filter((name) => exercised.has(name)),
      actionsNeverExercised: SPEC_ACTIONS.filter((name) => !exercised.has(name)),
    };
  }

  private violationOf(
    step: ServerStep,
    take: (action: string) => void,
  ): ConformanceViolation | null {
    const { event, before, sent } = step;
    const arrived = event.kind === "message" ? [this.messageValue(event.message)] : [];
    const prescribed = sent.filter((message) => !isPermittedSend(message));
    const from = this.stateOf(before, finiteSet(arrived));
    const sentValues = prescribed.map((message) => this.messageValue(message));
    const after = beforeSends(step);
    // Most deliveries change nothing, and a comparison is cheaper than the refinement mapping.
    const mapped = isEqual(after, before) ? before : after;
    const to = this.stateOf(mapped, finiteSet([...arrived, ...sentValues]));
    const given = argumentsOf(event, before.id);
    const actions = actionsFor(event);
    const taken = actions.find((action) => this.checker.isStep(action, given, from, this.open(to)));
    if (taken !== undefined) take(taken);
    else if (isSame(from, to) && !this.mustAct(step, given, from)) this.stutters += 1;
    else {
      const isLate = event.kind === "message" && isStale(event.message, before);
      const tried = (isLate ? actions[0] : actions.at(-1)) ?? "stutter";
      const isTried = actions.length > 0;
      return this.explain(step, tried, isTried ? [tried, given] : null, from, to);
    }
    return this.violationOfSends(step, after, take);
  }

  /** Whether the specification demands an action for this event, so that stuttering is wrong. */
  private mustAct(step: ServerStep, given: readonly Value[], from: readonly Value[]): boolean {
    const anything = from.map(() => undefined);
    const demanded = demandedFor(step);
    return demanded.some((action) => this.checker.isStep(action, given, from, anything));
  }

  /** The sends that are permitted, each a step of its own from the state after the event. */
  private violationOfSends(
    step: ServerStep,
    process: Process,
    take: (action: string) => void,
  ): ConformanceViolation | null {
    let current = process;
    for (const message of step.sent) {
      const permission = permissionOf(message);
      if (permission === null) continue;
      const { action, part: tried, given } = permission;
      const next = afterSend(current, message, step);
      const before = this.stateOf(current, emptySet);
      const to = this.stateOf(next, finiteSet([this.messageValue(message)]));
      if (!this.checker.isStep(tried, given, before, this.open(to))) {
        return this.explain(step, action, [tried, given], before, to);
      }
      take(action);
      current = next;
    }
    return null;
  }

  private messageValue(message: Message): Value {
    let value = this.messages.get(message);
    if (value === undefined) {
      value = valueOfPlain(abstractMessage(message));
      this.messages.set(message, value);
    }
    return value;
  }

  /** The values of all variables where `process` is as it is and `messages` were sent. */
  private stateOf(process: Process, messages: Value): readonly Value[] {
    let state = this.states.get(process);
    if (state === undefined) {
      const view = process.kind === "up" ? process : { ...process, state: null, stream: [] };
      const server = abstractServer(view, this.servers);
      const id = tlaString(process.id);
      state = this.checker.variables.map((name, i) => {
        const defaults = this.defaults[i] as Value;
        if (GLOBAL.has(name) || !(defaults instanceof FunctionValue)) return defaults;
        return defaults.except(id, valueOfPlain(server[name as keyof AbstractServer]));
      });
      this.states.set(process, state);
    }
    return state.with(this.messagesAt, messages);
  }

  /** `state` as a next state, with the history variables unconstrained. */
  private open(state: readonly Value[]): PartialState {
    const next: (Value | undefined)[] = state.slice();
    for (const position of this.historyAt) next[position] = undefined;
    return next;
  }

  /** The violation, formatted lazily. `tried` is the operator that is false. */
  private explain(
    { event, before, sent }: ServerStep,
    action: string,
    tried: readonly [name: string, given: readonly Value[]] | null,
    from: readonly Value[],
    to: readonly Value[],
  ): ConformanceViolation {
    const showMessage = (message: Message): string => show(this.messageValue(message));
    const { checker } = this;
    const falsePart = (): string | null => {
      const part = tried && checker.firstFalse(...tried, from, this.open(to));
      return part && this.quoted(part);
    };
    const abstraction = (): readonly string[] => this.changesOf(tlaString(before.id), from, to);
    return {
      action,
      get event() {
        return event.kind === "message"
          ? `${before.id} receives ${showMessage(event.message)}`
          : `${before.id}: ${event.kind}`;
      },
      get falsePart() {
        return falsePart();
      },
      get abstraction() {
        return abstraction();
      },
      get sent() {
        return sent.map(showMessage);
      },
    };
  }

  private changesOf(
    server: Value,
    from: readonly Value[],
    to: readonly Value[],
  ): readonly string[] {
    return this.checker.variables.flatMap((name, i) => {
      const [old, now] = [from[i], to[i]];
      if (!(old instanceof FunctionValue) || !(now instanceof FunctionValue)) return [];
      if (GLOBAL.has(name)) return [];
      const [was, is] = [show(old.apply(server)), show(now.apply(server))];
      return [was === is ? `${name} = ${was}` : `${name}: ${was} -> ${is}`];
    });
  }

  /** A part of the specification, as it is written, and its place. */
  private quoted({ at }: Expression): string {
    const lines = this.text.split("\n").slice(at.line - 1, at.endLine);
    const last = lines.pop() ?? "";
    const part = [...lines, last.slice(0, at.endColumn)].join(" ").slice(at.column - 1);
    return `${part.replace(/\s+/g, " ").trim()} (tla/Raft.tla:${at.line}:${at.column})`;
  }
}

/** Whether a message is of an earlier term than the server that it reaches. */
function isStale(message: Message, process: Process): boolean {
  return process.kind === "up" && message.term < process.state.currentTerm;
}

/** Whether the step stutters: no specified variable changed, and nothing was sent. */
function isSame(from: readonly Value[], to: readonly Value[]): boolean {
  return from.every((value, i) => equal(value, to[i] as Value));
}
