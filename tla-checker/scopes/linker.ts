/**
 * From modules to scopes: EXTENDS, INSTANCE and the definitions of a module. Specifying Systems
 * §17.5 (modules), §4.2 (instantiation by substitution).
 */

import { replacementOf, standardModules } from "../standard/index.ts";
import {
  type Expression,
  type FindModule,
  type Module,
  type Span,
  type Substitution,
  TlaError,
  type Unit,
} from "../syntax/tree.ts";
import type { Overrides } from "./overrides.ts";
import {
  type Definition,
  type InnerModule,
  type Instantiation,
  type Mark,
  type Meaning,
  Scope,
} from "./scope.ts";

export interface Assumption {
  readonly name: string | null;
  readonly body: Expression;
  readonly scope: Scope;
  readonly at: Span;
}

/** Links the modules of one model. */
export class Linker {
  /** The names of all variables, in the order of their declaration. */
  readonly variables: string[] = [];
  /** The constants without a value. */
  readonly unassigned: { readonly name: string; readonly at: Span }[] = [];
  readonly assumptions: Assumption[] = [];
  private readonly find: FindModule;
  private readonly overrides: Overrides;
  private readonly extended = new Map<string, Scope>();
  private readonly loading = new Set<string>();

  constructor(find: FindModule, overrides: Overrides) {
    this.find = find;
    this.overrides = overrides;
  }

  /** The scope of a module as EXTENDS sees it: its variables and constants are its own. */
  scopeOf(name: string, at: Span | null): Scope {
    const known = this.extended.get(name);
    if (known !== undefined) return known;
    const scope = this.load(name, at, null);
    this.extended.set(name, scope);
    return scope;
  }

  /** The scope of the root module or of a module that it extends. Undefined for any other. */
  extendedScope(name: string): Scope | undefined {
    return this.extended.get(name);
  }

  /** Reads a module into a new scope; `given` tells what its constants and variables stand for. */
  private load(name: string, at: Span | null, given: Given | null): Scope {
    const scope = new Scope(null);
    const module = this.find(name);
    if (module === undefined) {
      const standard = standardModules.get(name);
      if (standard === undefined) throw new TlaError(`module ${name} was not found`, at);
      for (const other of standard.extends) this.scopeOf(other, at).extendInto(scope);
      for (const [symbol, operator] of standard.operators) {
        this.define(symbol, { kind: "standard", operator }, name, scope);
      }
      return scope;
    }
    if (this.loading.has(name)) throw new TlaError(`module ${name} needs itself`, at);
    this.loading.add(name);
    this.readModule(module, scope, given);
    this.loading.delete(name);
    return scope;
  }

  private readModule(module: Module, scope: Scope, given: Given | null): void {
    scope.readLet = (definitions, into) => this.readUnits(definitions, into, LET, null);
    if (given !== null) scope.instantiation = given;
    for (const { name, at } of module.extends) {
      const inner = scope.lookupModule(name);
      // An INSTANCE also substitutes in the modules that its module extends, so reread those.
      const other =
        inner !== undefined
          ? this.readInner(inner, given)
          : given === null
            ? this.scopeOf(name, at)
            : this.load(name, at, given);
      other.extendInto(scope);
    }
    this.readUnits(module.units, scope, module.name, given);
  }

  private readInner({ module, around }: InnerModule, given: Given | null): Scope {
    const scope = new Scope(around);
    this.readModule(module, scope, given);
    return scope;
  }

  readUnits(units: readonly Unit[], scope: Scope, module: string, given: Given | null): void {
    const recursive = new Set<string>();
    for (const unit of units) {
      switch (unit.kind) {
        case "constants":
          for (const { name, arity, at } of unit.parameters) {
            scope.define(name, this.constant(name, arity, at, given), "declared");
          }
          break;
        case "variables":
          for (const { name, at } of unit.names) {
            scope.define(name, this.variable(name, at, given), "declared");
          }
          break;
        case "recursive":
          for (const { name } of unit.parameters) recursive.add(name);
          break;
        case "operator":
        case "function-definition":
          this.define(
            unit.name,
            replacedByTlc(unit, module) ?? {
              kind: "definition",
              definition: definitionOf(unit, scope, module, recursive),
            },
            module,
            scope,
            unit.local ? "local" : "defined",
          );
          break;
        case "instance":
          this.readInstance(unit, scope, given === null && module !== LET);
          break;
        case "assume":
          if (given === null) this.assumptions.push({ ...unit, scope });
          if (unit.name !== null) nameStatement(unit.name, unit, scope, module);
          break;
        case "theorem":
          nameStatement(unit.name, unit, scope, module);
          break;
        case "module":
          scope.addModule(unit.module.name, { module: unit.module, around: scope });
          break;
      }
    }
  }

  /**
   * Defines a name, unless the configuration puts something in its place. An instance of the
   * module has the definition itself, so that a replacement can use it: `B!Step(i) + 1`.
   */
  private define(
    name: string,
    meaning: Meaning,
    module: string,
    scope: Scope,
    mark: Mark = "defined",
  ): void {
    const replaced = this.overrides.definition(name, module);
    if (replaced === null) return scope.define(name, meaning, mark);
    scope.define(name, replaced.meaning, mark, replaced.isScoped ? replaced.meaning : meaning);
  }

