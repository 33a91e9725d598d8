/**
 * Memoised evaluation of properties: each is evaluated once for each distinct argument. An `always`
 * is triggered where it is false, a `sometimes` where it is true. Sets of triggered properties are
 * interned.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { PairTable } from "../../lib/tables/pair-table.ts";
import { Tuples } from "../../lib/tables/tuples.ts";
import type { Property, TakenStep } from "../protocol/protocol.ts";
import { Interned } from "../search/interned.ts";
import type { AnyProtocol, AuxiliaryStates } from "./auxiliary-state.ts";
import { EMPTY_SET, UNKNOWN } from "./layout.ts";

type AnyProperty = Property<unknown, unknown, unknown, unknown, unknown, unknown>;
type Over = AnyProperty["over"];
type PropertyOver<K extends Over> = Extract<AnyProperty, { over: K }>;
interface IndexedProperty<T = AnyProperty> {
  readonly index: number;
  readonly name: string;
  readonly isAlways: boolean;
  readonly property: T;
}
type IndexedOver<K extends Over> = IndexedProperty<PropertyOver<K>>;

/** Combinations of all views can be as many as the states, so only the latest are remembered. */
const MOST_COMBINATIONS = 2 ** 17;

/** Evaluates the properties, and records which were triggered. */
export class PropertyEvaluator {
  /** The first `always` that a set violates, or null; by set. */
  readonly violations: (string | null)[] = [];
  /**
   * Whether the arguments may be unreachable. A property that throws on those counts as false, and
   * is violated only if a run does reach them.
   */
  isSpeculative = false;
  /** By process: the id of its view, and the set that it triggers by itself. */
  readonly viewOf = new Int32List();
  readonly setOf = new Int32List();
  /** By process: the id of both together. */
  readonly projections = new Int32List();

  private readonly protocol: AnyProtocol;
  private readonly processAt: (id: number) => unknown;
  private readonly names: readonly string[];
  private readonly auxiliary: AuxiliaryStates;
  private readonly properties: readonly IndexedProperty[];
  private readonly sets = new Tuples();
  private readonly projectionIds = new Tuples();
  private readonly members: (readonly number[])[] = [];
  private readonly isSeen: boolean[] = [];
  private noted: Set<number> | null = null;
  private readonly views = new Interned<unknown>();
  private readonly thrown = new Map<string, number>();

  private readonly overStep: readonly IndexedOver<"step">[];
  private readonly overProcess: readonly IndexedOver<"process">[];
  private readonly overPair: readonly IndexedOver<"pair">[];
  private readonly overHistory: readonly IndexedOver<"history">[];
  private readonly overBoth: readonly IndexedOver<"process-history">[];
  private readonly overQuorum: readonly IndexedOver<"quorum">[];
  private readonly overAll: readonly IndexedOver<"all">[];
  private readonly overProcesses: readonly IndexedOver<"processes">[];
  private readonly ofPair = new PairTable();
  private readonly ofHistory = new Map<number, number>();
  private readonly ofBoth = new PairTable();
  /** By quorum property: whether a process counts, and whether a set of processes is enough. */
  private readonly counts: readonly PairTable[];
  private readonly enough: readonly PairTable[];
  /** The tuples of processes that were evaluated, and the set that each triggers. */
  private readonly lists = new Tuples();
  private readonly ofList = new Int32List();
  private combinations = new Tuples();
  private ofCombination: number[] = [];

  constructor(
    protocol: AnyProtocol,
    names: readonly string[],
    auxiliary: AuxiliaryStates,
    processAt: (id: number) => unknown,
  ) {
    this.protocol = protocol;
    this.processAt = processAt;
    this.names = names;
    this.auxiliary = auxiliary;
    const { always, sometimes = {} } = protocol;
    this.properties = [
      ...Object.entries(always).map(([name, property]) => ({ name, property, isAlways: true })),
      ...Object.entries(sometimes).map(([name, property]) => ({ name, property, isAlways: false })),
    ].map((indexed, index) => ({ ...indexed, index }));
    this.overStep = this.propertiesOver("step");
    this.overProcess = this.propertiesOver("process");
    this.overPair = this.propertiesOver("pair");
    this.overHistory = this.propertiesOver("history");
    this.overBoth = this.propertiesOver("process-history");
    this.overQuorum = this.propertiesOver("quorum");
    this.overAll = this.propertiesOver("all");
    this.overProcesses = this.propertiesOver("processes");
    this.counts = this.overQuorum.map(() => new PairTable());
    this.enough = this.overQuorum.map(() => new PairTable());
    this.setFor([]);
  }

  private propertiesOver<K extends Over>(over: K): readonly IndexedOver<K>[] {
    const isOver = (it: IndexedProperty): boolean => it.property.over === over;
    return this.properties.filter(
      isOver,
    ) as readonly IndexedProperty<unknown>[] as IndexedOver<K>[];
  }

