/** Seeded random runs on the memoised moves. A run depends on its seed, and on no earlier run. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { budgetOf, countOf } from "../protocol/reference-model.ts";
import { minimised } from "../search/delta-debugging.ts";
import { Interned } from "../search/interned.ts";
import type { AnyProtocol } from "./auxiliary-state.ts";
import { ARRIVES, AUXILIARY, LOSS, NONE, TRIGGERED, WIDTH } from "./layout.ts";
import { Loop, type Step } from "./loop.ts";
import { actionsOf, type Planned, planOf } from "./plan.ts";
import { firstRecord, type Task, violationIn } from "./task.ts";

/** The speeds of one run lie between 1 and e^-spread, so that some messages are very late. */
const SPREADS = [3, 6, 12];
/** Slows faults and limited inputs down. They would otherwise all happen at the start. */
const RARITIES = [1, 0.1, 0.1, 0.01];

/** An action, whatever the state in which it happens. */
interface Label {
  readonly id: number;
  readonly isRare: boolean;
}

interface Failure {
  readonly property: string;
  readonly path: readonly Step[];
}

/** The runs of one protocol. */
export class RandomRuns {
  readonly task: Task;
  /** Steps taken, without those of shrinking. */
  steps = 0;
  private readonly bounds: ProtocolBounds;
  private readonly loop: Loop;
  private readonly first: Int32Array;
  private readonly actions = new Interned<unknown>();
  private readonly labels = new Map<number, Label>();

  constructor(protocol: AnyProtocol, bounds: ProtocolBounds) {
    this.bounds = bounds;
    this.task = planOf(protocol, bounds, { symmetry: false, isSafetyOnly: true });
    this.loop = new Loop(this.task);
    this.first = firstRecord(this.task);
  }

  /** One run of at most `length` steps. Returns its shrunk counterexample, or null. */
  run(
    seed: number,
    length: number,
  ): { readonly property: string; readonly path: readonly Planned[] } | null {
    const failure = this.walk(randomNumbers(seed), length);
    if (failure === null) return null;
    const edges = this.shrunk(failure).map((step) => ({ ...step, packets: [] }));
    return { property: failure.property, path: actionsOf(this.task, edges) };
  }

  private walk(random: () => number, length: number): Failure | null {
    const choose = this.scheduler(random);
    const path: Step[] = [];
    for (let record = this.first; ; this.steps++) {
      const property = violationIn(this.task, record);
      if (property !== null) return { property, path };
      if (path.length === length) return null;
      const offered = this.loop.stepsOf(record);
      for (const step of offered) {
        const property = this.violatedBy(step);
        if (property !== null) return { property, path: [...path, step] };
      }
      const step = choose(offered.filter(({ next }) => !isSameState(record, next)));
      if (step === undefined) return null;
      path.push(step);
      record = step.next;
    }
  }

  /** An action keeps its random speed until it happens. */
  private scheduler(random: () => number): (steps: readonly Step[]) => Step | undefined {
    const spread = SPREADS[Math.floor(random() * SPREADS.length)] as number;
    const rarity = RARITIES[Math.floor(random() * RARITIES.length)] as number;
    const speeds = new Map<number, number>();
    return (steps) => {
      let chosen: Step | undefined;
      let total = 0;
      for (const step of steps) {
        const { id, isRare } = this.labelOf(step);
        const speed = speeds.get(id) ?? Math.exp(-spread * random()) * (isRare ? rarity : 1);
        speeds.set(id, speed);
        total += speed;
        if (random() * total < speed) chosen = step;
      }
      if (chosen !== undefined) speeds.delete(this.labelOf(chosen).id);
      return chosen;
    };
  }

  private labelOf({ slot, removed }: Step): Label {
    const key = slot === LOSS ? -1 - removed : 2 * slot + Number(removed === NONE);
    const known = this.labels.get(key);
    if (known !== undefined) return known;
    const { task, bounds } = this;
    const action = task.transitions.actions[slot] ?? null;
    const isFault = slot === LOSS || (removed === NONE && !task.rules.isDuplicating);
    const isRare =
      action?.kind === "input"
        ? countOf(bounds.inputs, budgetOf(bounds, action.input)) !== undefined
        : isFault || action !== null;
    const arrives = slot === LOSS ? NONE : this.cell(slot, ARRIVES);
    const label = { id: this.actions.intern(action ?? [arrives, removed]), isRare };
    this.labels.set(key, label);
    return label;
  }

  private cell(slot: number, column: number): number {
    return this.task.moves.cells[slot * WIDTH + column] as number;
  }

  private violatedBy({ slot }: Step): string | null {
    return slot === LOSS ? null : this.task.transitions.evaluator.note(this.cell(slot, TRIGGERED));
  }

  /** Without an earlier step, later messages have other numbers. So a second pass is lenient. */
  private shrunk({ property, path }: Failure): readonly Step[] {
    const strict = minimised(path, (plan) => this.rerun(plan, property, false));
    return minimised(strict, (plan) => this.rerun(plan, property, true));
  }

  /** The steps of `plan` that can happen, if they violate `property`. */
  private rerun(
    plan: readonly Step[],
    property: string,
    isLenient: boolean,
  ): readonly Step[] | null {
    const taken: Step[] = [];
    for (const wanted of plan) {
      const offered = this.loop.stepsOf(taken.at(-1)?.next ?? this.first);
      const step =
        offered.find((it) => this.labelOf(it).id === this.labelOf(wanted).id) ??
        offered.findLast((it) => isLenient && this.isOnSameLink(it, wanted));
      if (step === undefined) continue;
      taken.push(step);
      const violated = this.violatedBy(step) ?? violationIn(this.task, step.next);
      if (violated !== null) return violated === property ? taken : null;
    }
    return null;
  }

  private isOnSameLink(one: Step, other: Step): boolean {
    const { links } = this.task.transitions.network;
    const [a, b] = [one, other].map(({ slot }) =>
      slot === LOSS ? NONE : this.cell(slot, ARRIVES),
    );
    return a !== NONE && b !== NONE && links.data[a as number] === links.data[b as number];
  }
}

function isSameState(one: Int32Array, other: Int32Array): boolean {
  return one.length === other.length && one.every((it, i) => i < AUXILIARY || it === other[i]);
}
