/**
 * The auxiliary state: the history variable and the used budgets. There are few distinct changes of
 * it, so their results are memoised.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { PairTable } from "../../lib/tables/pair-table.ts";
import type { Protocol, ProtocolBounds } from "../protocol/protocol.ts";
import { countOf } from "../protocol/reference-model.ts";
import type { NamePermutation } from "../protocol/symmetry.ts";
import { CheckpointError } from "../search/checkpoint.ts";
import { InternTable, type Rename } from "../search/intern-table.ts";
import { Interned } from "../search/interned.ts";
import { IMPOSSIBLE, NO_CHANGE, UNKNOWN } from "./layout.ts";

/** A protocol whose data the engine does not inspect. */
export type AnyProtocol = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;

/** The part of a global state that is neither a process nor a packet. */
export interface AuxiliaryState {
  readonly history: unknown;
  readonly spent: Readonly<Record<string, number>>;
}

/** A move's effect: it uses one unit of the budget `budget`, and `name` emits the facts `seen`. */
export interface Change {
  readonly budget: string | null;
  readonly name: string;
  readonly seen: readonly unknown[];
}

/** Interned auxiliary states, with their transitions. */
export class AuxiliaryStates {
  readonly components: InternTable<AuxiliaryState>;
  readonly histories = new Interned<unknown>();
  /** The history id, by auxiliary state. */
  readonly historyOf = new Int32List();
  private readonly changes = new Interned<Change>();
  /** Most changes have no facts. By their budget. */
  private readonly withoutFacts = new Map<string | null, number>();
  private readonly changeImages = new PairTable();
  private readonly next = new PairTable();
  /** Every result of `after` so far, as triples: before, change, after. */
  readonly known = new Int32List();
  private readonly protocol: AnyProtocol;
  private readonly bounds: ProtocolBounds;
  private readonly group: readonly { readonly names: NamePermutation }[];
  private readonly rename: Rename;

  constructor(
    protocol: AnyProtocol,
    bounds: ProtocolBounds,
    group: readonly { readonly names: NamePermutation }[],
    rename: Rename,
  ) {
    this.protocol = protocol;
    this.bounds = bounds;
    this.group = group;
    this.rename = rename;
    // The label is hashed into fingerprints, which checkpoints store.
    this.components = new InternTable("surroundings", group, rename, ({ history }) => {
      this.historyOf.push(this.histories.intern(history));
    });
    this.changes.intern({ budget: null, name: "", seen: [] });
  }

  initial(): number {
    return this.components.intern({ history: this.protocol.history?.initial ?? null, spent: {} });
  }

  /** The id of a change. An input without a budget costs nothing. */
  changeOf(budget: string | null, name: string, seen: readonly unknown[]): number {
    const isLimited = budget !== null && this.limitOf(budget) !== undefined;
    const facts = this.protocol.history === undefined ? [] : seen;
    const used = isLimited ? budget : null;
    if (facts.length > 0) return this.changes.intern({ budget: used, name, seen: facts });
    if (!this.withoutFacts.has(used)) {
      this.withoutFacts.set(used, this.changes.intern({ budget: used, name: "", seen: [] }));
    }
    return this.withoutFacts.get(used) as number;
  }

  /** `change` under permutation `r`. */
  changeUnder(change: number, r: number): number {
    const known = this.changeImages.get(change, r, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const { names } = this.group[r] as { readonly names: NamePermutation };
    const { budget, name, seen } = this.changes.values[change] as Change;
    const image = this.changes.intern({
      budget,
      name: names.get(name) ?? name,
      seen: seen.map((fact) => this.rename(fact, names)),
    });
    this.changeImages.add(change, r, image);
    return image;
  }

  /** `change` where it costs a duplication. */
  duplicated(change: number): number {
    if (this.bounds.duplications === Number.POSITIVE_INFINITY) return change;
    return this.changes.intern({
      ...(this.changes.values[change] as Change),
      budget: DUPLICATIONS,
    });
  }

  private limitOf(item: string): number | undefined {
    const { crashes = 0 } = this.bounds;
    if (item === CRASHES) return crashes === Number.POSITIVE_INFINITY ? undefined : crashes;
    if (item === DUPLICATIONS) return this.bounds.duplications ?? 0;
    return countOf(this.bounds.inputs, item);
  }

  /** The auxiliary state after `change`, or `IMPOSSIBLE`. */
  after(auxiliary: number, change: number): number {
    if (change === NO_CHANGE) return auxiliary;
    const known = this.next.get(auxiliary, change, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const { budget, name, seen } = this.changes.values[change] as Change;
    const { spent, history } = this.components.valueOf(auxiliary);
    const used = budget === null ? 0 : (countOf(spent, budget) ?? 0) + 1;
    const isWithinBudget = budget === null || used <= (this.limitOf(budget) ?? 0);
    const later = isWithinBudget ? this.historyAfter(history, name, seen) : { isPossible: false };
    const result = later.isPossible
      ? this.components.intern({
          history: later.history,
          spent: budget === null ? spent : { ...spent, [budget]: used },
        })
      : IMPOSSIBLE;
    this.next.add(auxiliary, change, result);
    for (const id of [auxiliary, change, result]) this.known.push(id);
    return result;
  }

  /** Repeats the calls of `after` in a checkpoint, so that all ids are assigned as they were. */
  restore(known: Int32Array): void {
    for (let i = 0; i < known.length; i += 3) {
      const [before, change, after] = known.subarray(i, i + 3) as unknown as readonly number[];
      if (this.after(before as number, change as number) === after) continue;
      throw new CheckpointError("the checkpoint is no part of this search");
    }
  }

  private historyAfter(
    before: unknown,
    name: string,
    seen: readonly unknown[],
  ): { readonly isPossible: boolean; readonly history?: unknown } {
    let history = before;
    for (const fact of seen) {
      history = this.protocol.history?.after(history, fact, name) ?? null;
      if (history === null) return { isPossible: false };
    }
    return { isPossible: true, history };
  }
}

/** The names of two budgets in `spent`; others are kinds of inputs. */
export const CRASHES = "crashes";
export const DUPLICATIONS = "duplications";
