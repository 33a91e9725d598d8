/** The checks of the user's state machine: determinism, the invariant, and linearizability. */

import type { LogIndex } from "../kernel/index.ts";
import { checkLinearizability, type History } from "../linearizability/index.ts";
import { messageOf } from "../shell/base/error-message.ts";
import { copyOfResponse } from "../shell/machine/apply-entry.ts";
import { type ContractError, withContractChecks } from "../state-machine/contract.ts";
import {
  type Applied,
  checkDeterminism,
  type SessionResponse,
  type Sessions,
  type StateMachine,
  withSessions,
} from "../state-machine/index.ts";
import { callPure, withPurityChecks } from "../state-machine/purity.ts";
import { byValue } from "../state-machine/snapshot-value.ts";
import { sourceLocationOf } from "../state-machine/source-location.ts";
import { textOf } from "../state-machine/text-of.ts";
import { versionOf } from "../state-machine/version.ts";
import type { Finding, Step } from "./agreement.ts";
import type { Operation } from "./client.ts";
import { catching, isRefusal, mayThrowUnder } from "./failing-machine.ts";
import { findFalseState } from "./false-state.ts";
import { commandTextOf, diffExcerpts, quoted, shown } from "./format.ts";
import { findClientAnomaly } from "./history.ts";
import { inPlace, onCopies } from "./in-place.ts";
import { holdsBy, UnclearResult } from "./invariant-result.ts";
import type { ObservedSystem } from "./observed-system.ts";
import type { ClientOperation } from "./plan.ts";
import { checkResponses } from "./response-check.ts";
import type { SystemUnderTest } from "./system-under-test.ts";
import { checkUpgrade } from "./upgrade-check.ts";

/** The machine that a simulated cluster replicates. */
export type Machine<S> = StateMachine<Sessions<S>, SessionResponse<string>>;
type OuterStep<S> = Step<Sessions<S>, SessionResponse<string>>;

type MayThrow = (version: number, error: unknown) => boolean;

const MODEL_STEPS = 1_000_000;
/** Less than any message takes. A client's next command begins at the very time of an answer. */
const INSTANT = 0.001;

const OWN_RULE = "Your State Machine";

/** The violation that shows without a cluster; null if there is none. */
export function checkWithoutCluster<S, R>(
  system: SystemUnderTest<S, R>,
  commands: readonly string[],
  orders: readonly ClientOperation[],
): Finding | null {
  const { machine, upgradeFrom } = system;
  const tested = catching(onCopies(machine), (version) => mayThrowUnder(system, version));
  const cuts = [0, Math.floor(commands.length / 2), commands.length];
  const what = checkDeterminism(tested, commands, { cuts });
  if (what !== null) return { rule: OWN_RULE, what, details: [] };
  return withPurityChecks(
    () =>
      checkResponses(machine, commands) ??
      (upgradeFrom ? checkUpgrade(upgradeFrom, machine, commands, orders) : null),
  );
}

export class MachineChecker<S, R> {
  readonly #system: ObservedSystem<S, R>;
  readonly #machine: StateMachine<S, R>;
  readonly #earlier: StateMachine<S, R> | undefined;
  readonly #find: (finding: Finding) => void;
  readonly #effects = new Map<string, { readonly index: LogIndex; readonly response: R }>();
  readonly #steps: OuterStep<S>[] = [];
  /** The response of the user's machine within a session's, if the command has reached it. */
  readonly #responses = new WeakMap<SessionResponse<string>, { readonly response: R }>();
  /** What the invariant has returned so far. */
  readonly #results = new Set<unknown>();

  /** With `isInPlace`, `apply` gets no copies, and the caller must keep no state of a server. */
  constructor(system: ObservedSystem<S, R>, find: (finding: Finding) => void, isInPlace = false) {
    const checked = (it: StateMachine<S, R>): StateMachine<S, R> =>
      isInPlace && it.isImmutable !== true
        ? withContractChecks(inPlace(it), true)
        : withContractChecks(onCopies(it));
    this.#system = system;
    this.#machine = checked(system.machine);
    this.#earlier = system.upgradeFrom && checked(system.upgradeFrom as StateMachine<S, R>);
    this.#find = find;
  }

