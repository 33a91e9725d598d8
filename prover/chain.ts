/** The whole proof, as cases that can be decided separately. The theorem needs all of them. */

import { premisesOf } from "../tla-checker/proof/module-proof.ts";
import { prove } from "../tla-checker/proof/prove.ts";
import type { Solver } from "../tla-checker/proof/solver.ts";
import { vacuityOf } from "../tla-checker/proof/vacuity.ts";
import { TlaError } from "../tla-checker/syntax/tree.ts";
import type { Line } from "./argument/argument.ts";
import { LINK_CASES } from "./cluster/cases.ts";
import { TOPICS } from "./cluster/hints.ts";
import { Link, type LinkCase } from "./cluster/link.ts";
import { type ModuleName, type Modules, readModule } from "./cluster/modules.ts";
import { changedSource, type PINNED } from "./cluster/pinned.ts";
import { discharge } from "./discharge.ts";
import { coverageOf } from "./induction/coverage.ts";
import { LEMMAS } from "./induction/lemmas.ts";
import { NO_JUMPS } from "./induction/no-jumps.ts";
import { type Obligation, obligationsFor } from "./induction/rule.ts";
import { HOST_LEMMAS } from "./lemmas/host-cases.ts";
import { JOINT_LEMMAS } from "./lemmas/joint-cases.ts";
import { type Lemma, LemmaRun } from "./lemmas/lemma.ts";
import { proveLemma } from "./lemmas/prove-lemma.ts";
import { RANKING_LEMMAS } from "./lemmas/ranking-cases.ts";
import { SERVER_SESSION_LEMMAS } from "./lemmas/server-session-cases.ts";
import { SESSION_LEMMAS } from "./lemmas/session-cases.ts";
import { CASES } from "./raft/cases.ts";
import {
  type CaseResult,
  emptyResult,
  explore,
  type Prover,
  proveCase,
  refused,
} from "./raft/prove-case.ts";
import { forgetTerms } from "./smt/terms.ts";
import { Execution } from "./symbolic/execution.ts";

export interface ChainProver extends Prover {
  /** The folder with the modules of TLA+. */
  readonly folder: string;
  /** `Modules.read(folder)`, which may be kept between cases. */
  readonly modules: () => Promise<Modules>;
  /** A Z3 of its own, because options are global in Z3. Nothing here closes it. */
  readonly solver: () => Promise<Solver>;
  /** For tests, which show that a condition fails if a pinned text is weakened. */
  readonly pins?: typeof PINNED;
}

export type LinkName =
  | "kernel"
  | "induction"
  | "link"
  | ModuleName
  | "host"
  | "clients"
  | "progress"
  | "sessions";

/** What the cases read. */
export type Texts = Pick<ChainProver, "sources" | "modules">;

export interface ChainCase {
  readonly title: string;
  readonly link: LinkName;
  readonly decide: (prover: ChainProver) => Promise<CaseResult>;
  /** Lists the case's premises and goals without a solver. No verdict uses this or `family`. */
  readonly argue: (texts: Texts, run?: Execution) => Promise<readonly Line[]>;
  /** Cases of one family have the same formulas as goals. */
  readonly family?: string | undefined;
}

/** A symbolic run of a case of the link. */
export function exploreLink(
  prover: Pick<Prover, "sources">,
  modules: Modules,
  it: LinkCase,
  run: Execution,
): readonly Line[] {
  forgetTerms();
  const link = new Link(run, prover.sources, modules, it.counts ?? false);
  it.explore(link);
  return link.lines;
}

/** The refusal of a case, if a trusted text has changed. */
function unpinned({ sources, pins }: ChainProver, title: string): CaseResult | null {
  const refusal = changedSource(sources, pins);
  return refusal && { ...emptyResult(title), verdict: "refused", refusal };
}

