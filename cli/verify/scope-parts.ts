/** The parts of the explicit-state search: a scope, its canaries, and its second count. */

import { counted } from "../../lib/text/format.ts";
import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import type { Scope } from "../../model-checker/raft/catalog/scopes.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { boundsPhrases, omissionPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { CONFORMANCE } from "./links.ts";
import { type Claim, commandOf, type Part } from "./part.ts";
import { computed, type Variant, variantArguments } from "./variant.ts";

/** Only the process of a part needs the model checker. */
const checks = () => import("./scope-checks.ts");

/** The bounds of `scope` in words, with its prefix. */
export function scopeBounds({ bounds: own, prefix }: Scope, bounds: Bounds = own): string[] {
  const start = prefix && `only runs that begin with: ${prefix.join("; ")}`;
  return [...boundsPhrases(bounds), ...(start ? [start] : []), ...omissionPhrases(bounds)];
}

export function clockAssumptions({ bounds }: Scope): readonly string[] {
  const isTimed = bounds.leaseReads && bounds.clocks === "bounded";
  return isTimed ? ["Clock drift is bounded: a follower's promise outlives the lease."] : [];
}

function scopeClaim(scope: Scope): Omit<Claim, "id" | "details"> {
  const checked = [
    "Every property holds in every reachable state",
    ...(scope.conform ? ["Raft.tla permits every step"] : []),
    ...(scope.progress ? ["progress is always possible"] : []),
    ...(scope.fair ? ["every fair run makes progress"] : []),
    "every witness is reached",
  ];
  const about = `Subject: ${scope.about}.`;
  return {
    link: "scopes",
    claim: `${checked.join(", ").replace(/, ([^,]+)$/, ", and $1")}. ${about}`,
    bounds: scopeBounds(scope),
    assumptions: [...clockAssumptions(scope), ...(scope.conform ? [CONFORMANCE] : [])],
  };
}

export function scopePart(scope: Scope, variant: Variant): Part {
  const details = [commandOf(["check", scope.name, "--no-reduce", ...variantArguments(variant)])];
  const claim = { id: `scope/${scope.name}`, ...scopeClaim(scope), details };
  return computed(claim, variant, async () => (await checks()).checkScope(scope, variant));
}

/** The small bounds that are known to show `bug`, which the scopes of a plan may miss. */
export function seededBugPart(scope: Scope, bug: Bug): Part {
  const claim = {
    id: `seeded-bug/${bug.name}`,
    ...scopeClaim({ ...scope, about: "the seeded bug, in bounds that were chosen to show it" }),
    details: [commandOf(["check", ...variantArguments(bug)])],
  };
  return computed(claim, bug, async () => (await checks()).checkScope(scope, bug));
}

export function canariesPart(scope: Scope): Part {
  const { name, canaries = [] } = scope;
  const bugs = counted(canaries.length, "seeded bug");
  const claim: Claim = {
    id: `canaries/${name}`,
    link: "canaries",
    claim:
      `The scope ${name} catches ${bugs} by an end-to-end property, ` +
      "with step rules, conformance and kernel assertions off.",
    bounds: scopeBounds(scope),
    assumptions: [],
    details: [commandOf(["check", name, "--canaries"])],
  };
  return computed(claim, null, async () => (await checks()).checkCanaries(scope));
}

export function secondCountPart(scope: Scope, variant: Variant): Part {
  const claim: Claim = {
    id: `second-count/${scope.name}`,
    link: "second-count",
    claim:
      "A search without fingerprints, partial-order reduction or WebAssembly finds as many " +
      `states in the scope ${scope.name} as the engine, and every property holds in them.`,
    bounds: scopeBounds(scope),
    assumptions: [],
    details: [],
  };
  return computed(claim, variant, async () => (await checks()).countTwice(scope, variant));
}
