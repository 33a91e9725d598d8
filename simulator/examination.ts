/** What is checked of a state machine: alone, and while a cluster replicates it. */
import type { LogIndex } from "../kernel/index.ts";
import { checkLinearizability } from "../linearizability/index.ts";
import { demanding } from "../state-machine/contract.ts";
import {
  checkDeterminism,
  type SessionResponse,
  type Sessions,
  type StateMachine,
  withSessions,
} from "../state-machine/index.ts";
import { pure } from "../state-machine/outside.ts";
import { textOf } from "../state-machine/text-of.ts";
import type { Finding, Step } from "./agreement.ts";
import type { Operation } from "./client.ts";
import { besideEachOther, orderOf, quoted, shown } from "./format.ts";
import { findClientAnomaly } from "./history.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** The machine that a simulated cluster replicates. */
export type Machine<S> = StateMachine<Sessions<S>, SessionResponse<string>>;
type OuterStep<S> = Step<Sessions<S>, SessionResponse<string>>;

/** Steps of the search for an order that a model allows. */
const MODEL_STEPS = 1_000_000;

const OWN_RULE = "Your State Machine";

/** What is wrong with the machine alone: no cluster is needed to see that. Null if nothing is. */
export function faultAlone<S, R>(
  { machine }: SystemUnderTest<S, R>,
  commands: readonly string[],
): Finding | null {
  const cuts = [0, Math.floor(commands.length / 2), commands.length];
  const what = checkDeterminism(machine, commands, { cuts });
  return what === null ? null : { rule: OWN_RULE, what, details: [] };
}

/** The state machine of a run, with all that is checked about it. */
export class Examination<S, R> {
  readonly #subject: SystemUnderTest<S, R>;
  readonly #machine: StateMachine<S, R>;
  readonly #find: (finding: Finding) => void;
  readonly #effects = new Map<string, { readonly index: LogIndex; readonly response: R }>();
  readonly #steps: OuterStep<S>[] = [];
  /** The response of the user's machine, if the present command reached it. */
  #reached: { readonly response: R } | null = null;

  constructor(subject: SystemUnderTest<S, R>, find: (finding: Finding) => void) {
    this.#subject = subject;
    this.#machine = demanding(subject.machine);
    this.#find = find;
  }

  /** The machine of one server, with sessions around it. */
  machineForServer(): Machine<S> {
    const own = this.#machine;
    // Any response can be compared as a text, and sessions store only plain JSON.
    const told: StateMachine<S, string> = {
      ...own,
      // Each server has its own, as in real processes.
      initial: own.restore(own.snapshot(own.initial)),
      apply: (before, command, index) => {
        const { state, response } = this.#held(quoted(command), () =>
          own.apply(before, command, index),
        );
        this.#reached = { response };
        return { state, response: textOf(response) };
      },
      snapshot: (state) => this.#held("a snapshot", () => own.snapshot(state)),
      restore: (text) => this.#held("a snapshot", () => own.restore(text)),
    };
    const make = this.#subject.bugs?.kernel?.withSessions ?? withSessions;
    const outer = make(told, { maxSessions: 1000 });
    return {
      ...outer,
      apply: (state, command, index) => {
        this.#reached = null;
        return outer.apply(state, command, index);
      },
    };
  }

  /** What the user's machine throws ends the run. A server would go on without the command. */
  #held<T>(what: string, work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.#find({ rule: OWN_RULE, what: `${what}: ${(error as Error).message}`, details: [] });
      throw error;
    }
  }

  /** Checks the initial state. */
  begin({ initial }: Machine<S>): void {
    this.#demand(initial.machine, initial.machine, "in the initial state", "");
  }

  /** Checks a command that took effect for the first time. */
  check(step: OuterStep<S>): void {
    this.#steps.push(step);
    const { command, index, state, before } = step;
    if (this.#reached === null) return;
    const earlier = this.#effects.get(command);
    const text = orderOf(command);
    if (earlier !== undefined) {
      const what = `${text} took effect twice, as entries ${earlier.index} and ${index}`;
      return this.#find({ rule: "Commands Take Effect Once", what, details: [] });
    }
    this.#effects.set(command, { index, response: this.#reached.response });
    this.#demand(state.machine, before.machine, `after ${text}`, ` (entry ${index})`);
  }

  #demand(state: S, before: S, when: string, where: string): void {
    const text = this.#machine.snapshot(state);
    let reason = "";
    let isHeld = true;
    try {
      const said: unknown = pure(
        () => this.#subject.invariant?.(state, before),
        (used) => new Error(`it uses ${used}, so the same run could end in another way`),
      );
      if (said instanceof Promise) throw new TypeError("it must not be asynchronous");
      // A function of assertions returns nothing.
      isHeld = said === undefined || Boolean(said);
    } catch (error) {
      isHeld = false;
      reason = `: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (this.#machine.snapshot(state) !== text) {
      const what = `the invariant changes the state ${when}${where}. Let it look at a copy`;
      return this.#find({ rule: "Your Invariant", what, details: [] });
    }
    if (isHeld) return;
    const [old, now] = besideEachOther(shown(before), shown(state));
    const details = [`before: ${old}`, `after:  ${now}`];
    const what = `the invariant does not hold ${when}${where}${reason}`;
    this.#find({ rule: "Your Invariant", what, details });
  }

  /** Checks what the clients saw, once all have their answers. */
  end(operations: readonly Operation[], machine: Machine<S>): void {
    const fault = findClientAnomaly({
      operations,
      steps: this.#steps,
      initial: machine.snapshot(machine.initial),
      responseOf: ({ response }) =>
        response.kind === "answered" ? response.response : response.kind,
      show: (text) => shown(machine.restore(text).machine),
    });
    if (fault !== null) return this.#find(fault);
    if (this.#subject.model !== undefined) this.#compare(this.#subject.model, operations);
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
    const said = (it: (typeof core)[number]): string =>
      `${it.process}: ${it.input} -> ${it.response === null ? "?" : shown(it.response.output)}`;
    const what = `no order of the commands explains ${said(unexplained)}, says ${model.name}`;
    this.#find({ rule: "Your Model", what, details: core.map(said) });
  }
}