  private setFor(members: readonly number[]): number {
    const set = this.sets.intern(members);
    if (set === this.members.length) {
      this.members.push(members);
      const violation = this.properties.find(
        ({ index, isAlways }) => isAlways && members.includes(index),
      );
      this.violations.push(violation?.name ?? null);
      this.isSeen.push(false);
    }
    return set;
  }

  /** The set of the properties that `answer` triggers. */
  private evaluate<T>(
    properties: readonly IndexedProperty<T>[],
    answer: (property: T) => boolean,
  ): number {
    const triggered: number[] = [];
    for (const { property, isAlways, index } of properties) {
      let isTrue = false;
      try {
        isTrue = answer(property);
      } catch (error) {
        if (!this.isSpeculative) throw error;
      }
      if (isTrue !== isAlways) triggered.push(index);
    }
    return triggered.length === 0 ? EMPTY_SET : this.setFor(triggered);
  }

  /** A process was interned; ids come in order. */
  addProcess(name: string, process: unknown): void {
    const { view } = this.protocol;
    const seen = this.views.intern(view === undefined ? process : view(name, process));
    const set = this.evaluate(this.overProcess, (property) => property.holds(process, name));
    this.viewOf.push(seen);
    this.setOf.push(set);
    this.projections.push(
      this.seesProcesses ? this.projections.length : this.projectionIds.intern([seen, set]),
    );
  }

  /** Every property with its kind, in the order of their numbers. */
  get titles(): readonly string[] {
    return this.properties.map((it) => `${it.isAlways} ${it.property.over} ${it.name}`);
  }

  /** Whether the property of this number is over steps. */
  isOverStep(index: number): boolean {
    return this.properties[index]?.property.over === "step";
  }

  /** Whether no property sees more than two processes, or one process and the history. */
  get isPairwise(): boolean {
    return [this.overQuorum, this.overAll, this.overProcesses].every((it) => it.length === 0);
  }

  /** Whether some property is over steps. */
  get seesSteps(): boolean {
    return this.overStep.length > 0;
  }

  /** Whether some property sees processes whole. */
  get seesProcesses(): boolean {
    return this.overProcesses.length > 0;
  }

  /** The set that a step triggers. */
  ofStep(step: TakenStep<unknown, unknown, unknown, unknown>): number {
    // The hottest path of every search: `evaluate` would cost two more calls for each property.
    const triggered: number[] = [];
    for (const { property, isAlways, index } of this.overStep) {
      let isTrue = false;
      try {
        isTrue = property.holds(step);
      } catch (error) {
        if (!this.isSpeculative) throw error;
      }
      if (isTrue !== isAlways) triggered.push(index);
    }
    return this.setFor(triggered);
  }

  /** The set for a step that throws: a violation that is none of the declared properties. */
  ofThrown(name: string): number {
    const known = this.thrown.get(name);
    if (known !== undefined) return known;
    const set = this.setFor([this.properties.length + this.thrown.size]);
    this.violations[set] = name;
    this.thrown.set(name, set);
    return set;
  }

  /** The undecided part of `set`: each `always`, and each `sometimes` not yet witnessed. */
  undecidedIn(set: number): number {
    const seen = this.seen();
    const isOpen = (index: number): boolean => !seen.has(index) || this.isAlways(index);
    const open = (this.members[set] as readonly number[]).filter(isOpen);
    return this.setFor(open);
  }

  private isAlways(index: number): boolean {
    return this.properties[index]?.isAlways ?? true;
  }

  /** The properties that were triggered so far. */
  seen(): ReadonlySet<number> {
    return new Set(this.members.filter((_, set) => this.isSeen[set]).flat());
  }

  /** Records that `set` was triggered. Returns the violated property, or null. */
  note(set: number): string | null {
    this.isSeen[set] = true;
    this.noted?.add(set);
    return this.violations[set] as string | null;
  }

  /** The sets that are triggered while `evaluate` runs. */
  notedDuring(evaluate: () => void): readonly number[] {
    const noted = new Set<number>();
    this.noted = noted;
    evaluate();
    this.noted = null;
    return [...noted];
  }

  /** The names of the properties in `set`. */
  namesIn(set: number): readonly string[] {
    return (this.members[set] ?? []).flatMap((index) => this.properties[index]?.name ?? []);
  }

  /** Records the properties that were triggered before a checkpoint. */
  remember(seen: Iterable<number>): void {
    this.isSeen[this.setFor([...seen])] = true;
  }

  /** The names of `sometimes` that were never witnessed. */
  unreached(): readonly string[] {
    const seen = this.seen();
    return this.properties.filter((it) => !it.isAlways && !seen.has(it.index)).map((it) => it.name);
  }

