/**
 * The checks that test a mutated kernel: small scopes, malformed input and random schedules, but
 * no unit tests.
 *
 * Most of what they ask of a kernel is asked many times. So they remember what the right kernel
 * answered. A mutant that answers everything alike cannot be told from it, and need not run. If it
 * differs, most often one of the different steps already breaks a property. Only a mutant that gets
 * away with all of them has to run.
 */

import { fuzzKernel } from "quorate/testing";
import type { Durable } from "../../kernel/index.ts";
import { smallBounds } from "../../model-checker/raft/catalog/bugs/small-bounds.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { KERNEL_INVARIANTS } from "../../model-checker/raft/model/evaluate.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import { checkImpossible } from "./impossible.ts";
import { checkLongLogs } from "./long-logs.ts";
import { checkMalformed, oneOfEachShape } from "./malformed.ts";
import { Calls, NonTermination, Situations, specificationOf } from "./situations.ts";

/** States that a scope visits at most: most mutants fail early. */
const MAX_STATES = 6000;
/** The state limit of a quick run. */
const FEW_STATES = 1500;
/** Schedules in one trial, and their seed. */
const SCHEDULES = { runs: 100, seed: 1, servers: [3, 5], shrink: false };
/** Scopes that are searched for one mutant at most. */
const MAX_SEARCHES = 4;
const NOBODY = { voters: [], outgoingVoters: [], learners: [] };
/** Scopes for a quick look. */
const FEW = 12;

/** Whether a mutant was killed, and by which check. */
export interface Verdict {
  /** The trial that finds a fault, and the fault; null if none does. */
  readonly killedBy: { readonly trial: string; readonly fault: string } | null;
  /** Trials in which the mutant does anything else than the right kernel. */
  readonly differs: number;
}

/** The verdict on a mutant that does not end. */
export const endless: Verdict = {
  killedBy: { trial: "all trials", fault: "It does not end" },
  differs: 1,
};

/** One small scope, and what the right kernel does in it. */
interface Scope {
  readonly name: string;
  readonly bounds: Bounds;
  readonly situations: Situations;
  /** The behaviour that the right kernel does not reach in so few states. */
  missed: readonly string[] | null;
  /** Mutants that only a search of this scope noticed. Such a scope is searched early. */
  kills: number;
}

/** `make` is called when its result is needed for the first time. */
function once<T>(make: () => T): () => T {
  let made: { readonly it: T } | null = null;
  return () => {
    made ??= { it: make() };
    return made.it;
  };
}

/** Tests mutants, one after another. It learns what the right kernel does as it needs it. */
export class MutantTester {
  readonly #isThorough: boolean;
  readonly #right: Kernel;
  readonly #calls: Calls;
  readonly #scopes: readonly (() => Promise<Scope>)[];
  readonly #receipts = once(async () => {
    const scopes = await Promise.all(this.#scopes.map((scope) => scope()));
    return oneOfEachShape(scopes.flatMap(({ situations }) => situations.receipts()));
  });
  /** The kernel calls that the random schedules make. */
  readonly #scheduled = once(() => {
    const calls = new Calls(this.#right);
    fuzzKernel(calls.recorder([]), SCHEDULES);
    return calls;
  });

  /** `right`: the right kernel. Not `isThorough`: a few scopes, and no schedules. */
  constructor(right: Kernel, isThorough: boolean) {
    this.#isThorough = isThorough;
    this.#right = right;
    this.#calls = new Calls(right);
    const maxStates = isThorough ? MAX_STATES : FEW_STATES;
    this.#scopes = Object.entries(smallBounds)
      .slice(0, isThorough ? undefined : FEW)
      .map(([name, bounds]) =>
        once(async () => {
          const situations = await Situations.of(bounds, maxStates, this.#calls);
          return { name, bounds, situations, missed: null, kills: 0 };
        }),
      );
  }

  async test(kernel: Kernel): Promise<Verdict> {
    try {
      return await this.#test(kernel);
    } catch (error) {
      if (error instanceof NonTermination) return endless;
      // A mutant may leave a log that no check can read. If the right kernel fails too, the fault
      // is in the trials, and this throws.
      await this.#test(this.#right);
      return { killedBy: { trial: "all trials", fault: `A check throws: ${error}` }, differs: 1 };
    }
  }

  async #test(kernel: Kernel): Promise<Verdict> {
    const answers = this.#calls.answersOf(kernel);
    const affected: Scope[] = [];
    const killed = (trial: string, fault: string): Verdict => {
      return { killedBy: { trial, fault }, differs: affected.length };
    };
    for (const it of this.#scopes) {
      const scope = await it();
      for (const step of scope.situations.different(answers)) {
        if (affected.at(-1) !== scope) affected.push(scope);
        const fault = await scope.situations.violationIn(kernel, step);
        if (fault === null) continue;
        // A step that no run takes may ask too much of any kernel.
        const isFair = (await scope.situations.violationIn(this.#right, step)) === null;
        if (isFair) return killed(scope.name, fault);
      }
    }
    if (!isNew(kernel.initialDurable(NOBODY))) return killed("a new server", "Init");
    const longLogError = errorOrThrown(() => checkLongLogs(kernel));
    if (longLogError !== null) return killed("long logs", longLogError);
    const receipts = await this.#receipts();
    const refused = errorOrThrown(
      () => checkMalformed(kernel, receipts) ?? checkImpossible(kernel, receipts),
    );
    if (refused !== null) return killed("wrong input", refused);
    for (const scope of affected.toSorted((a, b) => b.kills - a.kills).slice(0, MAX_SEARCHES)) {
      const fault = await this.#search(scope, kernel);
      if (fault === null) continue;
      scope.kills += 1;
      return killed(`${scope.name}, searched`, fault);
    }
    return this.#isThorough ? this.#testRandomly(kernel, affected.length) : unnoticed(affected);
  }

  #testRandomly(kernel: Kernel, differs: number): Verdict {
    const isEquivalent = this.#scheduled().answersOf(kernel).areEqual();
    const violation = isEquivalent ? null : fuzzKernel(kernel, SCHEDULES).violation;
    const killedBy = violation && { trial: "schedules", fault: violation.property };
    return { killedBy, differs: differs + Number(!isEquivalent) };
  }

  /** A violation within the scope, or what the right kernel reaches and this one does not. */
  async #search(scope: Scope, kernel: Kernel): Promise<string | null> {
    const { bounds } = scope;
    const options = {
      bounds,
      maxStates: MAX_STATES,
      conform: await specificationOf(bounds),
      progress: bounds.network === "unordered",
    };
    scope.missed ??= (await check({ ...options, kernel: this.#right })).unreached;
    const result = await check({ ...options, kernel });
    if (result.trace !== null) return result.trace.property;
    const lost = result.unreached.find((it) => !scope.missed?.includes(it));
    return lost === undefined ? null : `"${lost}" is not reached`;
  }
}

/** Whether this is what a server has before anything happened (thesis Figure 3.1). */
function isNew({ currentTerm, votedFor, snapshot, entries }: Durable): boolean {
  const { lastIndex, lastTerm } = snapshot;
  return [currentTerm, lastIndex, lastTerm, entries.length].every((it) => it === 0) && !votedFor;
}

/** The fault that `trial` finds. That the kernel throws is one too. */
function errorOrThrown(trial: () => string | null): string | null {
  try {
    return trial();
  } catch {
    return KERNEL_INVARIANTS;
  }
}

function unnoticed(affected: readonly Scope[]): Verdict {
  return { killedBy: null, differs: affected.length };
}
