/**
 * The properties of a protocol, each asked once for each different thing that it sees. What
 * matters is an `always` that is false and a `sometimes` that is true. Which of them came up at
 * one look is a set with an id.
 */
import { Int32List } from "../../tables/growable.ts";
import { PairTable } from "../../tables/pair-table.ts";
import { Tuples } from "../../tables/tuples.ts";
import type { Property, TakenStep } from "../protocol/protocol.ts";
import { Interned } from "../search/interned.ts";
import type { AnyProtocol, AuxiliaryStates } from "./auxiliary-state.ts";
import { NOTHING, UNKNOWN } from "./layout.ts";

type AnyProperty = Property<unknown, unknown, unknown, unknown, unknown, unknown>;
type Over = AnyProperty["over"];
type PropertyOver<K extends Over> = Extract<AnyProperty, { over: K }>;
interface Question<T = AnyProperty> {
  readonly index: number;
  readonly name: string;
  readonly isAlways: boolean;
  readonly property: T;
}
type QuestionOver<K extends Over> = Question<PropertyOver<K>>;

/** Asks, and remembers the answers. */
export class PropertyEvaluator {
  /** The first `always` that a set violates, or null; by set. */
  readonly faults: (string | null)[] = [];
  /**
   * Whether it is asked of what may be in no run. A property may throw there: then it is false, and
   * violated if a run comes to it after all.
   */
  looksAhead = false;
  /** By process: what others see of it, and what matters of it alone. */
  readonly viewOf = new Int32List();
  readonly setOf = new Int32List();
  /** By process: a number for both. */
  readonly looks = new Int32List();

  private readonly protocol: AnyProtocol;
  private readonly processAt: (id: number) => unknown;
  private readonly names: readonly string[];
  private readonly surroundings: AuxiliaryStates;
  private readonly questions: readonly Question[];
  private readonly sets = new Tuples();
  private readonly lookIds = new Tuples();
  private readonly members: (readonly number[])[] = [];
  private readonly isSeen: boolean[] = [];
  private readonly views = new Interned<unknown>();
  private readonly thrown = new Map<string, number>();

  private readonly overStep: readonly QuestionOver<"step">[];
  private readonly overProcess: readonly QuestionOver<"process">[];
  private readonly overPair: readonly QuestionOver<"pair">[];
  private readonly overHistory: readonly QuestionOver<"history">[];
  private readonly overBoth: readonly QuestionOver<"process-history">[];
  private readonly overQuorum: readonly QuestionOver<"quorum">[];
  private readonly overAll: readonly QuestionOver<"all">[];
  private readonly overProcesses: readonly QuestionOver<"processes">[];
  private readonly ofPair = new PairTable();
  private readonly ofHistory = new Map<number, number>();
  private readonly ofBoth = new PairTable();
  /** By question over a quorum: who counts, and whether those who do are enough. */
  private readonly counts: readonly PairTable[];
  private readonly enough: readonly PairTable[];
  /** Lists of processes that were looked at, and what matters of each. */
  private readonly lists = new Tuples();
  private readonly ofList = new Int32List();

  /** `processAt` tells a process by its id. */
  constructor(
    protocol: AnyProtocol,
    names: readonly string[],
    surroundings: AuxiliaryStates,
    processAt: (id: number) => unknown,
  ) {
    this.protocol = protocol;
    this.processAt = processAt;
    this.names = names;
    this.surroundings = surroundings;
    const { always, sometimes = {} } = protocol;
    this.questions = [
      ...Object.entries(always).map(([name, property]) => ({ name, property, isAlways: true })),
      ...Object.entries(sometimes).map(([name, property]) => ({ name, property, isAlways: false })),
    ].map((question, index) => ({ ...question, index }));
    this.overStep = this.thoseOver("step");
    this.overProcess = this.thoseOver("process");
    this.overPair = this.thoseOver("pair");
    this.overHistory = this.thoseOver("history");
    this.overBoth = this.thoseOver("process-history");
    this.overQuorum = this.thoseOver("quorum");
    this.overAll = this.thoseOver("all");
    this.overProcesses = this.thoseOver("processes");
    this.counts = this.overQuorum.map(() => new PairTable());
    this.enough = this.overQuorum.map(() => new PairTable());
    this.setFor([]);
  }

