/** Which parts a plan has, which of them are selected, and which a shard runs. */
import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import { scopeOf } from "../../model-checker/raft/catalog/bugs/index.ts";
import { type Scope, scopeNamed, scopes } from "../../model-checker/raft/catalog/scopes.ts";
import { UsageError } from "../common/exit-codes.ts";
import type { Part } from "./part.ts";
import { QUICK_PLAN } from "./quick-plan.ts";
import { schedulesPart } from "./schedules-part.ts";
import { canariesPart, scopePart, secondCountPart, seededBugPart } from "./scope-parts.ts";
import { sourceParts } from "./source-part.ts";
import { sessionsPart, stepsPart } from "./steps-parts.ts";
import { tlaParts } from "./tla-parts.ts";
import { unboundedPart } from "./unbounded-part.ts";
import { bugOf, type Variant, variantOf } from "./variant.ts";

/** The scopes that the unbounded search is known to decide: `model-checker/unbounded/README.md`. */
export const UNBOUNDED_SCOPES: readonly string[] = `
  smoke default clients deep figure-8 five-servers durability reads membership-replace
  async-storage batches duplication durability-pipeline durability-terms durability-votes
  eight-messages election fifo five-candidates five-voters four-voters lease-higher-term
  lease-transfer-late membership-2015 membership-shrink membership-twice minority-overwritten
  reads-five reads-learners reads-repeated reads-resent replication snapshot-demotion snapshot-late
  snapshot-overtaken snapshot-repeated stale-acknowledgement thorough transfer-late four-terms
  reads-late-answers membership snapshot`
  .trim()
  .split(/\s+/);
/** Without bounds on messages and crashes, each of these scopes is another, which stands for it. */
export const SAME_WHEN_LIFTED: ReadonlyMap<string, string> = new Map([
  ["two-crashes", "default"],
  ["progress", "thorough"],
]);
/** Of the decided scopes, the ones that are checked with conformance. */
const CONFORMING = ["smoke", "default"];

export interface Request {
  readonly plan: "quick" | "full";
  readonly bug: Bug | null;
  /** The file of `--kernel`. */
  readonly kernel?: string | undefined;
  /** Ids and kinds of parts. None: all. */
  readonly only: readonly string[];
}

export interface Plan extends Request {
  readonly parts: readonly Part[];
  /** Those of `parts` that `only` names. */
  readonly selected: readonly Part[];
  /** The parts that only the full plan has. */
  readonly leftOut: readonly Part[];
}

/** The full plan, in the order of the chain. */
export function allParts(variant: Variant): readonly Part[] {
  const bug = bugOf(variant);
  const named = (name: string): Scope => scopeNamed(name) as Scope;
  return [
    ...sourceParts(variant),
    ...tlaParts(),
    ...(bug === null ? [] : [seededBugPart(scopeOf(bug), bug)]),
    ...scopes.map((scope) => scopePart(scope, variant)),
    ...scopes.map(canariesPart),
    ...UNBOUNDED_SCOPES.map((name) =>
      unboundedPart(named(name), variant, CONFORMING.includes(name)),
    ),
    secondCountPart(named("default"), variant),
    ...[50, 2000].flatMap((runs) =>
      [3, 5, 7].map((voters) => schedulesPart(voters, runs, variant)),
    ),
    ...[100, 2000].map((runs) => stepsPart(runs, variant)),
    ...[500, 10_000].map((runs) => sessionsPart(runs, variant)),
  ];
}

export function isQuick({ id }: Pick<Part, "id">): boolean {
  return Object.hasOwn(QUICK_PLAN, id) || id.startsWith("seeded-bug/");
}

function partNamed(name: string): string {
  const [, scope = ""] = /^unbounded\/(.*)$/.exec(name) ?? [];
  const same = SAME_WHEN_LIFTED.get(scope);
  return same === undefined ? name : `unbounded/${same}`;
}

/** @throws UsageError if `only` names no part of the plan. */
export function planOf(request: Request): Plan {
  const all = allParts(variantOf(request.bug, request.kernel));
  const parts = request.plan === "full" ? all : all.filter(isQuick);
  const only = [...new Set(request.only.map(partNamed))].sort();
  const isNamed = ({ id }: Part, name: string): boolean => id === name || id.startsWith(`${name}/`);
  const unknown = only.find((name) => !parts.some((part) => isNamed(part, name)));
  if (unknown !== undefined) {
    const isInFull = all.some((part) => isNamed(part, unknown));
    const hint = isInFull ? "add --full" : "--list prints the parts";
    throw new UsageError(`--only: the ${request.plan} plan has no part "${unknown}": ${hint}`);
  }
  const selected = parts.filter((it) => only.length === 0 || only.some((n) => isNamed(it, n)));
  return { ...request, only, parts, selected, leftOut: all.filter((it) => !parts.includes(it)) };
}

/** Expected CPU seconds, to order and split the work. Outside the quick plan they are guesses. */
export function costOf({ id }: Part): number {
  const [kind = "", name = ""] = id.split("/");
  const isLarge = kind === "scope" && scopeNamed(name)?.isLong === true;
  const guesses: Readonly<Record<string, number>> = {
    canaries: 10,
    liveness: 30,
    specification: 300,
    schedules: 400,
    steps: 400,
  };
  return QUICK_PLAN[id] ?? (isLarge ? 600 : (guesses[kind] ?? 60));
}

export function longestFirst(parts: readonly Part[]): readonly Part[] {
  return parts.toSorted((a, b) => costOf(b) - costOf(a));
}

/** Shard `index` of `count`, from 1 on. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Each part, the longest first, goes to the shard with the least work. Nothing is measured. */
export function partsOfShard({ selected }: Plan, { index, count }: Shard): readonly Part[] {
  const loads = Array<number>(count).fill(0);
  return longestFirst(selected).filter((part) => {
    const least = loads.indexOf(Math.min(...loads));
    loads[least] = (loads[least] as number) + costOf(part);
    return least === index - 1;
  });
}
