/** Whether a check that has passed says "Verified" or "Tested". */
import { counted } from "../../lib/text/format.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import type { FunctionCost } from "../merging/costs.ts";
import { propertyTitle } from "../merging/noted-protocol.ts";

/** What to do if a search has merged more orders and permutations than can be tried. */
export interface MergingOptions {
  /** Whether a check that is only "tested" counts as incomplete. Default: false. */
  readonly requireVerified?: boolean;
  /**
   * The most calls of the protocol's functions with which the check confirms its merging. Default:
   * a million, and ten more for each different call of the search. `Infinity` lifts the limit.
   */
  readonly maxMergedCalls?: number;
}

/**
 * How strong the evidence of a check is that has passed.
 * - `verified`: every property holds in every state within the bounds.
 * - `tested`: the search has counted values as one that differ in an order or by a permutation of
 *   names, and only some of those orders and permutations were tried.
 */
export type Strength = "verified" | "tested";

const ONE_ORDER = "give a record all its keys from the start, and keep a Set or a Map sorted";
const VIEW = "give the protocol a `view` that drops the fields that this property does not read";

/** By the `over` of a property that sees several values at once: how to let it see less. */
const TO_SEE_LESS: Readonly<Record<string, string>> = {
  pair: VIEW,
  all: VIEW,
  "process-history": VIEW,
  quorum: VIEW,
  processes: 'change its `over` to "all", and let a `view` drop the fields that it does not read',
};

/** What makes the function of `cost` cheaper to confirm, as a clause. */
function cureFor({ title, calls, callsInOneOrder }: FunctionCost, protocol: AnyProtocol): string {
  const over = (["always", "sometimes", "eventually"] as const)
    .flatMap((part) => Object.entries(protocol[part] ?? {}).map((it) => [part, ...it] as const))
    .find(([part, name]) => title === propertyTitle(part, name))?.[2].over;
  const isOfSymmetry = calls === callsInOneOrder && (protocol.symmetry ?? []).length > 0;
  const general = isOfSymmetry ? "list fewer processes in `symmetry`" : ONE_ORDER;
  const toSeeLess = over && TO_SEE_LESS[over];
  return toSeeLess ? `${toSeeLess}. Or ${general}` : general;
}

/** Names the function whose calls make the confirmation of the merging long, and the cure. */
export function costAdvice(cost: FunctionCost, protocol: AnyProtocol): string {
  return (
    `Trying every order and permutation takes the most calls of ${cost.title}. ` +
    `To get "Verified", and sooner, ${cureFor(cost, protocol)}`
  );
}

/** The note of a check whose closure has reached its limit at `call`. */
export function untriedText(call: string, limit: number, advice: string | null): string {
  return (
    "Not every order and permutation was tried, because that takes more than " +
    `${counted(limit, "call")}. The limit was reached at ${call}. ` +
    (advice === null ? 'To get "Verified", raise' : `${advice}. Or raise`) +
    " the limit with --max-merged-calls, or with the option maxMergedCalls"
  );
}

/** The note of a check whose values hold an object that the closure cannot copy exactly. */
export function inexactText(what: string): string {
  return (
    `A value has ${what}, and the search has counted it as one with ordinary data. ` +
    'To get "Verified", use ordinary fields, or a class'
  );
}

interface Remarks {
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
  readonly unreached?: readonly string[];
}

/** `result` with one more note, if there is one. */
export function withNote<R extends Remarks>(result: R, note: string | null | undefined): R {
  return note ? { ...result, notes: [...result.notes, note] } : result;
}

/** The result of a check that has ended without a violation, with the strength that it earns. */
export function withStrength<R extends Remarks>(
  result: R,
  untried: string | null,
  { requireVerified = false }: MergingOptions,
): R & { readonly strength: Strength | null } {
  const isTooWeak = requireVerified && untried !== null;
  const gaps = [...result.gaps, ...(isTooWeak ? ['only "Verified" may pass'] : [])];
  const notes = untried === null ? result.notes : [...result.notes, untried];
  if (untried !== null) return { ...result, gaps, notes, strength: "tested" };
  const isComplete = gaps.length === 0 && (result.unreached ?? []).length === 0;
  return { ...result, strength: isComplete ? "verified" : null };
}