  /**
   * The property that a state violates, or null. If only the process at the position `changed`
   * differs from a state that was evaluated, the pairs of the other processes are skipped.
   */
  onState(processes: ArrayLike<number>, auxiliary: number, changed?: number): string | null {
    const history = this.auxiliary.historyOf.data[auxiliary] as number;
    const ids: readonly number[] = Array.isArray(processes) ? processes : Array.from(processes);
    let violation: string | null = null;
    for (const id of ids) violation ??= this.noteAny(this.setOf.data[id] as number);
    if (this.overHistory.length > 0) violation ??= this.noteAny(this.onHistory(history));
    if (this.overPair.length > 0)
      violation ??= changed === undefined ? this.pairs(ids) : this.pairsWith(ids, changed);
    for (const id of this.overBoth.length > 0 ? ids : [])
      violation ??= this.noteAny(this.onProcessAndHistory(id, history));
    for (const indexed of this.overQuorum) violation ??= this.quorum(indexed, ids, history);
    if (this.overAll.length > 0) violation ??= this.noteAny(this.onAllViews(ids, history));
    if (this.overProcesses.length > 0) violation ??= this.noteAny(this.list(ids));
    return violation;
  }

  private noteAny(set: number): string | null {
    return set === EMPTY_SET ? null : this.note(set);
  }

  /** Many processes have equal views, so each pair of views is evaluated once. */
  private pairs(processes: readonly number[]): string | null {
    let violation: string | null = null;
    const views: number[] = [];
    for (const process of processes) {
      const view = this.viewOf.data[process] as number;
      if (views.includes(view)) violation ??= this.noteAny(this.pair(view, view));
      else views.push(view);
    }
    for (const a of views) {
      for (const b of views) if (a !== b) violation ??= this.noteAny(this.pair(a, b));
    }
    return violation;
  }

  private pairsWith(processes: readonly number[], changed: number): string | null {
    const a = this.viewOf.data[processes[changed] as number] as number;
    let violation: string | null = null;
    for (let at = 0; at < processes.length; at++) {
      if (at === changed) continue;
      const b = this.viewOf.data[processes[at] as number] as number;
      violation ??= this.noteAny(this.pair(a, b)) ?? this.noteAny(this.pair(b, a));
    }
    return violation;
  }

  private viewAt(process: number): unknown {
    return this.views.values[this.viewOf.data[process] as number];
  }

  private pair(a: number, b: number): number {
    const known = this.ofPair.get(a, b, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const set = this.evaluate(this.overPair, (it) =>
      it.holds(this.views.values[a], this.views.values[b]),
    );
    this.ofPair.add(a, b, set);
    return set;
  }

  private historyAt(history: number): unknown {
    return this.auxiliary.histories.values[history];
  }

  private onProcessAndHistory(process: number, history: number): number {
    const view = this.viewOf.data[process] as number;
    const known = this.ofBoth.get(view, history, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const set = this.evaluate(this.overBoth, (property) =>
      property.holds(this.viewAt(process), this.historyAt(history)),
    );
    this.ofBoth.add(view, history, set);
    return set;
  }

  private onHistory(history: number): number {
    const known = this.ofHistory.get(history);
    if (known !== undefined) return known;
    const set = this.evaluate(this.overHistory, (it) => it.holds(this.historyAt(history)));
    this.ofHistory.set(history, set);
    return set;
  }

  private quorum(
    indexed: IndexedOver<"quorum">,
    processes: readonly number[],
    history: number,
  ): string | null {
    const place = this.overQuorum.indexOf(indexed);
    const counts = this.counts[place] as PairTable;
    let holders = 0;
    for (let i = 0; i < processes.length; i++) {
      const view = this.viewOf.data[processes[i] as number] as number;
      let answer = counts.get(view, history, UNKNOWN);
      if (answer === UNKNOWN) {
        const value = this.viewAt(processes[i] as number);
        answer = indexed.property.holds(value, this.historyAt(history)) ? 1 : 0;
        counts.add(view, history, answer);
      }
      holders |= answer << i;
    }
    const enough = this.enough[place] as PairTable;
    let set = enough.get(history, holders, UNKNOWN);
    if (set === UNKNOWN) {
      const names = this.names.filter((_, i) => (holders >> i) & 1);
      set = this.evaluate([indexed], (it) => it.enough(names, this.historyAt(history)));
      enough.add(history, holders, set);
    }
    return this.noteAny(set);
  }

  private list(processes: readonly number[]): number {
    const list = this.lists.intern(processes);
    if (list < this.ofList.length) return this.ofList.data[list] as number;
    const whole = Object.fromEntries(
      this.names.map((name, i) => [name, this.processAt(processes[i] as number)]),
    );
    this.ofList.push(this.evaluate(this.overProcesses, (it) => it.holds(whole)));
    return this.ofList.data[list] as number;
  }

  private onAllViews(processes: readonly number[], history: number): number {
    if (this.combinations.size === MOST_COMBINATIONS) {
      this.combinations = new Tuples();
      this.ofCombination = [];
    }
    const views = processes.map((process) => this.viewOf.data[process] as number);
    const combination = this.combinations.intern([...views, history]);
    this.ofCombination[combination] ??= this.evaluateAllViews(processes, history);
    return this.ofCombination[combination];
  }

  private evaluateAllViews(processes: readonly number[], history: number): number {
    const views = Object.fromEntries(
      this.names.map((name, i) => [name, this.viewAt(processes[i] as number)]),
    );
    return this.evaluate(this.overAll, (it) => it.holds(views, this.historyAt(history)));
  }
}
