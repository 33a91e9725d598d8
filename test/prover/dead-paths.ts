/** Looks for paths of a proof on which its facts contradict each other, so that any goal holds. */
import { Problems } from "../../prover/discharge.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { Session } from "../../prover/smt/session.ts";
import { not, type Term, TRUE } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { caseNamed, z3 } from "./chain.ts";

/** The most steps of the solver for one path. A path that it cannot refute counts as possible. */
const STEPS = 1e6;

export interface Path {
  /** The functions of the proof in which it begins, from the outermost. */
  readonly calls: string;
  /** The labels of its facts and goals. */
  readonly labels: readonly string[];
  readonly isDead: boolean;
}

/** Each path of a case that has a fact or a goal. The solver gets all facts, also later ones. */
export async function pathsOf(title: string, sources: Sources): Promise<readonly Path[]> {
  const run = new Execution();
  const paths = new Map<Term, { calls: string; labels: string[] }>();
  paths.set(TRUE, { calls: "", labels: [] });
  for (const method of ["assume", "require"] as const) {
    const original = run[method].bind(run);
    run[method] = (term: Term, label = "") => {
      const path = paths.get(run.path) ?? {
        calls: run.calls.filter(Boolean).join(" "),
        labels: [],
      };
      path.labels.push(label);
      if (run.isInPlainCode) paths.set(run.path, path);
      original(term, label);
    };
  }
  await caseNamed(title).argue({ sources }, run);

  const [problems, session] = [
    new Problems(run, []),
    new Session(z3, { isForProof: true, seed: 0 }),
  ];
  const found = [...paths].map(([path, { calls, labels }]) => {
    const condition = { goal: not(path), label: "", calls, rounds: [], facts: run.facts.length };
    const { preamble, attempts } = problems.next(condition);
    session.send(`${preamble}(push)${attempts[0]}`);
    const isDead = session.check(STEPS).answer === "unsat";
    session.send("(pop)");
    return { calls, labels, isDead };
  });
  session.close();
  return found;
}
