/**
 * `A \cdot B`: an A step to an intermediate state, then a B step from there. Specifying Systems
 * §16.2.3. No invariant or constraint applies to the intermediate state.
 */
import type { Frame } from "../scopes/frames.ts";
import type { Apply } from "../scopes/resolve.ts";
import { run } from "../standard/index.ts";
import type { Expression } from "../syntax/tree.ts";
import { truth, type Value } from "../values/index.ts";
import { type Context, compile, compileAction, refuse } from "./context.ts";
import { mappingsAround } from "./enabled.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";

export function compileCompositionAction(
  e: Apply,
  c: Context,
  then: CompiledAction,
): CompiledAction {
  const { machine } = c;
  // TLC counts the intermediate states of the outermost composition only.
  const isCounted = c.enabledIn === undefined && c.isIntermediate !== true;
  const first = c.routine.allocate();
  const intermediates = compileIntermediates(e, c);
  const second = compileAction(secondOf(e), { ...c, isIntermediate: true }, (frame) =>
    from(c, frame[first] as Value[], then, frame),
  );
  return (frame) => {
    const states = intermediates(frame);
    frame[first] = machine.current;
    if (isCounted) run.intermediates += states.length;
    return (machine.order?.elements(states) ?? states).some((it) => from(c, it, second, frame));
  };
}

export function compileComposition(e: Apply, c: Context): Evaluate {
  const intermediates = compileIntermediates(e, c);
  const second = compile(secondOf(e), { ...c, isIntermediate: true });
  const holds: CompiledAction = (frame) => truth(second(frame), "the right side of \\cdot");
  return (frame) => intermediates(frame).some((state) => from(c, state, holds, frame));
}

function secondOf(e: Apply): Expression {
  return e.arguments[1] as Expression;
}

/** Runs `act` with `state` as the current state. */
function from({ machine }: Context, state: Value[], act: CompiledAction, frame: Frame): boolean {
  const { current } = machine;
  machine.current = state;
  try {
    return act(frame);
  } finally {
    machine.current = current;
  }
}

/** The successors of the current state by the first action. It may leave variables unassigned. */
function compileIntermediates(e: Apply, c: Context): (frame: Frame) => readonly Value[][] {
  const { machine, routine } = c;
  if (c.initial || c.primed) refuse("\\cdot in an initial predicate or under a prime", e.at);
  if (c.enabledIn) refuse("\\cdot under an ENABLED of a refinement mapping", e.at);
  // TLA+ would choose intermediate values for the variables of that module.
  if (mappingsAround(c.scope.instantiation).length > 0) {
    refuse("\\cdot in a module that is instantiated with a refinement mapping", e.at);
  }
  // The arguments of such a body are evaluated once, in the first state.
  if (routine.parent !== null) refuse("\\cdot in a RECURSIVE operator or a function", e.at);
  const found = routine.allocate();
  const act = compileAction(e.arguments[0] as Expression, c, (frame) => {
    (frame[found] as Value[][]).push(machine.next.slice() as Value[]);
    return false;
  });
  return (frame) => {
    const states: Value[][] = [];
    frame[found] = states;
    const { intermediates } = run;
    machine.suspended(() => {
      machine.clearNext();
      act(frame);
    });
    run.intermediates = intermediates;
    return states;
  };
}