  private constant(name: string, arity: number, at: Span, given: Given | null): Meaning {
    if (given !== null) return given.meaningOf(name, arity, at);
    const override = this.overrides.constant(name);
    if (override !== null) return override;
    this.unassigned.push({ name, at });
    return { kind: "constant", name, arity };
  }

  private variable(name: string, at: Span, given: Given | null): Meaning {
    if (given !== null) return given.variable(name, at);
    // If two extended modules declare variables of the same name, they are one variable.
    const known = this.variables.indexOf(name);
    return { kind: "variable", index: known < 0 ? this.variables.push(name) - 1 : known, name };
  }

  private readInstance(
    unit: Extract<Unit, { kind: "instance" }>,
    scope: Scope,
    isExtended: boolean,
  ): void {
    const { name, module, substitutions, at } = unit;
    const instantiate = (outer: Scope): Scope => {
      const given = new Given(module, substitutions, outer);
      const inner = scope.lookupModule(module);
      const made =
        inner === undefined ? this.load(module, at, given) : this.readInner(inner, given);
      made.isInstance = true;
      const instance = made.instance();
      for (const [each, meaning] of [...instance.exported()]) {
        if (meaning.kind !== "definition" && meaning.kind !== "instance") continue;
        instance.redefine(each, { ...meaning, copy: () => instantiate(outer).own(each) });
      }
      if (name === null || !isExtended) return instance;
      for (const [each] of [...instance.exported()]) {
        const override = this.overrides.copy(`${name}!${each}`);
        if (override !== null) instance.redefine(each, override);
      }
      return instance;
    };
    const mark = unit.local ? "local" : "defined";
    if (name === null) {
      for (const [each, meaning] of instantiate(scope).exported()) {
        const override = isExtended && !unit.local ? this.overrides.copy(each) : null;
        scope.define(each, override ?? meaning, mark);
      }
      return;
    }
    const { parameters } = unit;
    let shared: Scope | null = null;
    const once = (outer: Scope): Scope => {
      if (parameters.length > 0) return instantiate(outer);
      shared ??= instantiate(scope);
      return shared;
    };
    scope.define(name, { kind: "instance", parameters, instantiate: once, scope }, mark);
  }
}

/** The module name for the definitions of a LET, so that no configuration can override them. */
export const LET = "LET";

/** The substitutions of an INSTANCE for the constants and variables of a module. */
class Given {
  private readonly module: string;
  private readonly substitutions: ReadonlyMap<string, Substitution>;
  private readonly outer: Scope;
  readonly variables = new Map<string, Meaning>();
  readonly around: Instantiation | null;

  constructor(module: string, substitutions: readonly Substitution[], outer: Scope) {
    this.module = module;
    this.substitutions = new Map(substitutions.map((each) => [each.name, each]));
    this.outer = outer;
    this.around = outer.instantiation;
  }

  /** The substitute for a variable of the module, marked as belonging to this instance. */
  variable(name: string, at: Span): Meaning {
    const known = this.variables.get(name);
    if (known !== undefined) return known;
    // This call throws if the variable has no substitute.
    this.meaningOf(name, 0, at);
    const same: Expression = { kind: "apply", instance: [], name, arguments: [], at };
    const expression = this.substitutions.get(name)?.value ?? same;
    const variable = { owner: this, index: this.variables.size };
    const meaning: Meaning = {
      kind: "lazy",
      expression,
      scope: this.outer,
      primed: false,
      memo: null,
      variable,
    };
    this.variables.set(name, meaning);
    return meaning;
  }

  /** The expression for `name`; without a substitution, what `name` means outside. */
  meaningOf(name: string, arity: number, at: Span): Meaning {
    const substitution = this.substitutions.get(name);
    if (substitution === undefined) {
      const meaning = this.outer.lookup(name);
      if (meaning !== undefined) return meaning;
      throw new TlaError(
        `INSTANCE ${this.module} needs ${name}: define it or add WITH ${name} <- ...`,
        at,
      );
    }
    const { value: expression } = substitution;
    if (arity > 0) return { kind: "alias", expression, scope: this.outer };
    return { kind: "lazy", expression, scope: this.outer, primed: false, memo: null };
  }
}

/** The name of an assumption or a theorem stands for what it says. */
function nameStatement(
  name: string,
  { body, at }: { readonly body: Expression; readonly at: Span },
  scope: Scope,
  module: string,
): void {
  const common = { name, module, scope, at, local: false, isRecursive: false };
  const definition: Definition = { ...common, parameters: [], body };
  scope.define(name, { kind: "definition", definition }, "defined");
}

/** The built-in override that TLC uses for a definition, or null. */
function replacedByTlc(unit: DefiningUnit, module: string): Meaning | null {
  const parameters = unit.kind === "operator" ? unit.parameters.length : 0;
  const operator = replacementOf(module, unit.name, parameters);
  return operator === undefined ? null : { kind: "standard", operator };
}

type DefiningUnit = Extract<Unit, { kind: "operator" | "function-definition" }>;

function definitionOf(
  unit: DefiningUnit,
  scope: Scope,
  module: string,
  recursive: ReadonlySet<string>,
): Definition {
  const { name, at, local } = unit;
  const isRecursive = recursive.has(name);
  const common = { name, module, scope, at, local, isRecursive };
  if (unit.kind === "operator") {
    return { ...common, parameters: unit.parameters, body: unit.body };
  }
  const { bounds, body: value } = unit;
  return { ...common, parameters: [], body: { kind: "function", bounds, value, self: name, at } };
}
