/** Builders for the inputs of properties, including steps that no correct kernel takes. */
import {
  type Event,
  initialDurable,
  type KernelConfig,
  kernelConfig,
  type Message,
  type SendEffect,
  type State,
  step,
} from "../../kernel/index.ts";
import {
  type Always,
  awaitedTransfers,
  emptyHostRecord,
  type HostRecord,
  type KernelStep,
  neededTimers,
  type ServerView,
  witnessOf,
} from "../../spec/index.ts";
import { arrival, cluster } from "../kernel/build.ts";

/** The host record of a server that reached `state` by correct steps. */
function hostOf(config: KernelConfig, state: State): HostRecord {
  const peers = state.role.kind === "leader" ? state.role.peers : [];
  const heard = peers.filter(({ silentFor }) => silentFor === 0).map(({ id }) => id);
  const [timers, transfers] = [neededTimers(config, state), awaitedTransfers(state)];
  return { timers, transfers, heard, applied: state.commitIndex };
}

/** The step that the kernel takes. */
export function stepOf(
  before: State,
  event: Event,
  options: Partial<KernelConfig> = {},
): KernelStep {
  const config = kernelConfig("n1", options);
  const { state, effects } = step(config, before, event);
  return { config, host: hostOf(config, before), before, event, after: state, effects };
}

/** The step by which n1 receives a message. */
export function receiptOf(
  before: State,
  message: Message,
  options: Partial<KernelConfig> = {},
): KernelStep {
  return stepOf(before, arrival(message), options);
}

/** A step as no kernel should take it: the real one, with some of its outcome replaced. */
export function tampered(
  step: KernelStep,
  after: Partial<State>,
  effects = step.effects,
): KernelStep {
  return { ...step, after: { ...step.after, ...after }, effects };
}

/** A step that nothing but `after` says anything about. */
export function bareStep(before: State, after: Partial<State>): KernelStep {
  const event: Event = { kind: "minimum-election-timeout" };
  const config = kernelConfig("n1");
  const host = hostOf(config, before);
  return { config, host, before, event, after: { ...before, ...after }, effects: [] };
}

/** A message on its way. */
export function sending(message: Message, early = false): SendEffect {
  return { kind: "send", message, early };
}

/** n1 as properties see it, with everything that it has stored unless told otherwise. */
export function viewOf(state: State | null, durable = {}, options = {}): ServerView {
  const config = kernelConfig("n1", options);
  const host = state === null ? emptyHostRecord : hostOf(config, state);
  return { id: "n1", config, state, host, durable: { ...initialDurable(cluster(3)), ...durable } };
}

/** The message of each violation, one a line, below the name of its property. */
export function reasonsOf(
  properties: readonly Always[],
  violations: readonly (readonly [name: string, view: KernelStep | ServerView])[],
): string {
  const lines = violations.map(([name, view], i) => {
    const property = properties.find((it) => it.name === name);
    const reason =
      property?.over === "step" && "event" in view
        ? property.why(view)
        : property?.over === "server" && "id" in view
          ? property.why(view)
          : null;
    const sentence = reason === null ? "does not fail" : witnessOf(reason, [["n1"]]).sentence;
    return violations[i - 1]?.[0] === name ? `  ${sentence}` : `${name}\n  ${sentence}`;
  });
  return `\n${lines.join("\n")}\n`;
}
