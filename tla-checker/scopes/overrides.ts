/**
 * A configuration's overrides of constants and definitions, and their reach: `name <- ...` and
 * `name = ...` replace what the root module sees, `name <- [M] ...` what module M sees. Either way
 * the definition itself is replaced, for all modules that use it. Specifying Systems §14.7.1; where
 * that leaves something open, as TLC does.
 */

import { baseOperators, standardModules } from "../standard/index.ts";
import type { ConfigValue, ModelConfig } from "../syntax/config.ts";
import { type Expression, type FindModule, TlaError } from "../syntax/tree.ts";
import { finiteSet, modelValue, tlaString, type Value } from "../values/index.ts";
import type { Meaning, Scope } from "./scope.ts";

export interface Replaced {
  readonly meaning: Meaning;
  /** The override has the form `name <- [M] ...`, which also applies to instances of M. */
  readonly isScoped: boolean;
}

export class Overrides {
  private readonly visible = new Map<string, Meaning>();
  private readonly definitions = new Map<string, Replaced>();
  private readonly pending: { scope: Scope | null }[] = [];

  /** Reads the overrides of `config`. @throws TlaError for an override of an unknown name. */
  constructor(root: string, find: FindModule, config: ModelConfig) {
    const modules = { find, root };
    // A value for an undeclared constant has no effect.
    for (const { name, module, value } of config.constants) {
      this.add(name, module, { kind: "value", value: configured(value) }, modules);
    }
    const replaced = new Set(config.replacements.map(({ name }) => name));
    for (const { name, module, replacement, at } of config.replacements) {
      if (replaced.has(replacement)) {
        throw new TlaError(`${replacement} is replaced itself: it cannot replace ${name}`, at);
      }
      const expression: Expression = {
        kind: "apply",
        instance: [],
        name: replacement,
        arguments: [],
        at,
      };
      // The scope exists only after linking; nothing is looked up before.
      const meaning = { kind: "alias" as const, expression, scope: null as Scope | null };
      this.pending.push(meaning);
      if (!this.add(name, module, meaning as Meaning, modules)) {
        throw new TlaError(`${module ?? root} has no ${name} to replace`, at);
      }
    }
  }

  private add(
    name: string,
    module: string | null,
    meaning: Meaning,
    { root, find }: { readonly root: string; readonly find: FindModule },
  ): boolean {
    const definer = definingModule(name, module ?? root, find, module !== null);
    if (definer === null) return false;
    if (module === null) this.visible.set(name, meaning);
    // An override of `I!name` applies only to the instance I, not to the original definition.
    if (name.includes("!")) return true;
    this.definitions.set(`${definer}!${name}`, { meaning, isScoped: module !== null });
    return true;
  }

  /** Looks the names on the right side up in the root module's scope, from now on. */
  bindTo(scope: Scope): void {
    for (const meaning of this.pending) meaning.scope = scope;
  }

  /** The override of a constant that the root module sees. */
  constant(name: string): Meaning | null {
    return this.visible.get(name) ?? null;
  }

  /** The override of the definition of `name` in `module`. */
  definition(name: string, module: string): Replaced | null {
    return this.definitions.get(`${module}!${name}`) ?? null;
  }

  /** The override of a definition that the root module has from INSTANCE. */
  copy(name: string): Meaning | null {
    return this.visible.get(name) ?? null;
  }
}

/** The module that defines or declares the `name` that `module` sees, or null if none does. */
function definingModule(
  name: string,
  module: string,
  find: FindModule,
  isDefinition: boolean,
): string | null {
  const found = find(module);
  if (found === undefined) {
    const standard = standardModules.get(module);
    if (standard?.operators.has(name)) return module;
    return firstDefiningModule(name, standard?.extends ?? [], find, isDefinition);
  }
  const [instance = "", ...rest] = name.split("!");
  if (rest.length > 0) {
    const named = found.units.find((unit) => unit.kind === "instance" && unit.name === instance);
    const member = rest.join("!");
    return named?.kind === "instance" ? definingModule(member, named.module, find, true) : null;
  }
  for (const unit of found.units) {
    const isHere =
      unit.kind === "operator" || unit.kind === "function-definition"
        ? unit.name === name
        : unit.kind === "constants" &&
          !isDefinition &&
          unit.parameters.some((parameter) => parameter.name === name);
    if (isHere) return module;
  }
  const copied = found.units.flatMap((unit) =>
    unit.kind === "instance" && unit.name === null ? [unit.module] : [],
  );
  const extended = found.extends.map((each) => each.name);
  return firstDefiningModule(name, [...extended, ...copied], find, isDefinition);
}

function firstDefiningModule(
  name: string,
  modules: readonly string[],
  find: FindModule,
  isDefinition: boolean,
): string | null {
  for (const module of modules) {
    const definer = definingModule(name, module, find, isDefinition);
    if (definer !== null) return definer;
  }
  return null;
}

/** @throws TlaError if the right side of a replacement is not defined in `scope`. */
export function checkReplacements({ replacements }: ModelConfig, scope: Scope): void {
  for (const { name, replacement, at } of replacements) {
    if (scope.lookup(replacement) === undefined && !baseOperators.has(replacement)) {
      throw new TlaError(`${replacement}, to replace ${name}, is not defined`, at);
    }
  }
}

function configured(value: ConfigValue): Value {
  switch (value.kind) {
    case "number":
    case "boolean":
      return value.value;
    case "string":
      return tlaString(value.value);
    case "model-value":
      return modelValue(value.name);
    case "set":
      return finiteSet(value.elements.map(configured));
  }
}
