/**
 * What a search takes for granted: the result of each call that it has made, and of each call that
 * a permutation makes of such a call. Arguments and results are stored in their normal forms.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { Tuples } from "../../lib/tables/tuples.ts";
import type { Renaming } from "./name-group.ts";
import type { Results } from "./results.ts";

/**
 * What the number of an argument stands for:
 * - `value`: a normal form, and so each of its variants that can occur;
 * - `input`: a normal form, by which the call chooses among the inputs of its process;
 * - `name`: the position of a process;
 * - `flag`: 1 for true, and 0 for false.
 */
export type Parameter = "value" | "input" | "name" | "flag";

/** Returns the argument at a position: a new copy each time, or its frozen original. */
export type Arguments = (at: number, form?: "original") => unknown;

/** Returns the normal form of a value that a function has returned. */
export type NormalFormOf = (value: unknown) => number;

/** One of the user's functions, with all its data in a flat list of arguments. */
export interface FlatFunction {
  /** As the user knows it, such as `step`. */
  readonly title: string;
  readonly parameters: readonly Parameter[];
  /** Whether the list begins with an argument for each honest process, which permutations move. */
  readonly isByProcess: boolean;
  /** Calls the user's function, and returns a number of `Results`. */
  call(args: Arguments, normalFormOf: NormalFormOf): number;
  /** The arguments under the names by which the user knows them. */
  named(args: Arguments): object;
}

export class CallTable {
  readonly results: Results;
  readonly functions: FlatFunction[] = [];
  /** How many different calls the search has made. */
  noted = 0;
  /** The first call for which two different results were added. */
  conflict: number | null = null;
  /** Each call is the place of its function, followed by its arguments. */
  private readonly calls = new Tuples();
  private readonly resultIds = new Int32List();
  private readonly notedFlags = new Int32List();

  constructor(results: Results) {
    this.results = results;
  }

  get size(): number {
    return this.resultIds.length;
  }

  functionOf(call: number): FlatFunction {
    return this.functions[this.calls.at(call, 0)] as FlatFunction;
  }

  argumentOf(call: number, at: number): number {
    return this.calls.at(call, 1 + at);
  }

  argumentsOf(call: number): number[] {
    return this.calls.listOf(call, 1);
  }

  resultOf(call: number): number {
    return this.resultIds.data[call] as number;
  }

  /** Whether the stored result is the one that the search itself got for this call. */
  isNoted(call: number): boolean {
    return this.notedFlags.data[call] === 1 && call !== this.conflict;
  }

  /** Adds a call of the search. */
  note(functionAndArguments: readonly number[], result: number): void {
    const call = this.add(functionAndArguments, result);
    if (this.notedFlags.data[call] === 0) this.noted += 1;
    this.notedFlags.data[call] = 1;
  }

  addImage(call: number, renaming: Renaming): void {
    const args = renamedArguments(this.functionOf(call), this.argumentsOf(call), renaming);
    const result = this.results.imageOf(this.resultOf(call), renaming);
    this.add([this.calls.at(call, 0), ...args], result);
  }

  private add(functionAndArguments: readonly number[], result: number): number {
    const call = this.calls.intern(functionAndArguments);
    if (call === this.size) {
      this.resultIds.push(result);
      this.notedFlags.push(0);
    } else if (this.resultOf(call) !== result) this.conflict ??= call;
    return call;
  }
}

export function renamedArguments(
  { parameters, isByProcess }: FlatFunction,
  args: readonly number[],
  { to, imageOf }: Omit<Renaming, "names">,
): readonly number[] {
  const images = args.slice();
  for (let at = 0; at < args.length; at++) {
    const id = args[at] as number;
    // The honest processes have the first positions, and no permutation moves another position.
    const place = isByProcess ? (to[at] ?? at) : at;
    if (parameters[at] === "name") images[place] = to[id] as number;
    else images[place] = parameters[at] === "flag" ? id : imageOf(id);
  }
  return images;
}
