/** Makes one call of the user's functions on given variants, and explains a result that differs. */
import { callText } from "../protocol/format-counterexample.ts";
import {
  AsymmetryError,
  IMPURE,
  NotPlainError,
  OrderError,
  ProtocolError,
} from "../protocol/plain-data.ts";
import type { NamePermutation } from "../protocol/symmetry.ts";
import {
  type Arguments,
  type CallTable,
  type FlatFunction,
  type NormalFormOf,
  renamedArguments,
} from "./call-table.ts";
import type { CallValues } from "./call-values.ts";
import type { ConcreteCall } from "./closure.ts";
import type { NameGroup } from "./name-group.ts";
import { FAILED } from "./results.ts";

export interface CallSetup {
  /** The names of all processes, the honest ones first. */
  readonly names: readonly string[];
  /** Whether values are packed, so that the user's functions only ever see copies of them. */
  readonly isPacked: boolean;
  /** Runs each call of the closure, under the checks that every call of the user's code gets. */
  readonly supervise: (title: string, call: () => number, named: () => object) => number;
}

const NEEDS_COPIES = "it changes an argument, or tells an object from its copy";

export class ConcreteCalls {
  private readonly setup: CallSetup;
  private readonly values: CallValues;
  private readonly table: CallTable;
  private readonly group: NameGroup;

  constructor(setup: CallSetup, values: CallValues, table: CallTable, group: NameGroup) {
    this.setup = setup;
    this.values = values;
    this.table = table;
    this.group = group;
  }

  /**
   * Whether the call has the result in the table. The variants that it returns are reached.
   * @throws NotPlainError if it has that result on copies of plain data, but not on the originals.
   */
  agrees(call: number, args: readonly number[]): boolean {
    const { table, values } = this;
    const fn = table.functionOf(call);
    const copies = this.argumentsOf(fn, args);
    if (this.make(fn, copies, values.reach) !== table.resultOf(call)) return false;
    if (this.setup.isPacked || this.isThatOfTheSearch(call, args)) return true;
    const originals: Arguments = (at) => copies(at, "original");
    if (this.make(fn, originals, values.normalFormOf) === table.resultOf(call)) return true;
    throw new NotPlainError(`${this.textOf({ call, args })}: ${NEEDS_COPIES}`);
  }

  textOf({ call, args }: ConcreteCall): string {
    const fn = this.table.functionOf(call);
    return callText(fn.title, fn.named(this.argumentsOf(fn, args)));
  }

  /** A wrong diagnosis costs only time, because the merging of the next search is confirmed too. */
  errorFor(differing: ConcreteCall): ProtocolError {
    const text = this.textOf(differing);
    const cause = this.causeBesideMerging(differing);
    if (cause === "copy" && !this.setup.isPacked)
      return new NotPlainError(`${text}: ${NEEDS_COPIES}`);
    if (cause !== null) return new ProtocolError(`${text}: ${IMPURE}`);
    const names = this.table.isNoted(differing.call) ? undefined : this.asymmetryOf(differing);
    if (names === undefined) {
      return new OrderError(
        `${text}: its result depends on the order in which keys or members were added. If that ` +
          "order is not meant to matter, sort what you take from the collection",
      );
    }
    const moved = [...names].filter(([from, to]) => from !== to).map(([from]) => from);
    return new AsymmetryError(
      `${text}: protocol.symmetry says that ${moved.join(" and ")} are interchangeable, but ` +
        `this call tells them apart. Every text that equals a name, such as "${moved[0]}", is ` +
        "taken for that process: if a message, an input or a field only happens to be called so, " +
        "rename it. Otherwise neither compare names with < nor sort them, or leave out `symmetry`",
    );
  }

  private argumentsOf({ parameters }: FlatFunction, args: readonly number[]): Arguments {
    return (at, form) => {
      const id = args[at] as number;
      if (parameters[at] === "name") return this.setup.names[id];
      if (parameters[at] === "flag") return id === 1;
      return form === "original" ? this.values.originalOf(id) : this.values.copyOf(id);
    };
  }

  private make(fn: FlatFunction, args: Arguments, normalFormOf: NormalFormOf): number {
    const call = (): number => {
      try {
        return fn.call(args, normalFormOf);
      } catch (error) {
        // No noted call has failed, so a search that merges less will follow, and meet this error.
        if (!(error instanceof OrderError)) return FAILED;
        throw new OrderError(`${callText(fn.title, fn.named(args))}: ${error.message}`);
      }
    };
    return this.setup.supervise(fn.title, call, () => fn.named(args));
  }

  /** Whether the search has made this call on frozen originals in these very orders. */
  private isThatOfTheSearch(call: number, args: readonly number[]): boolean {
    const { table, values } = this;
    const { parameters } = table.functionOf(call);
    const isSearched = (id: number, at: number): boolean =>
      parameters[at] !== "value" || values.searchedFor(table.argumentOf(call, at))?.tree === id;
    return table.isNoted(call) && args.every(isSearched);
  }

  /**
   * Repeats the search's own call. `state`: it has another result now. `copy`: the differing call
   * had the same orders, so the function has noticed a lock, a shared object or a copy.
   */
  private causeBesideMerging({ call, args }: ConcreteCall): "state" | "copy" | null {
    const { table, values } = this;
    const fn = table.functionOf(call);
    const searched = table
      .argumentsOf(call)
      .map((id, at) => (fn.parameters[at] === "value" ? values.searchedFor(id) : undefined));
    if (!table.isNoted(call) || searched.includes(null)) return null;
    const copies = this.argumentsOf(fn, args);
    const again = this.make(
      fn,
      (at) => searched[at]?.value ?? copies(at, "original"),
      values.reach,
    );
    if (again !== table.resultOf(call)) return "state";
    const hasSameOrders = searched.every(
      (it, at) => !it || it.tree === values.table.treeOf(copies(at)),
    );
    return hasSameOrders ? "copy" : null;
  }

  /** A permutation with which the call does not commute, although all orders stay as they are. */
  private asymmetryOf({ call, args }: ConcreteCall): NamePermutation | undefined {
    const { group, table, values } = this;
    const fn = table.functionOf(call);
    const resultOn = (ids: readonly number[]): number =>
      this.make(fn, this.argumentsOf(fn, ids), values.reach);
    const result = resultOn(args);
    return group.permutations.slice(1).find((names) => {
      const renaming = group.renamingBy(names);
      const imageOf = (id: number): number =>
        values.table.treeOf(group.rename(values.table.copyOf(id), names));
      const images = renamedArguments(fn, args, { to: renaming.to, imageOf });
      return resultOn(images) !== table.results.imageOf(result, renaming);
    });
  }
}
