/** Lexical scopes, call frames, and the hooks by which a proof configures the interpreter. */
import type { AnyNode, Function as Syntax } from "acorn";
import { and, type Term } from "../smt/terms.ts";
import { Cell, type End, type Execution } from "../symbolic/execution.ts";
import { type Callable, refuse, type Value } from "../symbolic/values.ts";
import { changedNames } from "./syntax.ts";

/** A loop changes only a part of a cell with the role `state`. This says which part. */
export interface StateInLoops {
  /** A copy of `state` with arbitrary values in the part that loops may change. */
  readonly anyLike: (state: Value) => Value;
  /** Whether `after` is among the values of `anyLike(before)`. */
  readonly isLike: (before: Value, after: Value) => Term;
  /** The clauses that every such loop keeps. */
  readonly invariant: (before: Value, now: Value) => Value;
}

/** A call of the function `node` of `file`. */
export interface Call {
  /** The file of the calling code. Empty if the prover itself calls. */
  readonly caller: string;
  readonly file: string;
  readonly node: Syntax;
  readonly args: readonly Value[];
}

/**
 * What a proof adds to a program. `invariantOf`, `rankOf`, `inducts` and `stateInLoops.invariant`
 * are hints: if one is wrong, a condition fails. All other hooks are trusted.
 */
export interface Hooks {
  /** A module whose exports are given here, and whose text is not read. */
  readonly models?: Readonly<Record<string, Readonly<Record<string, Value>>>>;
  /** The function to run in place of the one that a module declares under `name`. */
  readonly replace?: (name: string, declared: Callable, node: AnyNode, file: string) => Callable;
  /** The invariant of a loop, by `FILE FUNCTION NUMBER`. It gets a `Loop` of `hints.ts`. */
  readonly invariantOf?: (loop: string) => Callable | undefined;
  /** The rank that shows that a loop ends. Its key and argument are as for `invariantOf`. */
  readonly rankOf?: (loop: string) => Callable | undefined;
  /** Whether to use the invariant even if the loop has a constant length. */
  readonly inducts?: (loop: string) => boolean;
  readonly stateInLoops?: StateInLoops;
  /** Whether an exception is allowed here. The run then says nothing about such a path. */
  readonly mayThrow?: (calls: readonly string[]) => boolean;
  /** Runs before each call in code, and may refuse it. Calls in formulas and hints are skipped. */
  readonly onCall?: (call: Call) => void;
}

/** The parts of the interpreter call each other through this. */
export interface Interpreter {
  readonly run: Execution;
  readonly hooks: Hooks;
  readonly globals: ReadonlyMap<string, Value>;
  /** The file whose code runs now. */
  running: string;
  evaluate(node: AnyNode, scope: Scope): Value;
  execute(node: AnyNode, scope: Scope): void;
  /** Notes that `node` runs. */
  visit(node: AnyNode, scope: Scope): void;
}

/** One call of a function. */
export interface Frame {
  readonly node: AnyNode;
  readonly args: readonly Value[];
  /** The paths that have left by `return`, `break` or `continue`, and wait to be joined. */
  returns: End[];
  breaks: End[];
  continues: End[];
}

/** A name whose value is computed when it is first needed. */
export class Lazy {
  readonly compute: () => Binding;

  constructor(compute: () => Binding) {
    this.compute = compute;
  }
}

export type Binding = Value | Cell | Lazy;

export class Scope {
  readonly interpreter: Interpreter;
  /** The path of the module. */
  readonly file: string;
  /** Null at the top of a module. */
  readonly frame: Frame | null;
  readonly #parent: Scope | null;
  readonly #bindings = new Map<string, Binding>();

  constructor(
    interpreter: Interpreter,
    file: string,
    parent: Scope | null = null,
    frame: Frame | null = null,
  ) {
    this.interpreter = interpreter;
    this.file = file;
    this.frame = frame;
    this.#parent = parent;
  }

  get run(): Execution {
    return this.interpreter.run;
  }

  inner(frame = this.frame): Scope {
    return new Scope(this.interpreter, this.file, this, frame);
  }

  evaluate(node: AnyNode): Value {
    return this.interpreter.evaluate(node, this);
  }

  bind(name: string, binding: Binding): void {
    this.#bindings.set(name, binding);
  }

  /** Until they are declared, these names hide those outside and cannot be read. */
  reserve(names: readonly string[]): void {
    for (const name of names)
      this.bind(name, new Lazy(() => refuse(`${name} before its declaration`)));
  }

  /** A variable gets a cell if its function may change it. `isOwner`: see `Cell`. */
  declare(name: string, value: Value, mayBeAssigned: boolean, isOwner = false): void {
    const { returns = [], breaks = [], continues = [] } = this.frame ?? {};
    if (returns.length + breaks.length + continues.length > 0) this.#paths.set(name, this.run.path);
    const isChanged = this.frame !== null && changedNames(this.frame.node).has(name);
    if (!isChanged || !(mayBeAssigned || isOwner)) return this.bind(name, value);
    const cell = new Cell();
    cell.isOwner = isOwner;
    if (!mayBeAssigned) this.#constants.add(cell);
    this.bind(name, this.run.write(cell, value));
  }

  readonly #constants = new Set<Cell>();
  /** The path condition of each declaration that some paths skipped by leaving early. */
  readonly #paths = new Map<string, Term>();

  /** A closure may have escaped on a path that never reached the declaration of `name`. */
  #demandDeclared(name: string): void {
    const path = this.#paths.get(name);
    const { run } = this;
    if (path !== undefined && and(run.path, path) !== run.path)
      run.demand(path, `${name} is used without its declaration`);
  }

  find(name: string, user = this.frame): Value | Cell {
    if (!this.#bindings.has(name)) {
      if (this.#parent !== null) return this.#parent.find(name, user);
      const { globals } = this.interpreter;
      return globals.has(name) ? globals.get(name) : refuse(`the name ${name}`);
    }
    if (user !== this.frame) this.#demandDeclared(name);
    let binding = this.#bindings.get(name);
    while (binding instanceof Lazy) binding = binding.compute();
    this.#bindings.set(name, binding);
    return binding;
  }

  /** Whether this scope or an outer one binds `name`. Globals do not count. */
  has(name: string): boolean {
    return this.#bindings.has(name) || (this.#parent?.has(name) ?? false);
  }

  /** The cell of a variable that may be assigned. */
  variable(name: string, user = this.frame): Cell {
    if (!this.#bindings.has(name) && this.#parent !== null)
      return this.#parent.variable(name, user);
    const cell = this.find(name, user);
    const isVariable = cell instanceof Cell && !this.#constants.has(cell);
    return isVariable ? cell : refuse(`an assignment to ${name}`);
  }
}
