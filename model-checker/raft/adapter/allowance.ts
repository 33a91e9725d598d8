/** What the bounds still allow in a random run. */
import type { Action, Input } from "./actions.ts";
import {
  type AdapterBounds,
  budgetsOf,
  namesOf,
  requestsOf,
  type Setup,
  timersAndFaults,
} from "./bounds.ts";

export class Allowance {
  private readonly requests: ReadonlyMap<string, readonly Input[]>;
  /** The inputs other than requests, by server. */
  private readonly others: ReadonlyMap<string, readonly Input[]>;
  private readonly budgets: Readonly<Record<string, number>>;
  private readonly spent = new Map<string, number>();

  constructor(bounds: AdapterBounds, setup: Setup) {
    this.others = new Map(namesOf(setup).map((name) => [name, timersAndFaults(setup, name)]));
    this.requests = requestsOf(bounds);
    const lose = bounds.loss ? Number.POSITIVE_INFINITY : 0;
    this.budgets = { ...budgetsOf(bounds), lose, duplicate: bounds.duplications };
  }

  /** `kind`: of an input other than a request, or of an action on a message. */
  has(kind: string): boolean {
    return (this.spent.get(kind) ?? 0) < (this.budgets[kind] ?? Number.POSITIVE_INFINITY);
  }

  /** The inputs that are left for a server: of the requests, those whose turn it is. */
  inputsOf(name: string): readonly Input[] {
    const inputs = (this.others.get(name) ?? []).filter(({ kind }) => this.has(kind));
    for (const [kind, all] of this.requests) {
      const due = all[this.spent.get(kind) ?? 0];
      if (due !== undefined) inputs.push(due);
    }
    return inputs;
  }

  spend(action: Action): void {
    const kind = action.kind === "input" ? action.input.kind : action.kind;
    this.spent.set(kind, (this.spent.get(kind) ?? 0) + 1);
  }
}
