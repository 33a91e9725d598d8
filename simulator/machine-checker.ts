/** The checks of the user's state machine: determinism, the invariant, and linearizability. */
import type { LogIndex } from "../kernel/index.ts";
import { checkLinearizability } from "../linearizability/index.ts";
import { withContractChecks } from "../state-machine/contract.ts";
import {
  checkDeterminism,
  type SessionResponse,
  type Sessions,
  type StateMachine,
  withSessions,
} from "../state-machine/index.ts";
import { callPure } from "../state-machine/purity.ts";
import { textOf } from "../state-machine/text-of.ts";
import type { Finding, Step } from "./agreement.ts";
import type { Operation } from "./client.ts";
import { commandTextOf, diffExcerpts, quoted, shown } from "./format.ts";
import { findClientAnomaly } from "./history.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** The machine that a simulated cluster replicates. */
export type Machine<S> = StateMachine<Sessions<S>, SessionResponse<string>>;
type OuterStep<S> = Step<Sessions<S>, SessionResponse<string>>;

const MODEL_STEPS = 1_000_000;

const OWN_RULE = "Your State Machine";

/** The violation that `checkDeterminism` finds without a cluster; null if there is none. */
export function checkWithoutCluster<S, R>(
  { machine }: SystemUnderTest<S, R>,
  commands: readonly string[],
): Finding | null {
  const cuts = [0, Math.floor(commands.length / 2), commands.length];
  const what = checkDeterminism(machine, commands, { cuts });
  return what === null ? null : { rule: OWN_RULE, what, details: [] };
}

export class MachineChecker<S, R> {
  readonly #system: SystemUnderTest<S, R>;
  readonly #machine: StateMachine<S, R>;
  readonly #find: (finding: Finding) => void;
  readonly #effects = new Map<string, { readonly index: LogIndex; readonly response: R }>();
  readonly #steps: OuterStep<S>[] = [];
  /** The response of the user's machine, if the present command reached it. */
  #reached: { readonly response: R } | null = null;

  constructor(system: SystemUnderTest<S, R>, find: (finding: Finding) => void) {
    this.#system = system;
    this.#machine = withContractChecks(system.machine);
    this.#find = find;
  }

  /** The machine of one server, with sessions around it. */
  machineForServer(): Machine<S> {
    const own = this.#machine;
    // Any response can be compared as a text, and sessions store only plain JSON.
    const wrapped: StateMachine<S, string> = {
      ...own,
      // Each server has its own, as in real processes.
      initial: own.restore(own.snapshot(own.initial)),
      apply: (before, command, index) => {
        const { state, response } = this.#guarded(quoted(command), () =>
          own.apply(before, command, index),
        );
        this.#reached = { response };
        return { state, response: textOf(response) };
      },
      snapshot: (state) => this.#guarded("a snapshot", () => own.snapshot(state)),
      restore: (text) => this.#guarded("a snapshot", () => own.restore(text)),
    };
    const make = this.#system.bugs?.kernel?.withSessions ?? withSessions;
    const outer = make(wrapped, { maxSessions: 1000 });
    return {
      ...outer,
      apply: (state, command, index) => {
        this.#reached = null;
        return outer.apply(state, command, index);
      },
    };
  }

  /** An exception of the user's machine ends the run. A real server would skip the command. */
  #guarded<T>(what: string, work: () => T): T {
    try {
      return work();
    } catch (error) {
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
    if (this.#reached === null) return;
    const earlier = this.#effects.get(command);
    const text = commandTextOf(command);
    if (earlier !== undefined) {
      const what = `${text} took effect twice, as entries ${earlier.index} and ${index}`;
      return this.#find({ rule: "Commands Take Effect Once", what, details: [] });
    }
    this.#effects.set(command, { index, response: this.#reached.response });
    this.#checkInvariant(state.machine, before.machine, `after ${text}`, ` (entry ${index})`);
  }

  #checkInvariant(state: S, before: S, when: string, where: string): void {
    const text = this.#machine.snapshot(state);
    let reason = "";
    let holds = true;
    try {
      const answered: unknown = callPure(
        () => this.#system.invariant?.(state, before),
        (used) => new Error(`it uses ${used}, so the same run could end in another way`),
      );
      if (answered instanceof Promise) throw new TypeError("it must not be asynchronous");
      // A function of assertions returns nothing.
      holds = answered === undefined || Boolean(answered);
    } catch (error) {
      holds = false;
      reason = `: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (this.#machine.snapshot(state) !== text) {
      const what = `the invariant changes the state ${when}${where}. Let it look at a copy`;
      return this.#find({ rule: "Your Invariant", what, details: [] });
    }
    if (holds) return;
    const [old, now] = diffExcerpts(shown(before), shown(state));
    const details = [`before: ${old}`, `after:  ${now}`];
    const what = `the invariant does not hold ${when}${where}${reason}`;
    this.#find({ rule: "Your Invariant", what, details });
  }

  /** Checks what the clients saw, once all have their answers. */
  end(operations: readonly Operation[], machine: Machine<S>): void {
    const anomaly = findClientAnomaly({
      operations,
      steps: this.#steps,
      initial: machine.snapshot(machine.initial),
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
      const response = answer && { at: answer.at, output: effect.response };
      return [{ process: client, input: command, invoked, response }];
    });
    const result = checkLinearizability(model, history, { maxSteps: MODEL_STEPS });
    if (result.verdict !== "violated") return;
    const { core, unexplained } = result.failure;
    const answered = (it: (typeof core)[number]): string =>
      `${it.process}: ${it.input} -> ${it.response === null ? "?" : shown(it.response.output)}`;
    const what = `no order of the commands explains ${answered(unexplained)}, says ${model.name}`;
    this.#find({ rule: "Your Model", what, details: core.map(answered) });
  }
}
