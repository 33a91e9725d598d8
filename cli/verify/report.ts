/** The report as data, with its verdict. The JSON file is exactly this, and the page shows it. */
import { counted } from "../../lib/text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { THEOREM } from "../prove/theorem.ts";
import { LINKS, type Link, type LinkName, NOT_COVERED } from "./links.ts";
import type { OwnKernel } from "./own-kernel.ts";
import {
  type Claim,
  commandOf,
  type Outcome,
  outcome,
  type Part,
  RESULTS,
  type Result,
} from "./part.ts";
import { isQuick, type Plan, type Request } from "./plan.ts";
import type { Run } from "./shards.ts";
import { THEOREM_PART } from "./source-part.ts";
import type { Subject } from "./subject.ts";
import { variantArguments, variantOf } from "./variant.ts";

export const EXIT_CODES = {
  verified: EXIT.ok,
  failed: EXIT.violated,
  incomplete: EXIT.limit,
} as const;

export interface ListedPart extends Claim {
  /** Runs this part alone. */
  readonly command: string;
}

export interface ReportedPart extends ListedPart, Outcome {
  readonly seconds: number;
  /** The index of the run that had it, or null. */
  readonly shard: number | null;
}

export interface Report extends Subject {
  readonly format: "quorate verify report 1";
  readonly verdict: keyof typeof EXIT_CODES;
  readonly summary: string;
  /** Null unless its part has passed. */
  readonly theorem: typeof THEOREM | null;
  readonly plan: Plan["plan"];
  readonly bug: { readonly name: string; readonly about: string } | null;
  readonly kernel: OwnKernel | null;
  /** Repeats all of it. */
  readonly command: string;
  readonly runs: readonly Pick<Run, "index" | "count" | "started" | "seconds" | "environment">[];
  readonly links: readonly (Link & { readonly name: LinkName })[];
  readonly parts: readonly ReportedPart[];
  /** The parts of the full plan that this plan does not have. */
  readonly leftOut: readonly ListedPart[];
  readonly notCovered: readonly string[];
}

function verifyCommand({ plan, bug, kernel, only }: Request): string {
  const selection = only.flatMap((name) => ["--only", name]);
  const full = plan === "full" ? ["--full"] : [];
  return commandOf(["verify", ...full, ...selection, ...variantArguments(variantOf(bug, kernel))]);
}

function listed(part: Part, { bug, kernel }: Plan): ListedPart {
  const { id, link, claim, bounds, assumptions, details } = part;
  const command = verifyCommand({
    plan: isQuick(part) ? "quick" : "full",
    bug,
    kernel,
    only: [id],
  });
  return { id, link, claim, bounds, assumptions, command, details };
}

/** A part of `plan` that none of `runs` has is skipped. */
export function reportOf(plan: Plan, subject: Subject, runs: readonly Run[]): Report {
  const finished = runs.flatMap(({ index, parts }) => parts.map((it) => ({ ...it, shard: index })));
  const skipped = { ...outcome("skipped", "Not selected by --only."), seconds: 0, shard: null };
  const parts = plan.parts.map((part) => ({
    ...listed(part, plan),
    ...(finished.find(({ id }) => id === part.id) ?? skipped),
  }));
  const kernel = runs[0]?.kernel ?? null;
  return {
    format: "quorate verify report 1",
    ...verdictOf(parts, plan),
    theorem: parts.some((it) => it.id === THEOREM_PART && it.result === "passed") ? THEOREM : null,
    plan: plan.plan,
    bug: plan.bug && { name: plan.bug.name, about: plan.bug.about },
    command: verifyCommand(plan),
    kernel,
    ...subject,
    hashes: {
      ...subject.hashes,
      ...(kernel && { [`${kernel.file} and its imports`]: kernel.hash }),
    },
    runs: runs.map(({ index, count, started, seconds, environment }) => {
      return { index, count, started, seconds, environment };
    }),
    links: Object.entries(LINKS).map(([name, link]) => ({ name: name as LinkName, ...link })),
    parts,
    leftOut: plan.leftOut.map((part) => listed(part, plan)),
    notCovered: NOT_COVERED,
  };
}

type HasResult = Pick<Outcome, "result">;

/** The first of `RESULTS` that a part has. No parts show nothing. */
export function worstOf(parts: readonly HasResult[]): Result {
  return RESULTS.find((result) => parts.some((it) => it.result === result)) ?? "skipped";
}

/** Such as `2 failed, 30 passed`. */
export function tallyOf(parts: readonly HasResult[]): string {
  const counts = RESULTS.map((it) => [parts.filter(({ result }) => result === it).length, it]);
  return counts.flatMap((pair) => (pair[0] === 0 ? [] : pair.join(" "))).join(", ");
}

export function verdictOfParts(parts: readonly HasResult[]): Report["verdict"] {
  const worst = worstOf(parts);
  return worst === "failed" ? "failed" : worst === "passed" ? "verified" : "incomplete";
}

function verdictOf(parts: readonly HasResult[], plan: Plan): Pick<Report, "verdict" | "summary"> {
  const verdict = verdictOfParts(parts);
  const whose = plan.kernel === undefined ? "" : ` for ${plan.kernel}`;
  const all = `the ${counted(parts.length, "part")} of the ${plan.plan} plan${whose}`;
  const tally = `of ${all}, ${tallyOf(parts)}`;
  if (verdict === "failed") return { verdict, summary: `Failed: ${tally}` };
  if (verdict === "incomplete") return { verdict, summary: `Incomplete: ${tally}` };
  if (plan.bug !== null) {
    return { verdict: "incomplete", summary: `Not caught: ${all} passed in spite of the bug` };
  }
  return { verdict, summary: `Verified: ${all} passed, each within its bounds` };
}
