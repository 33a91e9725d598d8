/**
 * The cases for the modules of TLA+, which prove the algorithm apart from the code. No other case
 * takes a fact from them.
 */

import { join } from "node:path";
import {
  type ModuleProof,
  premisesOf,
  provedBy,
  readProof,
} from "../tla-checker/proof/module-proof.ts";
import { prove } from "../tla-checker/proof/prove.ts";
import type { Solver } from "../tla-checker/proof/solver.ts";
import { vacuityOf } from "../tla-checker/proof/vacuity.ts";
import { TlaError } from "../tla-checker/syntax/tree.ts";
import type { Line } from "./argument/argument.ts";
import { type CaseResult, emptyResult } from "./raft/prove-case.ts";

/** Each assumes what is proved of the one before. */
const MODULES = [
  { name: "RaftCore", init: "Init", next: "Next" },
  { name: "RaftHosts", init: "HostInit", next: "HostNext" },
  { name: "RaftReads", init: "LeaseInit", next: "ReadNext" },
] as const;

export type ModuleName = (typeof MODULES)[number]["name"];

export interface ModuleProver {
  /** The folder with the modules of TLA+. */
  readonly folder: string;
  /** A Z3 of its own, because options are global in Z3. Nothing here closes it. */
  readonly solver: () => Promise<Solver>;
  readonly steps: number;
}

interface ModuleCase {
  readonly title: string;
  readonly link: ModuleName;
  readonly decide: (prover: ModuleProver) => Promise<CaseResult>;
  readonly argue: (texts: Pick<ModuleProver, "folder">) => Promise<readonly Line[]>;
}

async function readModule(folder: string, name: ModuleName): Promise<ModuleProof> {
  const read = name === "RaftReads" ? readWithoutLeases : readProof;
  const proof = await read(join(folder, `${name}.tla`));
  const { statement, modules } = proof;
  const position = MODULES.findIndex((it) => it.name === name);
  const { init, next } = MODULES[position] as (typeof MODULES)[number];
  const assumed = MODULES[position - 1]?.name;
  if (statement.init !== init || statement.next !== next || statement.assumed?.module !== assumed) {
    const about = `${init} and ${next}, assuming ${assumed ?? "nothing"}`;
    throw new TlaError(
      `the proof of ${name} must be about ${about}`,
      modules.modules[0]?.at ?? null,
    );
  }
  return proof;
}

/** What `RaftReads.tla` proves of all behaviours of `RaftHosts.tla`, which know no leases. */
async function readWithoutLeases(path: string): Promise<ModuleProof> {
  const proof = await readProof(path, {
    next: "ReadNext",
    invariants: ["ReadInv", "LeaseTypeOK"],
    lemmas: "ReadLemmas",
  });
  // The hints are stored under the names that the same steps have with leases.
  const names: Readonly<Record<string, string>> = {
    Follows: "Step",
    Succeeds: "Elect",
    Recovers: "Crash",
    LeaseLemmas: "ReadLemmas",
  };
  const hints = Object.entries(proof.hints).map(([key, it]) => [
    key.replace(/^\w+/, (name) => names[name] ?? name),
    it,
  ]);
  return { ...proof, hints: Object.fromEntries(hints) };
}

/** The goals of a module. `tla prove` does the induction itself. */
function linesOf(module: ModuleName, proof: ModuleProof): readonly Line[] {
  const goal = { file: `tla/${module}.tla`, grounds: [], args: [], clauses: [], where: [] };
  const names = new Set(Object.values(provedBy(proof)).flat());
  return [...names].map((name) => ({ ...goal, name, baseOf: null }));
}

/** The number of cases among which the conditions of each module are divided. */
const SHARES: Readonly<Record<ModuleName, number>> = { RaftCore: 4, RaftHosts: 4, RaftReads: 1 };

async function decideShare(
  prover: ModuleProver,
  title: string,
  name: ModuleName,
  shard: { readonly index: number; readonly count: number },
): Promise<CaseResult> {
  const proof = await readModule(prover.folder, name);
  const { linked, statement, hints } = proof;
  const solver = await prover.solver();
  let script = "";
  const { outcomes, count } = await prove(
    linked,
    statement,
    async () => ({ ...solver, close: async () => {} }),
    {
      hints,
      steps: prover.steps,
      search: false,
      shard,
      onProved: ({ action, goal }, texts) => {
        script += `; ${JSON.stringify(`${action}: ${goal.name}`)}\n`;
        for (const text of texts) script += `(set-logic ALL)\n${text}\n(check-sat)\n(reset)\n`;
      },
    },
  );
  const open = outcomes.flatMap(({ verdict, action, goal }) =>
    verdict === "proved" ? [] : `${action}: ${goal}`,
  );
  if (shard.index === 0) {
    const vacuity = vacuityOf(await premisesOf(proof, solver));
    if (vacuity !== null) open.push(vacuity);
  }
  const isProved = open.length === 0 && outcomes.length === count;
  const verdict = isProved ? "proved" : "unknown";
  return {
    ...emptyResult(title),
    verdict,
    lines: linesOf(name, proof),
    conditions: count,
    open,
    script,
  };
}

function refusalOf(title: string, error: unknown): CaseResult {
  if (!(error instanceof TlaError)) throw error;
  const place = error.at === null ? "tla/" : `${error.at.file}:${error.at.line}`;
  return { ...emptyResult(title), verdict: "refused", refusal: { place, reason: error.reason } };
}

function casesOf(name: ModuleName): ModuleCase[] {
  const count = SHARES[name];
  return Array.from({ length: count }, (_, index) => {
    const title = `${name}.tla, part ${index + 1} of ${count}`;
    return {
      title,
      link: name,
      decide: (prover) =>
        decideShare(prover, title, name, { index, count }).catch((it) => refusalOf(title, it)),
      argue: async ({ folder }) => linesOf(name, await readModule(folder, name)),
    };
  });
}

export const MODULE_CASES = (["RaftHosts", "RaftCore", "RaftReads"] as const).flatMap(casesOf);
