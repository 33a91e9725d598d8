/**
 * Lexical scopes. A scope is immutable once its module is loaded; every binder and every inlined
 * operator adds a small child scope. Specifying Systems §17.
 */

import type { StandardOperator } from "../standard/index.ts";
import type { Expression, Module, Parameter, Span, Unit } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import type { Routine } from "./frames.ts";

/** An operator that a module or a LET defines. */
export interface Definition {
  readonly name: string;
  readonly module: string;
  readonly parameters: readonly Parameter[];
  readonly body: Expression;
  /** Where the names of the body are looked up. */
  readonly scope: Scope;
  readonly at: Span;
  readonly local: boolean;
  /** Declared RECURSIVE, or made recursive by an override in the configuration. */
  isRecursive: boolean;
}

/** An expression that is evaluated where it is used, in the scope where it was written. */
export interface Lazy {
  readonly kind: "lazy";
  readonly expression: Expression;
  readonly scope: Scope;
  /** Whether it stands under a prime: then its variables are those of the next state. */
  readonly primed: boolean;
  /** Where its value is kept once known, or null: it is evaluated at each use. */
  readonly memo: { readonly routine: Routine; readonly slot: number } | null;
  /** In an unrolled recursion: where its values in other states are kept. */
  readonly kept?: { readonly routine: Routine; readonly slot: number };
  /** Set if it is substituted for a variable of an instantiated module. */
  readonly variable?: InstanceVariable;
}

/** One INSTANCE of a module. */
export interface Instantiation {
  /** What it puts in the place of each variable of the module. */
  readonly variables: ReadonlyMap<string, Meaning>;
  /** The instance whose module contains this INSTANCE. Null if that module is not instantiated. */
  readonly around: Instantiation | null;
}

/** A variable of an instantiated module. An ENABLED in that module chooses its next value. */
export interface InstanceVariable {
  readonly owner: Instantiation;
  /** Its number among the variables of the instance. */
  readonly index: number;
}

/** `I(x) == INSTANCE M WITH ...`. */
export interface InstanceMeaning {
  readonly kind: "instance";
  readonly parameters: readonly Parameter[];
  /** Makes the scope of the instance, from a scope that binds the instance's parameters. */
  readonly instantiate: (parameters: Scope) => Scope;
  /** If another INSTANCE imported this one: returns it from a new copy of that outer instance. */
  readonly copy?: () => Meaning | undefined;
  readonly scope: Scope;
}

/** How often a bound name was read: see `evaluator/quantifiers.ts`. */
export interface Usage {
  reads: number;
}

/** A parameter of an operator with its own frame. */
export interface FramedParameter {
  readonly routine: Routine;
  readonly slot: number;
  /** The bits of its argument's dependence that are about variables the body may still assign. */
  readonly changes?: number;
  /** How many primes enclose the place where the argument is evaluated. */
  readonly primes?: number;
}

export type Meaning =
  | { readonly kind: "variable"; readonly index: number; readonly name: string }
  /** A constant that no configuration gave a value. */
  | { readonly kind: "constant"; readonly name: string; readonly arity: number }
  | { readonly kind: "value"; readonly value: Value }
  | {
      readonly kind: "local";
      readonly routine: Routine;
      readonly slot: number;
      readonly usage?: Usage;
      /** If the slot holds an expression's value in one state: how many primes enclose it. */
      readonly primes?: number;
    }
  /** A parameter that may still have to be evaluated, of an operator with its own frame. */
  | ({ readonly kind: "local-thunk" } & FramedParameter)
  /** A parameter that is an operator, of an operator with its own frame: a JavaScript function. */
  | ({ readonly kind: "local-operator" } & FramedParameter)
  | Lazy
  /** An operator given as an argument: a name or a LAMBDA, in the scope where it was written. */
  | { readonly kind: "alias"; readonly expression: Expression; readonly scope: Scope }
  | {
      readonly kind: "definition";
      readonly definition: Definition;
      /** If an INSTANCE imported the definition: returns it from a new copy of that instance. */
      readonly copy?: () => Meaning | undefined;
    }
  | { readonly kind: "standard"; readonly operator: StandardOperator }
  | InstanceMeaning
  /** A bound name or a parameter during static analysis. */
  | { readonly kind: "placeholder" };

/** A module inside a module, which sees what surrounds it. */
export interface InnerModule {
  readonly module: Module;
  readonly around: Scope;
}

/** How a name came into its scope. */
export type Mark = "declared" | "defined" | "local";

export class Scope {
  readonly parent: Scope | null;
  /** The scope of a module that is instantiated, not extended. */
  isInstance = false;
  /** The INSTANCE of the module that contains this scope. Null if it is not instantiated. */
  instantiation: Instantiation | null;
  /** Defines the names of a LET in a scope. The linker sets it for each module. */
  readLet: ((definitions: readonly Unit[], into: Scope) => void) | null;
  private readonly names = new Map<string, Meaning>();
  /** The meaning of a name for an INSTANCE, if it differs from that inside the module. */
  private readonly copies = new Map<string, Meaning>();
  private readonly marks = new Map<string, Mark>();
  private readonly modules = new Map<string, InnerModule>();

  constructor(parent: Scope | null) {
    this.parent = parent;
    this.instantiation = parent?.instantiation ?? null;
    this.readLet = parent?.readLet ?? null;
  }

  lookup(name: string): Meaning | undefined {
    for (let scope: Scope | null = this; scope !== null; scope = scope.parent) {
      const meaning = scope.names.get(name);
      if (meaning !== undefined) return meaning;
    }
    return undefined;
  }

  own(name: string): Meaning | undefined {
    return this.names.get(name);
  }

  /**
   * Defines `name`. An INSTANCE of the module sees `copy` instead of `meaning`. A second definition
   * is ignored: if it were a mistake, the checks in `semantics/` would have refused it.
   */
  define(name: string, meaning: Meaning, mark: Mark, copy = meaning): void {
    if (this.names.has(name)) return;
    this.names.set(name, meaning);
    this.marks.set(name, mark);
    if (copy !== meaning) this.copies.set(name, copy);
  }

  /** Gives `name` another meaning: what a configuration assigns. */
  redefine(name: string, meaning: Meaning): void {
    this.names.set(name, meaning);
  }

  lookupModule(name: string): InnerModule | undefined {
    return this.modules.get(name) ?? this.parent?.lookupModule(name);
  }

  addModule(name: string, module: InnerModule): void {
    this.modules.set(name, module);
  }

  with(names: Iterable<readonly [string, Meaning]>): Scope {
    const scope = new Scope(this);
    for (const [name, meaning] of names) scope.names.set(name, meaning);
    return scope;
  }

  /** Gives `to` what an EXTENDS of this module brings. */
  extendInto(to: Scope): void {
    for (const [name, meaning, mark] of this.exported()) {
      to.define(name, meaning, mark, this.copies.get(name));
    }
    for (const [name, module] of this.modules) to.addModule(name, module);
  }

  /** The definitions of this module as an INSTANCE of it has them. */
  instance(): Scope {
    const scope = new Scope(null);
    for (const [name, meaning, mark] of this.exported()) {
      if (mark === "defined") scope.define(name, this.copies.get(name) ?? meaning, mark);
    }
    return scope;
  }

  *exported(): Iterable<readonly [name: string, meaning: Meaning, mark: Mark]> {
    for (const [name, meaning] of this.names) {
      const mark = this.marks.get(name) ?? "defined";
      if (mark !== "local") yield [name, meaning, mark];
    }
  }
}
