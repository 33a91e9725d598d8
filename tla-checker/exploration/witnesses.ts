/**
 * Witnesses guard against vacuity: each predicate that a configuration lists after `_POSSIBLE` must
 * be true of some state or step within the constraints.
 */
import type { TlaState } from "../evaluator/machine.ts";

/** A state predicate or an action that a check must reach. */
export interface Witness {
  readonly name: string;
  /** `before` is null for an initial state. */
  readonly holds: (before: TlaState | null, after: TlaState) => boolean;
}

/** Whether a check reached a witness. */
export interface WitnessResult {
  readonly name: string;
  readonly reached: boolean;
}

/** Records which witnesses were reached. A witness that was reached is not evaluated again. */
export class WitnessTracker {
  private readonly all: readonly Witness[];
  private readonly unreached: Set<Witness>;

  constructor(all: readonly Witness[] = []) {
    this.all = all;
    this.unreached = new Set(all);
  }

  observe(before: TlaState | null, after: TlaState): void {
    if (this.unreached.size === 0) return;
    for (const witness of this.unreached) {
      if (witness.holds(before, after)) this.unreached.delete(witness);
    }
  }

  results(): readonly WitnessResult[] {
    return this.all.map((it) => ({ name: it.name, reached: !this.unreached.has(it) }));
  }
}