  private thoseOver<K extends Over>(over: K): readonly QuestionOver<K>[] {
    const isOver = (it: Question): boolean => it.property.over === over;
    return this.questions.filter(isOver) as readonly Question<unknown>[] as QuestionOver<K>[];
  }

  private setFor(members: readonly number[]): number {
    const set = this.sets.intern(members);
    if (set === this.members.length) {
      this.members.push(members);
      const fault = this.questions.find(
        ({ index, isAlways }) => isAlways && members.includes(index),
      );
      this.faults.push(fault?.name ?? null);
      this.isSeen.push(false);
    }
    return set;
  }

  /** The set of those questions whose answer matters. */
  private ask<T>(questions: readonly Question<T>[], answer: (property: T) => boolean): number {
    if (questions.length === 0) return NOTHING;
    const isTrue = (property: T): boolean => {
      try {
        return answer(property);
      } catch (error) {
        if (this.looksAhead) return false;
        throw error;
      }
    };
    const matter = questions.filter(({ property, isAlways }) => isTrue(property) !== isAlways);
    return this.setFor(matter.map(({ index }) => index));
  }

  /** A process was interned; ids come in order. */
  addProcess(name: string, process: unknown): void {
    const { view } = this.protocol;
    const seen = this.views.intern(view === undefined ? process : view(name, process));
    const set = this.ask(this.overProcess, (property) => property.holds(process, name));
    this.viewOf.push(seen);
    this.setOf.push(set);
    this.looks.push(this.seesProcesses ? this.looks.length : this.lookIds.intern([seen, set]));
  }

  /** Every property with its kind, in the order of their numbers. */
  get titles(): readonly string[] {
    return this.questions.map((it) => `${it.isAlways} ${it.property.over} ${it.name}`);
  }

  /** Whether the property of this number is over steps. */
  isOverStep(index: number): boolean {
    return this.questions[index]?.property.over === "step";
  }

  /** Whether some property sees processes whole. */
  get seesProcesses(): boolean {
    return this.overProcesses.length > 0;
  }

  /** What matters of a step. */
  ofStep(step: TakenStep<unknown, unknown, unknown, unknown>): number {
    return this.ask(this.overStep, (property) => property.holds(step));
  }

  /** The set for a step that throws: it violates what no question asks. */
  ofThrown(name: string): number {
    const known = this.thrown.get(name);
    if (known !== undefined) return known;
    const set = this.setFor([this.questions.length + this.thrown.size]);
    this.faults[set] = name;
    this.thrown.set(name, set);
    return set;
  }

  /** What of `set` still matters: each `always`, and each `sometimes` that did not come up. */
  stillIn(set: number): number {
    const seen = this.seen();
    const isOpen = (index: number): boolean => !seen.has(index) || this.isAlways(index);
    const open = (this.members[set] as readonly number[]).filter(isOpen);
    return this.setFor(open);
  }

  private isAlways(index: number): boolean {
    return this.questions[index]?.isAlways ?? true;
  }

  /** The properties that came up so far. */
  seen(): ReadonlySet<number> {
    return new Set(this.members.filter((_, set) => this.isSeen[set]).flat());
  }

  /** `set` came up: what it violates, or null. */
  note(set: number): string | null {
    this.isSeen[set] = true;
    return this.faults[set] as string | null;
  }

  /** These came up in a part of the search that is over. */
  remember(seen: Iterable<number>): void {
    this.isSeen[this.setFor([...seen])] = true;
  }

  /** The names of `sometimes` that did not come up. */
  unreached(): readonly string[] {
    const seen = this.seen();
    return this.questions.filter((it) => !it.isAlways && !seen.has(it.index)).map((it) => it.name);
  }

