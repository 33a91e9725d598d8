/** One call of a kernel as plain data, and its evaluation against the contract and the duties. */
import type * as kernel from "../../kernel/index.ts";
import type {
  Configuration,
  Durable,
  Entry,
  Event,
  InstallSnapshotRequest,
  KernelConfig,
  PersistEffect,
  State,
  StepResult,
} from "../../kernel/index.ts";
import { appendAll, emptyVector, slice } from "../../kernel/vector.ts";
import { brokenClauses, falseIn, leastPast, unmetAssumptions } from "../contract/evaluate.ts";
import { invariant, settings } from "../contract/invariant.ts";
import { recoveredPromise } from "../contract/leases.ts";
import {
  bootstrapped,
  configured,
  ofNewcomer,
  recovered,
  reported,
  written,
} from "../contract/storage.ts";
import { mayRefuseOptions, mayRefuseToStart } from "../contract/well-formed.ts";
import { neglectedAtStart, neglectedDuties, unmetFlow } from "../progress/duties/evaluate.ts";
import { sceneOf, type Watch } from "../progress/terms.ts";
import { limits } from "../progress/theorem.ts";

/** The functions that the contract is about. */
export type ContractKernel = Pick<typeof kernel, ContractCall["name"]>;

/** A state with the entries of its log in an array. `start` is the index of the base. */
export type PlainState = Omit<State, "log"> & {
  readonly log: {
    readonly baseTerm: number;
    readonly entries: { readonly start: number; readonly items: readonly Entry[] };
  };
};

export type ContractCall =
  | {
      readonly name: "step";
      readonly config: KernelConfig;
      readonly state: PlainState;
      readonly event: Event;
      /**
       * Set if `event` is of an unknown kind. The step may then throw. If it does not, it is judged
       * as if its event had been `takenFor`.
       */
      readonly takenFor?: Event;
      /** If present, the call is also checked against its duties: what progress needs of it. */
      readonly watch?: Watch;
    }
  | {
      readonly name: "recover";
      readonly config: KernelConfig;
      readonly disk: Durable;
      readonly watch?: Watch;
    }
  | {
      readonly name: "durableAfter";
      readonly state: PlainState;
      readonly next: PlainState;
      readonly disk: Durable;
      readonly write: PersistEffect;
    }
  | { readonly name: "initialDurable"; readonly argument: Configuration }
  | { readonly name: "transferOf"; readonly argument: InstallSnapshotRequest }
  | {
      readonly name: "kernelConfig";
      readonly id: string;
      readonly options?: Partial<KernelConfig> | undefined;
    }
  | { readonly name: "noConfiguration" };

export interface Judgement {
  /** The assumptions that the arguments do not meet. If there is one, the kernel was not called. */
  readonly unmet: readonly string[];
  /** The clauses that the call broke, or what it threw. */
  readonly broken: readonly string[];
  /** What it returned, with a `PlainState`. */
  readonly result?: unknown;
}

export function stateFrom({ log, ...rest }: PlainState): State {
  const entries = appendAll(emptyVector<Entry>(log.entries.start), log.entries.items);
  return { ...rest, log: { ...log, entries } };
}

export function plainState({ log, ...rest }: State): PlainState {
  const { start, length } = log.entries;
  return { ...rest, log: { ...log, entries: { start, items: slice(log.entries, start, length) } } };
}

/** Makes the call in Node, and evaluates the contract. */
export function judgeCall(subject: ContractKernel, call: ContractCall): Judgement {
  const unmet = unmetBy(call);
  if (unmet.length > 0) return { unmet, broken: [] };
  try {
    return { unmet, ...made(subject, call) };
  } catch (error) {
    return { unmet, broken: [`it throws ${String(error)}`] };
  }
}

function unmetBy(call: ContractCall): readonly string[] {
  if (call.name !== "step") return [];
  const { config, event, watch } = call;
  const s = stateFrom(call.state);
  try {
    const unmet = unmetAssumptions({ config, s, event, past: leastPast(config, s, event) });
    return unmet.length > 0 || !watch ? unmet : unmetFlow(sceneOf(config, s, event, watch));
  } catch (error) {
    return [String(error)];
  }
}

function made(subject: ContractKernel, call: ContractCall): Omit<Judgement, "unmet"> {
  switch (call.name) {
    case "step": {
      const { config, takenFor, watch } = call;
      const event = takenFor ?? call.event;
      const s = stateFrom(call.state);
      const step = (): StepResult<State> => subject.step(config, s, call.event);
      const result = takenFor === undefined ? step() : unlessRefused(step);
      if (takenFor !== undefined && result === null) return { broken: [] };
      const { state: n, effects } = result as StepResult<State>;
      const broken = brokenClauses(
        { config, s, event, n, past: leastPast(config, s, event) },
        effects,
      );
      const neglected = watch ? neglectedDuties(sceneOf(config, s, event, watch), n, effects) : [];
      return { broken: [...broken, ...neglected], result: { state: plainState(n), effects } };
    }
    case "recover":
      return recovery(subject, call);
    case "durableAfter": {
      const { state, next, disk, write } = call;
      const result = subject.durableAfter(disk, write);
      return {
        broken: falseIn(written(stateFrom(state), stateFrom(next), disk, write, result)),
        result,
      };
    }
    case "initialDurable": {
      const result = subject.initialDurable(call.argument);
      return { broken: falseIn(bootstrapped(call.argument, result)), result };
    }
    case "transferOf": {
      const result = subject.transferOf(call.argument);
      return { broken: falseIn(reported(call.argument, result)), result };
    }
    case "kernelConfig": {
      const make = (): KernelConfig => subject.kernelConfig(call.id, call.options);
      const result = mayRefuseOptions(call.id, call.options) ? unlessRefused(make) : make();
      if (result === null) return { broken: [] };
      return {
        broken: falseIn(configured(call.id, call.options, result), limits(call.options, result)),
        result,
      };
    }
    case "noConfiguration":
      return {
        broken: falseIn(ofNewcomer(subject.noConfiguration)),
        result: subject.noConfiguration,
      };
  }
}

/** Null if the function refuses its arguments, as `recover` and `kernelConfig` may. */
function unlessRefused<T>(call: () => T): T | null {
  try {
    return call();
  } catch {
    return null;
  }
}

function recovery(
  subject: ContractKernel,
  { config, disk, watch }: Extract<ContractCall, { name: "recover" }>,
): Omit<Judgement, "unmet"> {
  const start = (): StepResult<State> => subject.recover(config, disk);
  // It is a duty to start from a good disk with good settings.
  const isDue = watch !== undefined && !mayRefuseToStart(config, disk);
  const result = isDue ? start() : unlessRefused(start);
  if (result === null) return { broken: [] };
  const { state, effects } = result;
  const past = { stored: () => 0, voted: () => false };
  const broken = falseIn(
    settings(config),
    invariant(config, state, past),
    recovered(disk, state, effects),
    recoveredPromise(disk, state, effects),
  );
  const neglected = watch ? neglectedAtStart(config, state, effects, watch) : [];
  return { broken: [...broken, ...neglected], result: { state: plainState(state), effects } };
}
