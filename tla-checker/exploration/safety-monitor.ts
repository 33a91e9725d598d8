/**
 * Properties like `P => []Q`: what a state must satisfy depends on the way to it. Each is searched
 * for by itself, over pairs of a state and what the behaviour so far still owes.
 */
import { VisitedSet } from "../../tables/visited.ts";
import type { TlaState } from "../evaluator/machine.ts";
import { run } from "../standard/index.ts";
import type { MonitoredGoal } from "./goals.ts";
import type { TlaModel } from "./model.ts";
import { Trail } from "./trail.ts";

type Compiled = MonitoredGoal["demand"];

/** What must still be kept: one demand on all that follows, or all or any of several debts. */
interface Obligation {
  readonly id: number;
  readonly kind: "one" | "and" | "or";
  readonly demand: Compiled | null;
  readonly parts: readonly Obligation[];
}

/** All debts that occurred. Equal ones are the same object, so that a search ends. */
class Debts {
  private readonly known = new Map<string | Compiled, Obligation>();
  readonly none = this.keep("and", "and", null, []);
  readonly broken = this.keep("or", "or", null, []);

  private keep(
    key: string | Compiled,
    kind: Obligation["kind"],
    demand: Obligation["demand"],
    parts: readonly Obligation[],
  ): Obligation {
    const id = this.known.size;
    const debt = this.known.get(key) ?? { id, kind, demand, parts };
    this.known.set(key, debt);
    return debt;
  }

  private joined(kind: "and" | "or", parts: readonly Obligation[]): Obligation {
    const [neutral, decisive] =
      kind === "and" ? [this.none, this.broken] : [this.broken, this.none];
    if (parts.includes(decisive)) return decisive;
    const flat = new Set(parts.flatMap((part) => (part.kind === kind ? part.parts : [part])));
    const [only] = flat;
    if (only === undefined) return neutral;
    if (flat.size === 1) return only;
    const sorted = [...flat].sort((a, b) => a.id - b.id);
    return this.keep(`${kind} ${sorted.map(({ id }) => id).join()}`, kind, null, sorted);
  }

  /** What `demand` asks of the behaviours that go on from `state`. */
  madeBy(demand: Compiled, state: TlaState): Obligation {
    switch (demand.kind) {
      case "state":
        return demand.condition.holds(state, null) ? this.none : this.broken;
      case "steps":
        return this.keep(demand, "one", demand, []);
      case "always": {
        const rest = this.keep(demand, "one", demand, []);
        return this.joined("and", [this.madeBy(demand.demand, state), rest]);
      }
      default:
        return this.joined(
          demand.kind,
          demand.parts.map((part) => this.madeBy(part, state)),
        );
    }
  }

  /** What is left of `debt` after a step. */
  after(debt: Obligation, before: TlaState, state: TlaState): Obligation {
    const { kind, demand, parts } = debt;
    if (kind !== "one") {
      return this.joined(
        kind,
        parts.map((part) => this.after(part, before, state)),
      );
    }
    if (demand?.kind !== "steps") return this.madeBy(demand as Compiled, state);
    return demand.condition.holds(before, state) ? debt : this.broken;
  }
}

interface Pair {
  readonly state: TlaState;
  readonly debt: Obligation;
}

/** The search for a behaviour that breaks one property. */
export class SafetyMonitor {
  readonly name: string;
  readonly trail: Trail;
  /** Whether it is taking steps: an error that is thrown now happened on its trail. */
  isAdvancing = false;
  /** In the order in which they were found; those before `position` are dropped. */
  private pairs: Pair[] = [];
  private position = 0;
  private expanded = 0;
  private readonly model: TlaModel;
  private readonly demand: Compiled;
  private readonly debts = new Debts();
  private readonly visited = new VisitedSet();

  constructor(model: TlaModel, { name, demand }: MonitoredGoal) {
    this.name = name;
    this.model = model;
    this.demand = demand;
    this.trail = new Trail(model, model.plainFingerprint);
  }

  get isDone(): boolean {
    return this.position === this.pairs.length;
  }

  /** Begins in `state`; true if the property is broken there. */
  begin(state: TlaState): boolean {
    run.level = Number.NaN;
    this.trail.checked = { action: null, state };
    return this.add(state, this.debts.madeBy(this.demand, state));
  }

  /** Takes the steps of one pair; true if the property is broken by one. */
  advance(): boolean {
    this.isAdvancing = true;
    run.level = Number.NaN;
    const isBroken = this.expandNext();
    this.isAdvancing = false;
    return isBroken;
  }

  private expandNext(): boolean {
    const { model, trail } = this;
    const { state, debt } = this.pairs[this.position] as Pair;
    this.position += 1;
    trail.parent = this.expanded;
    this.expanded += 1;
    for (const action of model.actions) {
      trail.checked = null;
      const made: TlaState[] = [];
      action.successors(state, (after) => {
        made.push(after);
        return false;
      });
      for (const after of made) {
        trail.checked = { action, state: after };
        if (!model.isInside(state, after)) continue;
        if (this.add(after, this.debts.after(debt, state, after))) return true;
      }
    }
    this.forget();
    return false;
  }

  private add(state: TlaState, debt: Obligation): boolean {
    if (debt === this.debts.broken) return true;
    if (debt === this.debts.none) return false;
    const fingerprint = this.model.plainFingerprint(state);
    if (!this.visited.reserve(1)) throw new RangeError("too many states for one visited set");
    const low = fingerprint.low ^ Math.imul(debt.id, 0x9e3779b1);
    const high = fingerprint.high ^ Math.imul(debt.id, 0x85ebca6b);
    if (!this.visited.add(low, high)) return false;
    this.trail.add(fingerprint);
    this.pairs.push({ state, debt });
    return false;
  }

  private forget(): void {
    if (this.position < 4096 || this.position * 2 < this.pairs.length) return;
    this.pairs = this.pairs.slice(this.position);
    this.position = 0;
  }
}
