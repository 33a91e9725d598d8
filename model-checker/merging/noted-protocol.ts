/** Tells `MergedCalls` each call that a search makes of a protocol, and how to make it again. */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { PARAMETERS_OF_HOLDS } from "../protocol/evaluate-properties.ts";
import type { ProtocolBounds, ProtocolEvent, TakenStep } from "../protocol/protocol.ts";
import { crashStep } from "../protocol/reference-model.ts";
import { withCaughtAssertions } from "../protocol/throwing-properties.ts";
import { mapRecord } from "../protocol/values/map-values.ts";
import { type Fields, setPlainField } from "../protocol/values/packed.ts";
import type { Arguments, FlatFunction, NormalFormOf, Parameter } from "./call-table.ts";
import { guardedStep } from "./compared-orders.ts";
import type { MergedCalls } from "./merged-calls.ts";
import { OwnInputs } from "./own-inputs.ts";
import { ResultShapes, type Shape } from "./result-shapes.ts";
import { FAILED } from "./results.ts";

type AnyProperty = AnyProtocol["always"][string];
type AnyEvent = ProtocolEvent<unknown, unknown>;
type AnyStep = TakenStep<unknown, unknown, unknown, unknown>;
type Callable<Result> = (...args: never[]) => Result;
type OnEvent<Result> = (name: string, process: unknown, event: AnyEvent) => Result;
/** Notes the result of a call, and returns that result. */
type Note<Result> = (args: readonly unknown[], result: Result) => Result;

const LOCAL = ["name", "process"];

/**
 * A call that throws is not noted. If a run makes that call, the check ends with a violation or an
 * error, and otherwise the verdict does not depend on it.
 */
export class NotedProtocol {
  /** `checked`, with each call noted. */
  readonly protocol: AnyProtocol;
  /** The functions without their contract checks, for the calls of the closure. */
  private readonly given: AnyProtocol;
  private readonly merged: MergedCalls;
  private readonly shapes: ResultShapes;
  private readonly honest: readonly string[];
  private readonly inputs: OwnInputs;

  constructor(
    checked: AnyProtocol,
    given: AnyProtocol,
    bounds: ProtocolBounds,
    merged: MergedCalls,
  ) {
    this.given = given;
    this.merged = merged;
    this.inputs = new OwnInputs(given, merged.values);
    this.shapes = new ResultShapes(merged, bounds, this.inputs);
    this.honest = Object.keys(given.processes).filter((it) => !bounds.byzantine?.includes(it));
    this.noteInitialState();
    const caught = withCaughtAssertions(given);
    const properties = (part: "always" | "sometimes" | "eventually"): AnyProtocol["always"] =>
      mapRecord(checked[part] ?? {}, (it, name) =>
        this.property(propertyTitle(part, name), it, caught[part]?.[name] as AnyProperty),
      );
    this.protocol = {
      ...checked,
      ...this.functions(checked, guardedStep(given, bounds)),
      always: properties("always"),
      sometimes: properties("sometimes"),
      eventually: properties("eventually"),
    };
  }

  /**
   * A process restarts in its initial state by default, so that state counts as a call's result.
   */
  private noteInitialState(): void {
    const { processes, packets = [], history } = this.given;
    const initialOf = (name: string): unknown => processes[name];
    const note = this.register("the initial state", ["name"], initialOf, this.shapes.value);
    for (const name of this.honest) note([name], initialOf(name));
    for (const { message } of packets) this.merged.values.reach(message);
    this.merged.values.reach(history?.initial ?? null);
  }

  private functions(checked: AnyProtocol, stepAgain: AnyProtocol["step"]): Partial<AnyProtocol> {
    const { given, shapes } = this;
    const optional = (
      title: "inputs" | "restart" | "view" | "byzantineMessages",
      labels: readonly string[],
      shape: Shape<never>,
    ): Partial<AnyProtocol> => {
      const [call, again] = [checked[title], given[title]?.bind(given) as Callable<never>];
      return call ? { [title]: noting(call, this.register(title, labels, again, shape)) } : {};
    };
    const noteStep = this.registerOnEvent("step", (name, process, event, normalFormOf) =>
      shapes.reaction(stepAgain(name, process, event), normalFormOf),
    );
    const step: AnyProtocol["step"] = (name, process, event) => {
      const result = checked.step(name, process, event);
      noteStep(name, process, event, shapes.reaction(result, this.merged.values.normalFormOf));
      return result;
    };
    const functions = {
      step,
      ...optional("inputs", LOCAL, shapes.inputs),
      ...optional("restart", LOCAL, shapes.value),
      ...optional("view", LOCAL, shapes.value),
      ...optional("byzantineMessages", ["name"], shapes.forgeries),
    };
    const { history } = checked;
    if (history === undefined || given.history === undefined) return functions;
    const after = given.history.after.bind(given.history);
    const note = this.register("history.after", ["history", "fact", "name"], after, shapes.value);
    return { ...functions, history: { ...history, after: noting(history.after, note) } };
  }