  /** The machine of one server, with sessions around it. */
  machineForServer(): Machine<S> {
    const { machine, mayThrow = false } = this.#system;
    // An older version must throw where the earlier release did, whatever the error.
    return this.#withSessions(this.#machine, (version, error) =>
      version < versionOf(machine) && this.#earlier
        ? mayThrowUnder(this.#system, version)
        : mayThrow && isRefusal(error),
    );
  }

  /** The same for the earlier release. Only that release looks at its states. */
  earlierMachineForServer(): Machine<S> {
    return this.#withSessions(this.#earlier as StateMachine<S, R>, () => true);
  }

  /** The object that `apply` gave for `response`; undefined if the command did not reach it. */
  originalOf(response: SessionResponse<string>): R | undefined {
    return this.#responses.get(response)?.response;
  }

  #withSessions(own: StateMachine<S, R>, mayThrow: MayThrow): Machine<S> {
    let reached: { readonly response: R } | null = null;
    // Any response can be compared as a text, and sessions store only plain JSON.
    const wrapped: StateMachine<S, string> = {
      ...own,
      // Each server has its own, as in real processes.
      initial: own.restore(own.snapshot(own.initial)),
      apply: (before, command, index, version = 0) => {
        this.#system.onCommand?.(index, command);
        const apply = (): Applied<S, R> => own.apply(before, command, index, version);
        const isAllowed = (error: unknown): boolean => mayThrow(version, error);
        const { state, response } = this.#guarded(quoted(command), apply, isAllowed);
        reached = { response };
        return { state, response: textOf(response) };
      },
      snapshot: (state) => this.#guarded("a snapshot", () => own.snapshot(state)),
      restore: (text) => this.#guarded("a snapshot", () => own.restore(text)),
    };
    const make = this.#system.bugs?.kernel?.withSessions ?? withSessions;
    const outer = make(wrapped, { maxSessions: 1000 });
    return {
      ...outer,
      apply: (state, command, index, version) => {
        reached = null;
        const applied = outer.apply(state, command, index, version);
        if (reached !== null) this.#responses.set(applied.response, reached);
        return applied;
      },
    };
  }

  /** An exception of the user's machine ends the run, unless it `isAllowed`. */
  #guarded<T>(what: string, work: () => T, isAllowed?: (error: unknown) => boolean): T {
    try {
      return work();
    } catch (error) {
      // A breach of the contract has no cause.
      const { cause } = error as ContractError;
      if ("cause" in (error as ContractError) && isAllowed?.(cause)) throw cause;
      this.#find({ rule: OWN_RULE, what: `${what}: ${(error as Error).message}`, details: [] });
      throw error;
    }
  }

  begin({ initial }: Machine<S>): void {
    this.#checkInvariant(initial.machine, initial.machine, "in the initial state", "");
  }

  /** Checks a command that took effect for the first time. */
  check(step: OuterStep<S>): void {
    this.#steps.push(step);
    const { command, index, state, before } = step;
    const reached = this.#responses.get(step.response);
    if (reached === undefined) return;
    const earlier = this.#effects.get(command);
    const text = commandTextOf(command);
    if (earlier !== undefined) {
      const what = `${text} took effect twice, as entries ${earlier.index} and ${index}`;
      return this.#find({ rule: "Commands Take Effect Once", what, details: [] });
    }
    this.#effects.set(command, { index, response: copyOfResponse(reached.response) });
    this.#checkInvariant(state.machine, before.machine, `after ${text}`, ` (entry ${index})`);
  }

  #checkInvariant(state: S, before: S, when: string, where: string): void {
    const text = this.#machine.snapshot(state);
    this.#system.onState?.(text);
    let thrown: { readonly cause: unknown } | null = null;
    let holds = true;
    let answered: unknown;
    try {
      answered = callPure(
        () => this.#system.invariant?.(state, before),
        (used) => new Error(`it uses ${used}, so the same run could end in another way`),
      );
      holds = holdsBy(answered, this.#results);
    } catch (error) {
      holds = false;
      thrown = { cause: error };
    }
    if (this.#machine.snapshot(state) !== text) {
      const what = `the invariant changes the state ${when}${where}. Let it look at a copy`;
      return this.#find({ rule: "Your Invariant", what, details: [] });
    }
    if (holds) return this.#system.onInvariant?.(state, before, answered);
    const [old, now] = diffExcerpts(shown(before), shown(state));
    const place = sourceLocationOf(thrown?.cause).trim();
    const details = [...(place === "" ? [] : [place]), `before: ${old}`, `after:  ${now}`];
    const reason = thrown === null ? "" : `: ${messageOf(thrown.cause)}`;
    const verdict = thrown?.cause instanceof UnclearResult ? "gives no verdict" : "does not hold";
    const what = `the invariant ${verdict} ${when}${where}${reason}`;
    this.#find({ rule: "Your Invariant", what, details, ...thrown });
  }

  /** Checks what the clients saw, once all have their answers. */
  end(operations: readonly Operation[], machine: Machine<S>): void {
    const anomaly = findClientAnomaly({
      operations,
      steps: this.#steps,
      initial: byValue(machine.snapshot(machine.initial)),
      responseOf: ({ response }) =>
        response.kind === "answered" ? response.response : response.kind,
      show: (text) => shown(machine.restore(text).machine),
    });
    if (anomaly !== null) return this.#find(anomaly);
    if (this.#system.model !== undefined) this.#compare(this.#system.model, operations);
  }

  #compare(
    model: NonNullable<SystemUnderTest<S, R>["model"]>,
    operations: readonly Operation[],
  ): void {
    const history = operations.flatMap(({ client, command, entry, invoked, answer }) => {
      const effect = this.#effects.get(entry ?? "");
      if (command === null || effect === undefined) return [];
      const response = answer && { at: answer.at - INSTANT, output: effect.response };
      return [{ process: client, input: command, invoked, response, index: effect.index }];
    });
    const mistake = findFalseState(model, inLogOrder(history));
    if (mistake !== null) return this.#find(mistake);
    const limits = { maxSteps: MODEL_STEPS };
    const searched = checkLinearizability(model, history, limits);
    // If there are too many orders to try, that of the log must do.
    const isUndecided = searched.verdict === "unknown";
    const result = isUndecided
      ? checkLinearizability(model, inLogOrder(history), limits)
      : searched;
    if (result.verdict === "unknown") {
      const what = `${model.name} allows so many states that the search ends undecided`;
      const cure = "Let `step` return fewer states, or lower `length`";
      return this.#find({ rule: "Your Model", what, details: [cure] });
    }
    if (result.verdict !== "violated") {
      return this.#system.onModel?.("gap" in result ? String(result.gap) : null);
    }
    const { core, unexplained } = result.failure;
    const answered = (it: (typeof core)[number]): string =>
      `${it.process}: ${it.input} -> ${it.response === null ? "?" : shown(it.response.output)}`;
    const orders = isUndecided ? "no order that the search has tried" : "no order of the commands";
    const what = `${orders} explains ${answered(unexplained)}, says ${model.name}`;
    this.#find({ rule: "Your Model", what, details: core.map(answered) });
  }
}

/** `history` with the indexes of the log as its times. */
function inLogOrder<R>(
  history: readonly (History<string, R>[number] & { readonly index: LogIndex })[],
): History<string, R> {
  return history.map(({ process, input, response, index }) => {
    return { process, input, invoked: index, response: response && { ...response, at: index } };
  });
}
