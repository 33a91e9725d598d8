/** Each guard of RaftHosts.tla, the module without it, and what the prover then says. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { obligationsOf } from "../../tla-checker/proof/conditions.ts";
import { findCounterexample } from "../../tla-checker/proof/counterexample.ts";
import { type ModuleProof, readProof } from "../../tla-checker/proof/module-proof.ts";
import { prove, STEPS } from "../../tla-checker/proof/prove.ts";
import type { Solver } from "../../tla-checker/proof/solver.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";
import { ACTION, dependence } from "../../tla-checker/scopes/dependence.ts";
import type { Expression, Span } from "../../tla-checker/syntax/tree.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { outlineOf } from "./proof-outline.ts";

const FILE = join(FOLDERS.raft, "RaftHosts.tla");
const TEXT = readFileSync(FILE, "utf8");
/** Beside the actions, the definitions that consist of guards. */
const RULES = ["Move", "MayStep", "MayElect", "MayChange", "MayCommit", "Ends"];

export interface Guard {
  readonly definition: string;
  /** Its text, on one line. */
  readonly drop: string;
}

/** An entry of `hostWeakenings.json`. */
export interface Weakening extends Guard {
  /** The condition that fails, as `action/goal`. */
  readonly breaks?: string;
  /** No counterexample is small enough to be found: the solver only fails to prove it. */
  readonly isUnrefuted?: true;
  /** Why the guard stays, if the proof of this module does not need it. */
  readonly neededBy?: string;
}

export const weakenings: readonly Weakening[] = JSON.parse(
  readFileSync(join(FOLDERS.raft, "hostWeakenings.json"), "utf8"),
);

/** The conjuncts, also those that an implication concludes and those in the branches of an IF. */
function partsOf(e: Expression): readonly Expression[] {
  if (e.kind === "and") return e.operands.flatMap(partsOf);
  if (e.kind === "if") return [e.then, e.else].flatMap(partsOf);
  if (e.kind === "or") {
    return [e, ...e.operands.filter(({ kind }) => kind === "and").flatMap(partsOf)];
  }
  return e.kind === "apply" && e.name === "=>" ? partsOf(e.arguments[1] as Expression) : [e];
}

function offsetsOf({ line, column, endLine, endColumn }: Span): readonly [number, number] {
  const lines = TEXT.split("\n");
  const startOf = (n: number) => lines.slice(0, n - 1).reduce((sum, it) => sum + it.length + 1, 0);
  return [startOf(line) + column - 1, startOf(endLine) + endColumn];
}

/** Every guard, with the text of the module in which TRUE stands for it. */
export async function guardsOfHosts(): Promise<readonly (Guard & { readonly without: string })[]> {
  const proof = await readProof(FILE);
  return [...RULES, ...outlineOf(proof).actions].flatMap((definition) => {
    const meaning = proof.linked.scope.lookup(definition);
    if (meaning?.kind !== "definition") throw new Error(`RaftHosts.tla lacks ${definition}`);
    const { body, scope } = meaning.definition;
    const guards = partsOf(body).filter((part) => (dependence(part, scope) & ACTION) === 0);
    const spans = guards.map(({ at }) => offsetsOf(at));
    const texts = spans.map(([from, to]) => TEXT.slice(from, to).replace(/\s+/g, " "));
    return spans.map(([from, to], i) => {
      const earlier = texts.slice(0, i).filter((text) => text === texts[i]).length;
      const drop = `${texts[i]}${earlier === 0 ? "" : ` (${earlier + 1})`}`;
      return { definition, drop, without: `${TEXT.slice(0, from)}TRUE${TEXT.slice(to)}` };
    });
  });
}

/** The proof of RaftHosts.tla, with another text. */
export async function proofWith(text: string): Promise<ModuleProof> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-hosts-"));
  try {
    for (const name of ["RaftCore.tla", "RaftHosts.proof.json", "RaftHosts.hints.json"]) {
      copyFileSync(join(FOLDERS.raft, name), join(folder, name));
    }
    writeFileSync(join(folder, "RaftHosts.tla"), text);
    return await readProof(join(folder, "RaftHosts.tla"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Whether the solver finds a counterexample to the condition `action/goal`. */
export async function isRefuted(proof: ModuleProof, key: string, solver: Solver) {
  const subject = { ...proof, sorts: new Sorts() };
  const isIt = (action: string, goal: string) => `${action}/${goal}` === key;
  const { linked, statement, sorts } = subject;
  const [condition] = obligationsOf(linked, statement, sorts, null, isIt).conditions;
  if (condition === undefined) throw new Error(`there is no condition ${key}`);
  return (await findCounterexample(subject, condition, solver, STEPS)) !== null;
}

/** Whether the condition is proved with its hint. */
export async function isProved(proof: ModuleProof, key: string, solver: Solver) {
  const { conditions } = outlineOf(proof);
  const index = conditions.findIndex(({ action, goal }) => `${action}/${goal}` === key);
  const options = { hints: proof.hints, search: false, shard: { index, count: conditions.length } };
  const open = async () => ({ ...solver, close: async () => {} });
  const { outcomes } = await prove(proof.linked, proof.statement, open, options);
  return outcomes[0]?.verdict === "proved";
}
