/** A module checked and linked with all that it needs, and with what a configuration assigns. */

import { checkConfiguration, checkModule } from "../semantics/modules.ts";
import { emptyConfig, type ModelConfig } from "../syntax/config.ts";
import { type FindModule, TlaError } from "../syntax/tree.ts";
import { usesItself } from "./dependence.ts";
import { Linker } from "./linker.ts";
import { withNamedParts } from "./named-parts.ts";
import { checkReplacements, Overrides } from "./overrides.ts";
import type { Scope } from "./scope.ts";

export interface Linked {
  readonly linker: Linker;
  readonly scope: Scope;
}

/** Links `root` and everything it needs. @throws TlaError naming what is wrong, and where. */
export function link(root: string, texts: FindModule, config: ModelConfig): Linked {
  const find = withNamedParts(root, texts);
  const checked = checkModule(root, find);
  const overrides = new Overrides(root, find, config);
  const linker = new Linker(find, overrides);
  const scope = linker.scopeOf(root, null);
  overrides.bindTo(scope);
  checkReplacements(config, scope);
  for (const { replacement } of config.replacements) {
    const meaning = scope.lookup(replacement);
    if (meaning?.kind !== "definition" || meaning.definition.isRecursive) continue;
    meaning.definition.isRecursive = usesItself(meaning.definition);
  }
  const [free] = linker.unassigned;
  if (free !== undefined) {
    throw new TlaError(`the configuration gives no value to the constant ${free.name}`, free.at);
  }
  checkConfiguration(checked, config);
  return { linker, scope };
}

/** Links `root` with constants that may have any value. @throws TlaError as `link`. */
export function linkOpen(root: string, texts: FindModule): Linked {
  const find = withNamedParts(root, texts);
  checkModule(root, find);
  const linker = new Linker(find, new Overrides(root, find, emptyConfig()));
  return { linker, scope: linker.scopeOf(root, null) };
}
