/**
 * A safety monitor for properties like `P => []Q`, which depend on the path to a state. It uses
 * formula progression: each property has its own search over pairs of a state and an obligation,
 * the formula that the rest of the behaviour must satisfy.
 */
import { VisitedSet } from "../../tables/visited.ts";
import type { TlaState } from "../evaluator/machine.ts";
import { run } from "../standard/index.ts";
import type { MonitoredGoal } from "./goals.ts";
import type { TlaModel } from "./model.ts";
import { Trail } from "./trail.ts";

type Compiled = MonitoredGoal["demand"];

/** A formula about the rest of a behaviour, or a conjunction or disjunction of obligations. */
interface Obligation {
  readonly id: number;
  readonly kind: "one" | "and" | "or";
  readonly demand: Compiled | null;
  readonly parts: readonly Obligation[];
}

/** Hash-consed obligations: equal ones are the same object, so that the search terminates. */
class Obligations {
  private readonly known = new Map<string | Compiled, Obligation>();
  readonly satisfied = this.intern("and", "and", null, []);
  readonly violated = this.intern("or", "or", null, []);

  private intern(
    key: string | Compiled,
    kind: Obligation["kind"],
    demand: Obligation["demand"],
    parts: readonly Obligation[],
  ): Obligation {
    const id = this.known.size;
    const obligation = this.known.get(key) ?? { id, kind, demand, parts };
    this.known.set(key, obligation);
    return obligation;
  }

  private joined(kind: "and" | "or", parts: readonly Obligation[]): Obligation {
    const [neutral, decisive] =
      kind === "and" ? [this.satisfied, this.violated] : [this.violated, this.satisfied];
    if (parts.includes(decisive)) return decisive;
    const flat = new Set(parts.flatMap((part) => (part.kind === kind ? part.parts : [part])));
    const [only] = flat;
    if (only === undefined) return neutral;
    if (flat.size === 1) return only;
    const sorted = [...flat].sort((a, b) => a.id - b.id);
    return this.intern(`${kind} ${sorted.map(({ id }) => id).join()}`, kind, null, sorted);
  }

  /** The obligation that `demand` leaves for behaviours that start in `state`. */
  unfold(demand: Compiled, state: TlaState): Obligation {
    switch (demand.kind) {
      case "state":
        return demand.condition.holds(state, null) ? this.satisfied : this.violated;
      case "steps":
        return this.intern(demand, "one", demand, []);
      case "always": {
        const rest = this.intern(demand, "one", demand, []);
        return this.joined("and", [this.unfold(demand.demand, state), rest]);
      }
      default:
        return this.joined(
          demand.kind,
          demand.parts.map((part) => this.unfold(part, state)),
        );
    }
  }

  /** Progresses `obligation` through one step. */
  after(obligation: Obligation, before: TlaState, state: TlaState): Obligation {
    const { kind, demand, parts } = obligation;
    if (kind !== "one") {
      return this.joined(
        kind,
        parts.map((part) => this.after(part, before, state)),
      );
    }
    if (demand?.kind !== "steps") return this.unfold(demand as Compiled, state);
    return demand.condition.holds(before, state) ? obligation : this.violated;
  }
}

interface Pair {
  readonly state: TlaState;
  readonly obligation: Obligation;
}

/** The search for a behaviour that violates one property. */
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
  private readonly obligations = new Obligations();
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

  /** Adds an initial state; true if it violates the property. */
  begin(state: TlaState): boolean {
    run.level = Number.NaN;
    this.trail.checked = { action: null, state };
    return this.add(state, this.obligations.unfold(this.demand, state));
  }

  /** Expands one pair; true if a step violates the property. */
  advance(): boolean {
    this.isAdvancing = true;
    run.level = Number.NaN;
    const isViolated = this.expandNext();
    this.isAdvancing = false;
    return isViolated;
  }

  private expandNext(): boolean {
    const { model, trail } = this;
    const { state, obligation } = this.pairs[this.position] as Pair;
    this.position += 1;
    trail.parent = this.expanded;
    this.expanded += 1;
    for (const action of model.actions) {
      trail.checked = null;
      const successors: TlaState[] = [];
      action.successors(state, (after) => {
        successors.push(after);
        return false;
      });
      for (const after of successors) {
        trail.checked = { action, state: after };
        if (!model.isInside(state, after)) continue;
        if (this.add(after, this.obligations.after(obligation, state, after))) return true;
      }
    }
    this.dropExpanded();
    return false;
  }

  private add(state: TlaState, obligation: Obligation): boolean {
    if (obligation === this.obligations.violated) return true;
    if (obligation === this.obligations.satisfied) return false;
    const fingerprint = this.model.plainFingerprint(state);
    if (!this.visited.reserve(1)) throw new RangeError("too many states for one visited set");
    const low = fingerprint.low ^ Math.imul(obligation.id, 0x9e3779b1);
    const high = fingerprint.high ^ Math.imul(obligation.id, 0x85ebca6b);
    if (!this.visited.add(low, high)) return false;
    this.trail.add(fingerprint);
    this.pairs.push({ state, obligation });
    return false;
  }

  private dropExpanded(): void {
    if (this.position < 4096 || this.position * 2 < this.pairs.length) return;
    this.pairs = this.pairs.slice(this.position);
    this.position = 0;
  }
}
