/**
 * The kernel's one mutable object, its `Transition`. Its effects are not kept in a list: each is
 * judged on the path that emits it, so a loop that only sends needs no invariant.
 */
import type { AnyNode } from "acorn";
import { nodesOf } from "../interpreter/syntax.ts";
import { add, app, le, ONE, type Term, ZERO } from "../smt/terms.ts";
import { Cell, type Execution } from "../symbolic/execution.ts";
import { Arr, Builtin, type Rec, refuse, type Value } from "../symbolic/values.ts";

/** Stands for the effect at `position` among those that were emitted. Code cannot look into it. */
export function emitted(position: Term): Term {
  return app("emitted", "Effect", [position]);
}

export class Effects extends Builtin {
  readonly #run: Execution;
  readonly #count: Cell;
  readonly #onEffect: (effect: Value) => void;

  constructor(run: Execution, onEffect: (effect: Value) => void) {
    super("the list of effects");
    this.#run = run;
    this.#count = run.write(new Cell("ghost"), ZERO);
    this.#onEffect = onEffect;
  }

  get length(): Term {
    const length = this.#run.read(this.#count) as Term;
    this.#run.assume(le(ZERO, length));
    return length;
  }

  override field(key: string): Value {
    return key === "length" ? this.length : super.field(key);
  }

  override call(method: string, args: readonly Value[]): Value {
    if (method !== "push") return super.call(method, args);
    const run = this.#run;
    for (const effect of args) {
      this.#onEffect(effect);
      run.write(this.#count, add(run.read(this.#count) as Term, ONE));
    }
    return run.read(this.#count);
  }

  override elements(): Arr {
    return new Arr(this.length, emitted);
  }
}

/** Whether the function makes a record, and a list of effects, to which nothing else refers. */
export function returnsNewTransition(node: AnyNode): boolean {
  const isNew = (it: AnyNode): boolean => {
    if (it.type !== "Property" || it.computed || it.key.type !== "Identifier") return false;
    return it.key.name !== "effects" || it.value.type === "ArrayExpression";
  };
  return nodesOf(node).every(
    (it) =>
      it.type !== "ReturnStatement" ||
      (it.argument?.type === "ObjectExpression" && it.argument.properties.every(isNew)),
  );
}

export class Transition extends Builtin {
  readonly effects: Effects;
  readonly #run: Execution;
  readonly #cells = new Map<string, Cell>();

  /** `begun` is the new record that the kernel's `begin` returns. */
  constructor(run: Execution, begun: Rec, onEffect: (effect: Value) => void) {
    super("the transition");
    const effects = begun.raw("effects");
    if (!(effects instanceof Arr) || effects.length !== ZERO)
      refuse("effects that do not begin empty");
    this.#run = run;
    this.effects = new Effects(run, onEffect);
    for (const key of begun.keys.filter((it) => it !== "effects")) {
      this.#cells.set(
        key,
        run.write(new Cell(key === "state" ? "state" : "ghost"), begun.raw(key)),
      );
    }
  }

  override field(key: string): Value {
    if (key === "effects") return this.effects;
    const cell = this.#cells.get(key);
    return cell === undefined ? super.field(key) : this.#run.read(cell);
  }

  override assign(key: string, value: Value): void {
    const cell = this.#cells.get(key);
    if (cell === undefined) super.assign(key, value);
    else this.#run.write(cell, value);
  }
}