  private property(title: string, checked: AnyProperty, own: AnyProperty): AnyProperty {
    const { honest, shapes } = this;
    const again = own.holds as (...args: readonly unknown[]) => boolean;
    if (checked.over === "step") {
      return { ...checked, holds: this.overStep(title, checked.holds, again) };
    }
    if (checked.over === "all" || checked.over === "processes") {
      const seesHistory = checked.over === "all";
      const note = this.registerByProcess(title, "value", again, (args) => {
        const processes = {};
        for (const [at, name] of honest.entries()) setPlainField(processes, name, args(at));
        return seesHistory ? { processes, history: args(honest.length) } : { processes };
      });
      const holds = (processes: Fields, history?: unknown): boolean => {
        const args = [...honest.map((name) => processes[name]), seesHistory ? history : null];
        return note(args, checked.holds(processes, history));
      };
      return { ...checked, holds };
    }
    const noteHolds = this.register(title, PARAMETERS_OF_HOLDS[checked.over], again, shapes.truth);
    const noted = { ...checked, holds: noting(checked.holds, noteHolds) } as AnyProperty;
    if (checked.over !== "quorum" || own.over !== "quorum") return noted;
    const note = this.registerByProcess(`${title}, enough`, "flag", own.enough, (args) => ({
      names: honest.filter((_, at) => args(at)),
      history: args(honest.length),
    }));
    const enough = (names: readonly string[], history: unknown): boolean =>
      note(
        [...honest.map((name) => names.includes(name)), history],
        checked.enough(names, history),
      );
    return { ...noted, enough } as AnyProperty;
  }

  /** Such a property also sees `detail` and the order of `sent`, so the step is taken again. */
  private overStep(
    title: string,
    checked: (step: AnyStep) => boolean,
    again: (step: AnyStep) => boolean,
  ): (step: AnyStep) => boolean {
    const { given } = this;
    const { truth } = this.shapes;
    const noteStep = this.registerOnEvent(title, (name, before, event, normalFormOf) => {
      const reaction = given.step(name, before, event);
      return reaction ? truth(again({ ...reaction, name, before, event }), normalFormOf) : FAILED;
    });
    const onCrash = (name: string, before: unknown): boolean =>
      again(crashStep(name, before, given.restart?.(name, before) ?? given.processes[name]));
    const noteCrash = this.register(`${title} at a crash`, LOCAL, onCrash, truth);
    return (step) => {
      const holds = checked(step);
      if (step.isCrash) return noteCrash([step.name, step.before], holds);
      noteStep(step.name, step.before, step.event, truth(holds, this.merged.values.normalFormOf));
      return holds;
    };
  }

  /** A function whose arguments are the user's values, apart from the one labelled `name`. */
  private register<Result>(
    title: string,
    labels: readonly string[],
    again: Callable<Result>,
    shape: Shape<Result>,
  ): Note<Result> {
    return this.noteFor(shape, {
      title,
      parameters: labels.map((label) => (label === "name" ? "name" : "value")),
      isByProcess: false,
      call: (args, normalFormOf) =>
        shape(again(...labels.map((_, at) => args(at) as never)), normalFormOf),
      named: (args) => Object.fromEntries(labels.map((label, at) => [label, args(at)])),
    });
  }

  /** A predicate on something of each honest process, and on the history. */
  private registerByProcess(
    title: string,
    parameter: Parameter,
    again: Callable<boolean>,
    named: FlatFunction["named"],
  ): Note<boolean> {
    const { truth } = this.shapes;
    return this.noteFor<boolean>(truth, {
      title,
      parameters: [...this.honest.map(() => parameter), "value"],
      isByProcess: true,
      call: (args, normalFormOf) =>
        truth(again(...(Object.values(named(args)) as never[])), normalFormOf),
      named,
    });
  }

  private noteFor<Result>(shape: Shape<Result>, fn: FlatFunction): Note<Result> {
    const note = this.merged.register(fn);
    return (args, result) => {
      note(args, shape(result, this.merged.values.normalFormOf));
      return result;
    };
  }

  /** A function of a process and an event, as one function for messages and one for inputs. */
  private registerOnEvent(
    title: string,
    again: (...args: [...Parameters<OnEvent<number>>, NormalFormOf]) => number,
  ): (...args: [...Parameters<OnEvent<void>>, result: number]) => void {
    const messageIn = (args: Arguments): AnyEvent => {
      return { kind: "message", message: args(2), from: args(3) as string };
    };
    const noteMessage = this.merged.register({
      title,
      parameters: ["name", "value", "value", "name"],
      isByProcess: false,
      call: (args, normalFormOf) =>
        again(args(0) as string, args(1), messageIn(args), normalFormOf),
      named: (args) => ({ name: args(0), process: args(1), event: messageIn(args) }),
    });
    const noteInput = this.merged.register({
      title,
      parameters: ["name", "value", "input"],
      isByProcess: false,
      call: (args, normalFormOf) =>
        this.inputs.resultOf(args, (process, input) =>
          again(args(0) as string, process, { kind: "input", input }, normalFormOf),
        ),
      named: (args) => ({ name: args(0), process: args(1), input: args(2) }),
    });
    return (name, process, event, result) => {
      if (event.kind === "message") noteMessage([name, process, event.message, event.from], result);
      else noteInput([name, process, this.inputs.keyOf(event.input)], result);
    };
  }
}

/** How reports call a property, such as `always "all decide alike"`. */
export function propertyTitle(part: string, name: string): string {
  return `${part} ${JSON.stringify(name)}`;
}

/** `call`, with each result noted. */
function noting<F extends Callable<unknown>, Result>(call: F, note: Note<Result>): F {
  return ((...args: never[]) => note(args, call(...args) as Result)) as unknown as F;
}
