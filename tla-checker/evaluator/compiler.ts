/** The entry point of the compiler from TLA+ to closures. */

import { Routine } from "../scopes/frames.ts";
import type { Linker } from "../scopes/linker.ts";
import type { Scope } from "../scopes/scope.ts";
import { compileAsAction } from "./actions.ts";
import type { Compiler, Context } from "./context.ts";
import { compileAsValue } from "./expressions.ts";
import type { Machine } from "./machine.ts";

const compiler: Compiler = { value: compileAsValue, action: compileAsAction };

/** A context of its own frame, for a formula of `scope` that reads the current state. */
export function newContext(
  machine: Machine,
  linker: Linker,
  scope: Scope,
  mode: Partial<Context> = {},
): Context {
  const plain = { primed: false, initial: false, traced: false };
  return { compiler, machine, linker, scope, routine: new Routine(null), ...plain, ...mode };
}
