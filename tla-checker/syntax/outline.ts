/**
 * What the modules of a model mention, by names alone. A name that two modules define stands for
 * both definitions, so an answer may list too much, but never too little.
 */
import type { ConfigName, ModelConfig } from "./config.ts";
import { partsOf, partsOfUnits } from "./parts.ts";
import type { Expression, FindModule, Unit } from "./tree.ts";

type Children = (e: Expression) => readonly Expression[];

const knownChildren = new WeakMap<Expression, readonly Expression[]>();

export function childrenOf(e: Expression): readonly Expression[] {
  const known = knownChildren.get(e);
  if (known !== undefined) return known;
  const defined = e.kind === "let" ? partsOfUnits(e.definitions) : [];
  const children = [...partsOf(e), ...defined].map(({ expression }) => expression);
  knownChildren.set(e, children);
  return children;
}

export function mentionOf({ name, at }: ConfigName): Expression {
  return { kind: "apply", instance: [], name, arguments: [], at };
}

export function namesIn(expressions: readonly Expression[]): readonly string[] {
  return [...new Set(expressions.filter((it) => it.kind === "apply").map(({ name }) => name))];
}

/** `starts`, and all that `next` leads to from them. */
export function closure<T>(starts: readonly T[], next: (it: T) => readonly T[]): readonly T[] {
  const found = new Set(starts);
  for (const it of found) for (const each of next(it)) found.add(each);
  return [...found];
}

export class Outline {
  /** Those of the root module, and of all that it extends or instantiates. */
  readonly units: readonly Unit[];
  readonly #variables: ReadonlySet<string>;
  readonly #bodies = new Map<string, readonly Expression[]>();

  constructor(root: string, find: FindModule, config: ModelConfig) {
    const unitsOf = (name: string): readonly Unit[] =>
      closure(find(name)?.units ?? [], (it) => (it.kind === "module" ? it.module.units : []));
    const modules = closure([root], (name) => [
      ...(find(name)?.extends ?? []).map((it) => it.name),
      ...unitsOf(name).flatMap((it) => (it.kind === "instance" ? [it.module] : [])),
    ]);
    this.units = modules.flatMap(unitsOf);
    const declared = this.units.flatMap((it) => (it.kind === "variables" ? it.names : []));
    this.#variables = new Set(declared.map(({ name }) => name));
    for (const unit of this.units) {
      if (unit.kind === "instance") {
        for (const { name, value } of unit.substitutions) this.#define(name, value);
      } else if (unit.kind === "operator" || unit.kind === "function-definition") {
        for (const { expression } of partsOfUnits([unit])) this.#define(unit.name, expression);
      }
    }
    for (const { name } of config.constants) this.#bodies.delete(name);
    for (const { name, replacement, at } of config.replacements) {
      this.#bodies.set(name, [mentionOf({ name: replacement, at })]);
    }
  }

  #define(name: string, body: Expression): void {
    this.#bodies.set(name, [...(this.#bodies.get(name) ?? []), body]);
  }

  /** What `e` stands for, if it applies a definition. */
  bodiesOf(e: Expression): readonly Expression[] {
    return (e.kind === "apply" && this.#bodies.get(e.name)) || [];
  }

  /** As `bodiesOf`, but empty unless it is certain. */
  soleBodyOf(e: Expression): readonly Expression[] {
    const isOwn = e.kind === "apply" && e.instance.length === 0 && !this.isVariable(e);
    const bodies = this.bodiesOf(e);
    return isOwn && bodies.length === 1 ? bodies : [];
  }

  /** `expressions` with all their parts, and those of the definitions that they use. */
  within(
    expressions: readonly Expression[],
    children: Children = childrenOf,
  ): readonly Expression[] {
    return closure(expressions, (it) => [...children(it), ...this.bodiesOf(it)]);
  }

  variablesIn(expressions: readonly Expression[], children?: Children): readonly string[] {
    return namesIn(this.within(expressions, children)).filter((it) => this.#variables.has(it));
  }

  isVariable(e: Expression): boolean {
    return e.kind === "apply" && this.#variables.has(e.name);
  }

  /** Whether `e` is a name that no module defines or declares: a parameter, or a bound one. */
  isBound(e: Expression): boolean {
    if (e.kind !== "apply" || this.isVariable(e) || this.#bodies.has(e.name)) return false;
    const constants = this.units.flatMap((it) => (it.kind === "constants" ? it.parameters : []));
    return constants.every(({ name }) => name !== e.name);
  }

  /** The conjuncts of `e`, also those of the definitions that it is made of. */
  conjunctsOf(e: Expression): readonly Expression[] {
    const inner = (it: Expression): readonly Expression[] => {
      if (it.kind === "and") return it.operands;
      return it.kind === "apply" && it.arguments.length === 0 ? this.bodiesOf(it) : [];
    };
    return closure([e], inner).filter((it) => inner(it).length === 0);
  }
}