async function decideLink(
  prover: ChainProver,
  title: string,
  argue: ChainCase["argue"],
): Promise<CaseResult> {
  const run = new Execution();
  let lines: readonly Line[];
  try {
    lines = await argue(prover, run);
  } catch (error) {
    return refused(title, run, error);
  }
  const options = { ...prover, title, topics: TOPICS, mostOpen: 1 };
  const { open, ...spent } = discharge(prover.z3, run, options);
  return {
    ...emptyResult(title),
    ...spent,
    lines,
    verdict: open.length === 0 ? "proved" : "unknown",
    conditions: run.conditions.length,
    open: open.map(({ label }) => label),
  };
}

/** The number of cases among which the conditions of each module are divided. */
const SHARES: Readonly<Record<ModuleName, number>> = { RaftCore: 4, RaftHosts: 4, RaftReads: 1 };

async function decideShare(
  prover: ChainProver,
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
    lines: (await prover.modules()).linesOf(name),
    conditions: count,
    open,
    script,
  };
}

function caseOf(
  link: LinkName,
  title: string,
  decide: (prover: ChainProver, title: string) => Promise<CaseResult>,
  argue: ChainCase["argue"],
): ChainCase {
  const ofModules = (error: unknown): CaseResult => {
    if (!(error instanceof TlaError)) throw error;
    const place = error.at === null ? "tla/" : `${error.at.file}:${error.at.line}`;
    return {
      ...emptyResult(title),
      verdict: "refused",
      refusal: { place, reason: error.reason },
    };
  };
  return {
    title,
    link,
    argue,
    decide: async (prover) => unpinned(prover, title) ?? decide(prover, title).catch(ofModules),
  };
}

function lemmaCases(link: LinkName, lemmas: readonly Lemma[]): readonly ChainCase[] {
  return lemmas.map((it) => ({
    ...caseOf(
      link,
      `${link}: ${it.title}`,
      (prover, title) => proveLemma(prover, title, it),
      async ({ sources }, run = new Execution()) => new LemmaRun(sources, it, run).argument.lines,
    ),
    family: it.family,
  }));
}

/** A case about the contract and the modules. It does not call the kernel, and refutes nothing. */
export function clusterCase(link: LinkName, { title, explore }: Obligation): ChainCase {
  const argue: ChainCase["argue"] = async ({ sources, modules }, run = new Execution()) =>
    explore(sources, await modules(), run);
  return caseOf(link, `${link}: ${title}`, (prover, it) => decideLink(prover, it, argue), argue);
}

export const inductionCases = (lemmas: readonly string[]): readonly ChainCase[] =>
  obligationsFor(lemmas).map((it) => clusterCase("induction", it));

export const CHAIN: readonly ChainCase[] = [
  ...CASES.map((it) => ({
    ...caseOf(
      "kernel",
      it.title,
      (prover) => proveCase(prover, it),
      async ({ sources }, run = new Execution()) => explore(sources, it, run).subject.lines,
    ),
    family: it.family,
  })),
  ...lemmaCases("sessions", SESSION_LEMMAS),
  ...lemmaCases("sessions", SERVER_SESSION_LEMMAS),
  ...lemmaCases("host", HOST_LEMMAS),
  ...lemmaCases("clients", JOINT_LEMMAS),
  ...lemmaCases("progress", RANKING_LEMMAS),
  clusterCase("induction", coverageOf(CASES)),
  clusterCase("induction", NO_JUMPS),
  ...inductionCases(LEMMAS),
  ...LINK_CASES.map((it) =>
    clusterCase("link", {
      title: it.title,
      explore: (sources, modules, run) => exploreLink({ sources }, modules, it, run),
    }),
  ),
  ...(["RaftHosts", "RaftCore", "RaftReads"] as const).flatMap((name) =>
    Array.from({ length: SHARES[name] }, (_, index) =>
      caseOf(
        name,
        `${name}.tla, part ${index + 1} of ${SHARES[name]}`,
        (prover, title) => decideShare(prover, title, name, { index, count: SHARES[name] }),
        async ({ modules }) => (await modules()).linesOf(name),
      ),
    ),
  ),
];
