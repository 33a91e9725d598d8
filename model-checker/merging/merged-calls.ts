/** Notes the calls of one search, and confirms its merging. */
import type { NamePermutation } from "../protocol/symmetry.ts";
import type { Rename } from "../search/intern-table.ts";
import { CallTable, type FlatFunction, type Parameter } from "./call-table.ts";
import { CallValues } from "./call-values.ts";
import { Closure } from "./closure.ts";
import { type CallSetup, ConcreteCalls } from "./concrete-calls.ts";
import { costliestIn, type FunctionCost } from "./costs.ts";
import { NameGroup } from "./name-group.ts";
import { Results } from "./results.ts";

export interface MergingSetup extends CallSetup {
  /** The permutations that the search uses, the identity first. */
  readonly permutations: readonly NamePermutation[];
  readonly rename: Rename;
}

/** Notes that a function has returned `result` for these arguments. */
export type NoteCall = (args: readonly unknown[], result: number) => void;

/** An estimate reads the whole table, so it is renewed only when the work has grown so much. */
const ESTIMATE_GROWTH = 1.25;

export class MergedCalls {
  readonly results = new Results();
  readonly values: CallValues;
  readonly group: NameGroup;
  private readonly positions: ReadonlyMap<unknown, number>;
  private readonly table = new CallTable(this.results);
  private readonly calls: ConcreteCalls;
  private readonly closure: Closure;
  private estimate: FunctionCost | null = null;
  private nextEstimate = 0;

  constructor(setup: MergingSetup) {
    const { names, permutations, rename, isPacked } = setup;
    this.positions = new Map(names.map((name, position) => [name, position]));
    this.values = new CallValues(isPacked);
    this.group = new NameGroup(names, permutations, rename, this.values.table);
    this.calls = new ConcreteCalls(setup, this.values, this.table, this.group);
    const agrees = this.calls.agrees.bind(this.calls);
    this.closure = new Closure(this.table, this.values.variants, this.group.generators, agrees);
  }

  /** How many different calls the search has made. */
  get noted(): number {
    return this.table.noted;
  }

  /** How many calls `confirm` has made. */
  get made(): number {
    return this.closure.calls;
  }

  /** The function that `confirm` has to call most often. Null before `confirm` has begun. */
  get costliest(): FunctionCost | null {
    const work = this.table.size + this.made;
    if (this.made > 0 && work >= this.nextEstimate) {
      this.nextEstimate = ESTIMATE_GROWTH * work;
      this.estimate = costliestIn(this.table, this.values.variants);
    }
    return this.estimate;
  }

  /** @throws TypeError if there is no such process. */
  positionOf(name: unknown): number {
    const position = this.positions.get(name);
    if (position === undefined) throw new TypeError(`there is no process ${name}`);
    return position;
  }

  register(fn: FlatFunction): NoteCall {
    const place = this.table.functions.push(fn) - 1;
    return (args, result) => {
      const call = [place];
      for (const parameter of fn.parameters) call.push(this.idOf(args[call.length - 1], parameter));
      this.table.note(call, result);
    };
  }

  /**
   * Makes the calls that the noted ones stand for, up to `limit` in all. Returns null if it has
   * made them all, and otherwise the call at which it has stopped, in words.
   * @throws ProtocolError if a result differs. Its class says what the search must not merge.
   */
  *confirm(limit: number): Generator<void, string | null> {
    const end = yield* this.closure.run(limit);
    if (end.kind === "differs") throw this.calls.errorFor(end);
    return end.kind === "closed" ? null : this.calls.textOf(end);
  }

  private idOf(argument: unknown, parameter: Parameter): number {
    if (parameter === "name") return this.positionOf(argument);
    if (parameter === "flag") return Number(argument);
    if (parameter === "input") return this.values.normalFormOf(argument);
    return this.values.noteArgument(argument);
  }
}