  /** What a state violates, or null. */
  onState(processes: ArrayLike<number>, surroundings: number): string | null {
    const history = this.surroundings.historyOf.data[surroundings] as number;
    const ids = Array.from(processes);
    let fault: string | null = null;
    for (const id of ids) fault ??= this.look(this.setOf.data[id] as number);
    if (this.overHistory.length > 0) fault ??= this.look(this.alone(history));
    if (this.overPair.length > 0) fault ??= this.pairs(ids);
    for (const id of this.overBoth.length > 0 ? ids : [])
      fault ??= this.look(this.both(id, history));
    for (const question of this.overQuorum) fault ??= this.quorum(question, ids, history);
    if (this.overAll.length > 0) fault ??= this.look(this.everything(ids, history));
    if (this.overProcesses.length > 0) fault ??= this.look(this.list(ids));
    return fault;
  }

  private look(set: number): string | null {
    return set === NOTHING ? null : this.note(set);
  }

  /** Many processes look alike, so each two views are asked once. */
  private pairs(processes: readonly number[]): string | null {
    let fault: string | null = null;
    const views: number[] = [];
    for (const process of processes) {
      const view = this.viewOf.data[process] as number;
      if (views.includes(view)) fault ??= this.look(this.pair(view, view));
      else views.push(view);
    }
    for (const a of views) {
      for (const b of views) if (a !== b) fault ??= this.look(this.pair(a, b));
    }
    return fault;
  }

  private viewAt(process: number): unknown {
    return this.views.values[this.viewOf.data[process] as number];
  }

  private pair(a: number, b: number): number {
    const known = this.ofPair.get(a, b, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const set = this.ask(this.overPair, (it) =>
      it.holds(this.views.values[a], this.views.values[b]),
    );
    this.ofPair.add(a, b, set);
    return set;
  }

  private historyAt(history: number): unknown {
    return this.surroundings.histories.values[history];
  }

  private both(process: number, history: number): number {
    const view = this.viewOf.data[process] as number;
    const known = this.ofBoth.get(view, history, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const set = this.ask(this.overBoth, (property) =>
      property.holds(this.viewAt(process), this.historyAt(history)),
    );
    this.ofBoth.add(view, history, set);
    return set;
  }

  private alone(history: number): number {
    const known = this.ofHistory.get(history);
    if (known !== undefined) return known;
    const set = this.ask(this.overHistory, (it) => it.holds(this.historyAt(history)));
    this.ofHistory.set(history, set);
    return set;
  }

  private quorum(
    question: QuestionOver<"quorum">,
    processes: readonly number[],
    history: number,
  ): string | null {
    const place = this.overQuorum.indexOf(question);
    const counts = this.counts[place] as PairTable;
    let holders = 0;
    for (let i = 0; i < processes.length; i++) {
      const view = this.viewOf.data[processes[i] as number] as number;
      let answer = counts.get(view, history, UNKNOWN);
      if (answer === UNKNOWN) {
        const value = this.viewAt(processes[i] as number);
        answer = question.property.holds(value, this.historyAt(history)) ? 1 : 0;
        counts.add(view, history, answer);
      }
      holders |= answer << i;
    }
    const enough = this.enough[place] as PairTable;
    let set = enough.get(history, holders, UNKNOWN);
    if (set === UNKNOWN) {
      const names = this.names.filter((_, i) => (holders >> i) & 1);
      set = this.ask([question], (it) => it.enough(names, this.historyAt(history)));
      enough.add(history, holders, set);
    }
    return this.look(set);
  }

  private list(processes: readonly number[]): number {
    const list = this.lists.intern(processes);
    if (list < this.ofList.length) return this.ofList.data[list] as number;
    const whole = Object.fromEntries(
      this.names.map((name, i) => [name, this.processAt(processes[i] as number)]),
    );
    this.ofList.push(this.ask(this.overProcesses, (it) => it.holds(whole)));
    return this.ofList.data[list] as number;
  }

  private everything(processes: readonly number[], history: number): number {
    const views = Object.fromEntries(
      this.names.map((name, i) => [name, this.viewAt(processes[i] as number)]),
    );
    return this.ask(this.overAll, (it) => it.holds(views, this.historyAt(history)));
  }
}
