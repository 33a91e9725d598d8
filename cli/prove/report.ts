/** The outcome of `quorate prove`, as data and in words. */
import type { CaseResult } from "../../prover/raft/prove-case.ts";
import { counted } from "../../text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, grouped } from "../common/progress.ts";
import { paintVerdict, STOPPED } from "../common/report.ts";
import type { Paint } from "../common/terminal.ts";
import { refutationLines, testOf } from "./refutation.ts";
import type { CaseAnswer } from "./worker.ts";

export interface Proof {
  readonly kernel: {
    readonly folder: string | null;
    readonly bug: string | null;
    readonly hash: string;
  };
  readonly results: readonly CaseAnswer[];
  /** How many cases were asked for, and how many there are. */
  readonly selected: number;
  readonly all: number;
  readonly stoppedBy: "seconds" | "interrupted" | null;
  readonly steps: number;
  readonly seed: number;
  readonly seconds: number;
}

type Verdict = CaseResult["verdict"];

export const EXIT_CODES: Readonly<Record<Verdict, number>> = {
  proved: EXIT.ok,
  refuted: EXIT.violated,
  refused: EXIT.usage,
  unknown: EXIT.limit,
};

export const TRUSTED: readonly string[] = [
  "spec/contract/ says what is meant. It is about one server, and not about answers to reads.",
  "The prover's model of JavaScript is right, and so are Z3 and Node.",
  "kernel/vector.ts behaves as a sequence. It is modelled and tested, not proved.",
  "Arguments have their declared types, and integers stay below 2^53.",
  "Hosts report only writes that are durable. Votes and acknowledgements are not forged.",
  "Every call ends, within Node's stack and memory. That is not proved.",
];

const having = ({ results }: Proof, verdict: Verdict): readonly CaseAnswer[] =>
  results.filter((it) => it.verdict === verdict);

export function verdictOf(proof: Proof): Verdict {
  const found = (["refuted", "refused"] as const).find((it) => having(proof, it).length > 0);
  return found ?? (having(proof, "proved").length === proof.selected ? "proved" : "unknown");
}

const conditionsOf = ({ results }: Proof): number =>
  results.reduce((sum, it) => sum + it.conditions, 0);

/** The statements that ran in no case. Null unless all cases have run. */
function unexecutedOf({ results, all }: Proof): readonly string[] | null {
  if (results.length < all) return null;
  return results.map((it) => it.unexecuted).reduce((a, b) => a.filter((it) => b.includes(it)));
}

export function proofSentence(proof: Proof): string {
  const { selected, all, stoppedBy, results } = proof;
  const last = results.at(-1);
  if (last?.refutation)
    return `Refuted: ${last.title} breaks the contract: ${last.refutation.broken.join(", ")}.`;
  if (last?.refusal)
    return `Refused: ${last.refusal.place}: ${last.refusal.construct} is outside the subset.`;
  if (verdictOf(proof) === "unknown") {
    const why = stoppedBy === null ? "Nothing is refuted" : STOPPED[stoppedBy];
    const proved = having(proof, "proved").length;
    return `Unknown: ${proved} of ${counted(selected, "case")} proved. ${why}.`;
  }
  if (selected < all)
    return `Proved in part: ${selected} of the ${all} cases ran, and keep the contract.`;
  return "Proved: the kernel's source keeps the contract, for every state, event and size.";
}

export function proofData(proof: Proof): object {
  const { results, selected, all, ...rest } = proof;
  const last = results.at(-1);
  return {
    verdict: verdictOf(proof),
    summary: proofSentence(proof),
    isWhole: selected === all,
    ...rest,
    solver: last?.solver ?? null,
    conditions: conditionsOf(proof),
    trusted: TRUSTED,
    refutation: last?.refutation
      ? { ...last.refutation, test: testOf(last.refutation, proof.kernel.folder) }
      : null,
    refusal: last?.refusal ?? null,
    unexecuted: unexecutedOf(proof),
    cases: results.map(({ title, verdict, conditions, mostSteps, open }) => {
      return { title, verdict, conditions, mostSteps, open };
    }),
  };
}

export function proofLines(proof: Proof, paint: Paint): readonly string[] {
  const { results, kernel, seconds } = proof;
  const last = results.at(-1);
  const open = having(proof, "unknown").flatMap(({ title, open }) =>
    open.map((it) => `  ${title}: ${it}`),
  );
  const advice = [
    "A changed loop may need a hint in prover/raft/hints.ts. To try harder: --steps N or --seed N.",
    "",
  ];
  const solver = last === undefined ? "" : `, ${last.solver}`;
  const counts = `${counted(results.length, "case")}, ${grouped(conditionsOf(proof))} conditions`;
  return [
    ...(last?.refutation ? [...refutationLines(last.refutation, kernel.folder), ""] : []),
    ...(last?.refusal ? ["The subset is described in docs/source-proof.md.", ""] : []),
    ...(open.length > 0 ? ["Neither proved nor refuted:", ...open, ...advice] : []),
    "Trusted:",
    ...TRUSTED.map((it) => `  ${it}`),
    "",
    `Kernel ${kernel.hash.slice(0, 12)}: ${counts}${solver}, ${duration(seconds)}`,
    paintVerdict(proofSentence(proof), EXIT_CODES[verdictOf(proof)], paint),
  ];
}
