/**
 * The proof of a module, read from files: `M.tla`, the statement in `M.proof.json` if the names are
 * not the conventional ones, and `M.hints.json`.
 */

import { existsSync } from "node:fs";
import { readText } from "../../lib/text/read.ts";
import { type Modules, readModules } from "../load.ts";
import { type Linked, linkOpen } from "../scopes/link.ts";
import { type FindModule, TlaError } from "../syntax/tree.ts";
import { type AssumedStatement, formulaNamed, type Statement } from "./conditions.ts";
import { type Formula, opened } from "./conjuncts.ts";
import type { Hints } from "./prove.ts";
import { type GivenNames, statementOf } from "./statement.ts";

/** What `M.proof.json` holds. Flags of the command replace its fields. */
export interface StatementNames extends Partial<GivenNames> {
  /** The name of an extended module, whose statement this proof assumes. */
  readonly assume?: string | undefined;
}

export interface ModuleProof {
  readonly modules: Modules;
  readonly linked: Linked;
  readonly statement: Statement;
  readonly hints: Hints;
}

/** The definitions that a statement names, and those among their conjuncts, at any depth. */
type Proved = Readonly<Record<"invariants" | "lemmas" | "stepProperties", readonly string[]>>;

export function hintsFileOf(moduleFile: string): string {
  return moduleFile.replace(/(\.tla)?$/, ".hints.json");
}

/** @throws TlaError for what is wrong in a file, and the file system's error for `file`. */
export async function readProof(
  file: string,
  given: StatementNames = {},
  libraries: readonly string[] = [],
): Promise<ModuleProof> {
  const modules = await readModules(file, libraries);
  const linked = linkOpen(modules.root, modules.find);
  const statement = statementFor(modules.root, linked, modules.find, given);
  return { modules, linked, statement, hints: readJson(hintsFileOf(file)) as Hints };
}

function statementFor(
  module: string,
  linked: Linked,
  find: FindModule,
  given: StatementNames,
): Statement {
  const stored = storedNames(module, find);
  const names = {
    init: given.init ?? stored.init,
    next: given.next ?? stored.next,
    invariants: (given.invariants?.length ? given : stored).invariants ?? [],
    lemmas: given.lemmas ?? stored.lemmas,
    stepProperties: given.stepProperties ?? stored.stepProperties,
  };
  const base = given.assume ?? stored.assume;
  if (base === undefined) return statementOf(linked, names);
  if (base === module || !find(base) || linked.linker.extendedScope(base) === undefined) {
    throw new TlaError(`${base} cannot be assumed: it is no file that ${module} extends`, null);
  }
  const theirs = statementFor(base, linkOpen(base, find), find, {});
  const assumed: AssumedStatement = { module: base, ...theirs };
  return statementOf(linked, names, assumed);
}

const NAMES = ["init", "next", "lemmas", "stepProperties", "assume"];

function storedNames(module: string, find: FindModule): StatementNames {
  const file = (find(module)?.at.file ?? module).replace(/[^/\\]*$/, `${module}.proof.json`);
  const names = readJson(file);
  const isName = (value: unknown) => typeof value === "string";
  for (const [field, value] of Object.entries(names)) {
    const isList = field === "invariants" && Array.isArray(value) && value.every(isName);
    if (isList || (NAMES.includes(field) && isName(value))) continue;
    const known = `"invariants" is a list of names, and each of ${NAMES.join(", ")} a name`;
    throw new TlaError(`${file} has a wrong field "${field}": ${known}`, null);
  }
  return names;
}

/** Reads a JSON object. Returns an empty one if the file does not exist. */
function readJson(file: string): object {
  if (!existsSync(file)) return {};
  try {
    const value: unknown = JSON.parse(readText(file));
    if (typeof value === "object" && value !== null) return value;
    throw new Error("expected an object");
  } catch (error) {
    throw new TlaError(`${file} is no JSON (${(error as Error).message}): fix or delete it`, null);
  }
}

/** The names that the proof shows once every condition is proved. */
export function provedBy({ linked, statement }: ModuleProof): Proved {
  const within = (...names: readonly (string | null | undefined)[]) => [
    ...new Set(names.flatMap((name) => (name ? namesIn(formulaNamed(name, linked.scope)) : []))),
  ];
  return {
    invariants: within(...statement.invariants),
    lemmas: within(statement.lemmas),
    stepProperties: within(statement.stepProperties),
  };
}

/** The names without arguments that are conjuncts of a formula, and mean the same in `root`. */
function namesIn({ expression: e, scope }: Formula, root = scope): readonly string[] {
  if (e.kind === "and") {
    return e.operands.flatMap((expression) => namesIn({ expression, scope }, root));
  }
  if (e.kind !== "apply" || e.arguments.length > 0 || e.instance.length > 0) return [];
  const inner = opened({ expression: e, scope });
  if (inner.name === null || root.lookup(e.name) !== scope.lookup(e.name)) return [];
  return [inner.name, ...namesIn(inner, root)];
}
