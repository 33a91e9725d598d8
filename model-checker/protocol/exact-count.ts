/**
 * A second breadth-first search, to compare counts with the engine's. It shares only the `Protocol`
 * with it: no fingerprints, no partial-order reduction, no WebAssembly. Unlike the reference search
 * it holds millions of states, each as a row of ids.
 */
import type { Packet, Protocol, ProtocolBounds, ProtocolEvent } from "./protocol.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
type Renaming = ReadonlyMap<string, string>;

export interface ExactCount {
  /** Reachable states, up to symmetry. After a violation: those found so far. */
  readonly distinct: number;
  /** The key of a violated property of `always`, or null. */
  readonly violated: string | null;
}

/**
 * Counts the reachable states, and evaluates `always` on each state and step.
 * @throws RangeError for a network or a symmetry that this search does not have.
 */
export function exactCount(protocol: Any, bounds: ProtocolBounds): ExactCount {
  const { network, mergeEqual, messages, loss, duplications = 0, ...others } = bounds;
  const isSet = network === "unordered-non-duplicating" && mergeEqual === true;
  const isPlain = duplications === 0 && Object.keys(others).length === 0;
  if (!isSet || !isPlain || !Number.isInteger(messages) || protocol.packets?.length) {
    throw new RangeError("the exact count needs a bounded set of messages, and only loss as fault");
  }
  return new Search(protocol, messages as number, loss ?? true).run();
}

/** A local transition. Id 0 means none. */
interface Move {
  readonly position: number;
  readonly next: number;
  readonly sent: readonly number[];
  readonly facts: number;
  readonly violated: string | null;
}

/** A state is a row: the id of each process, that of the history, and those of the packets. */
class Search {
  readonly #protocol: Any;
  readonly #loss: boolean;
  readonly #names: readonly string[];
  readonly #values: Values;
  /** For each renaming, where each of the first columns goes. */
  readonly #columns: readonly (readonly number[])[];
  readonly #rows: Rows;
  readonly #inputs = new Memo<readonly (Move | null)[]>();
  readonly #deliveries = new Memo<Move | null>();
  readonly #histories = new Memo<number>();
  readonly #views = new Memo<number>();
  readonly #evaluated = new Set<string>();
  readonly #image: Int32Array;
  readonly #least: Int32Array;
  #violated: string | null = null;

  constructor(protocol: Any, messages: number, loss: boolean) {
    const names = Object.keys(protocol.processes);
    const renamings = renamingsOf(protocol.symmetry ?? []);
    this.#protocol = protocol;
    this.#loss = loss;
    this.#names = names;
    this.#values = new Values(protocol, renamings);
    this.#columns = renamings.map((it) => [
      ...names.map((name) => names.indexOf(it.get(name) ?? name)),
      names.length,
    ]);
    this.#rows = new Rows(names.length + 1 + messages);
    this.#image = new Int32Array(this.#rows.width);
    this.#least = new Int32Array(this.#rows.width);
  }

  run(): ExactCount {
    const { processes, history } = this.#protocol;
    const first = [...Object.values(processes), history?.initial ?? null];
    const initial = first.map((value) => this.#values.idOf(value));
    const isFixed = this.#columns.every((columns, r) =>
      initial.every((id, at) => this.#values.imagesOf(id)[r] === initial[columns[at]!]),
    );
    if (!isFixed) throw new RangeError("the exact count needs a symmetric initial state");
    this.#add(initial);
    for (let at = 0; at < this.#rows.count && this.#violated === null; at++) {
      const state = this.#rows.idsAt(at);
      this.#evaluate(state);
      this.#expand(state);
    }
    return { distinct: this.#rows.count, violated: this.#violated };
  }

  #expand(state: readonly number[]): void {
    for (const [position, name] of this.#names.entries()) {
      const id = state[position]!;
      const moves = this.#inputs.get(id, position, () =>
        (this.#protocol.inputs?.(name, this.#values.at(id)) ?? []).map((input) =>
          this.#move(position, id, { kind: "input", input }),
        ),
      );
      for (const move of moves) this.#take(state, move);
    }
    for (let at = this.#names.length + 1; at < state.length; at++) {
      const { from, to, message } = this.#values.at(state[at]!) as Packet<unknown>;
      const position = this.#names.indexOf(to);
      const id = state[position]!;
      const move = this.#deliveries.get(id, state[at]!, () =>
        this.#move(position, id, { kind: "message", from, message }),
      );
      const rest = state.toSpliced(at, 1);
      this.#take(rest, move);
      if (this.#loss) this.#add(rest);
    }
  }

  #move(position: number, id: number, event: ProtocolEvent<unknown, unknown>): Move | null {
    const [name, before] = [this.#names[position]!, this.#values.at(id)];
    const reaction = this.#protocol.step(name, before, event);
    if (reaction === null) return null;
    const { next, sent = [], seen = [] } = reaction;
    const step = { ...reaction, name, before, event };
    return {
      position,
      next: this.#values.idOf(next),
      sent: sent.map(({ to, message }) => this.#values.idOf({ from: name, to, message })),
      facts: seen.length === 0 ? 0 : this.#values.idOf(seen.map((fact) => [fact, name])),
      violated: this.#firstViolated((it) => it.over !== "step" || it.holds(step)),
    };
  }

  #take(state: readonly number[], move: Move | null): void {
    if (move === null) return;
    const column = this.#names.length;
    const history = this.#historyAfter(state[column]!, move.facts);
    if (history === 0) return;
    const next = state.slice();
    next[move.position] = move.next;
    next[column] = history;
    for (const packet of move.sent) if (!next.includes(packet, column + 1)) next.push(packet);
    if (next.length > this.#rows.width) return;
    this.#violated ??= move.violated;
    this.#add(next);
  }

  /** 0 if the history disables the step. */
  #historyAfter(id: number, facts: number): number {
    const { history } = this.#protocol;
    if (facts === 0 || history === undefined) return id;
    return this.#histories.get(id, facts, () => {
      let value = this.#values.at(id);
      for (const [fact, name] of this.#values.at(facts) as [unknown, string][]) {
        value = history.after(value, fact, name);
        if (value === null) return 0;
      }
      return this.#values.idOf(value);
    });
  }

  /** Adds the least of the state's renamings, each with its packets in descending order. */
  #add(state: readonly number[]): void {
    const [image, least] = [this.#image, this.#least];
    for (let r = 0; r < this.#columns.length; r++) {
      const columns = this.#columns[r]!;
      for (let at = 0; at < image.length; at++) {
        const id = at < state.length ? this.#values.imagesOf(state[at]!)[r]! : 0;
        let to = at < columns.length ? columns[at]! : at;
        for (; to > columns.length && image[to - 1]! < id; to--) image[to] = image[to - 1]!;
        image[to] = id;
      }
      let at = 0;
      while (at < image.length - 1 && image[at] === least[at]) at++;
      if (r > 0 && image[at]! >= least[at]!) continue;
      for (at = 0; at < image.length; at++) least[at] = image[at]!;
    }
    this.#rows.add(least);
  }

  #evaluate(state: readonly number[]): void {
    const names = this.#names;
    const viewIds = names.map((_, position) => this.#viewOf(position, state[position]!));
    const key = `${viewIds},${state[names.length]}`;
    if (this.#evaluated.has(key)) return;
    this.#evaluated.add(key);
    const views = viewIds.map((id) => this.#values.at(id));
    const history = this.#values.at(state[names.length]!);
    this.#violated ??= this.#firstViolated((it) => {
      switch (it.over) {
        case "step":
        case "process":
          return true;
        case "history":
          return it.holds(history);
        case "pair":
          return views.every((one, i) => views.every((two, j) => i === j || it.holds(one, two)));
        case "process-history":
          return views.every((view) => it.holds(view, history));
        case "quorum": {
          const holders = names.filter((_, position) => it.holds(views[position], history));
          return it.enough(holders, history);
        }
        default:
          throw new RangeError(`the exact count evaluates no property over ${it.over}`);
      }
    });
  }

  /** Evaluates the properties of one process when it first sees it. */
  #viewOf(position: number, id: number): number {
    return this.#views.get(id, position, () => {
      const [name, process] = [this.#names[position]!, this.#values.at(id)];
      const { view } = this.#protocol;
      const violated = this.#firstViolated(
        (it) => it.over !== "process" || it.holds(process, name),
      );
      this.#violated ??= violated;
      return view === undefined ? id : this.#values.idOf(view(name, process));
    });
  }

  #firstViolated(holds: (property: Any["always"][string]) => boolean): string | null {
    const { always } = this.#protocol;
    return Object.keys(always).find((key) => !holds(always[key]!)) ?? null;
  }
}

/** Gives equal values the same id, from 1 on. */
class Values {
  readonly #ids = new Map<string, number>();
  readonly #values: unknown[] = [null];
  readonly #images: (readonly number[] | null)[] = [null];
  readonly #renamed: (value: unknown) => readonly unknown[];

  constructor({ rename }: Any, renamings: readonly Renaming[]) {
    if (renamings.length > 1 && rename === undefined) {
      throw new RangeError("with symmetry, the exact count needs the protocol's rename");
    }
    this.#renamed = (value) => renamings.map((names) => (rename ? rename(value, names) : value));
  }

  at(id: number): unknown {
    return this.#values[id];
  }

  idOf(value: unknown): number {
    const text = JSON.stringify(value, withSortedKeys);
    const known = this.#ids.get(text);
    if (known !== undefined) return known;
    this.#ids.set(text, this.#values.length);
    this.#images.push(null);
    return this.#values.push(value) - 1;
  }

  /** The id of the value under each renaming. */
  imagesOf(id: number): readonly number[] {
    return this.#images[id] ?? this.#newImagesOf(id);
  }

  #newImagesOf(id: number): readonly number[] {
    const images = this.#renamed(this.at(id)).map((value) => this.idOf(value));
    this.#images[id] = images;
    return images;
  }
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Caches a function of two ids. */
class Memo<T> {
  readonly #known = new Map<number, Map<number, T>>();

  get(first: number, second: number, compute: () => T): T {
    const known = this.#known.get(first)?.get(second);
    if (known !== undefined) return known;
    const value = compute();
    this.#known.set(first, (this.#known.get(first) ?? new Map<number, T>()).set(second, value));
    return value;
  }
}

/** A set of rows in the order of insertion. It compares whole rows, so no collision hides one. */
class Rows {
  readonly width: number;
  count = 0;
  #cells: Int32Array;
  /** Open addressing: the number of a row plus 1. At most half are used. */
  #slots = new Int32Array(32);

  constructor(width: number) {
    this.width = width;
    this.#cells = new Int32Array(16 * width);
  }

  /** A row without the zeros that pad it. */
  idsAt(row: number): readonly number[] {
    const ids: number[] = [];
    for (let at = row * this.width; ids.length < this.width && this.#cells[at] !== 0; at++) {
      ids.push(this.#cells[at]!);
    }
    return ids;
  }

  add(row: Int32Array): void {
    const slot = this.#slotOf(row, 0);
    if (this.#slots[slot] !== 0) return;
    this.#cells.set(row, this.count * this.width);
    this.#slots[slot] = ++this.count;
    if (2 * this.count === this.#slots.length) this.#grow();
  }

  /** The slot that has the row at `start` of `source`, or else the free one for it. */
  #slotOf(source: Int32Array, start: number): number {
    const { width } = this;
    const mask = this.#slots.length - 1;
    let hash = 0;
    for (let at = 0; at < width; at++) {
      hash = Math.imul(hash ^ source[start + at]!, 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      if (this.#slots[slot] === 0) return slot;
      const other = (this.#slots[slot]! - 1) * width;
      let at = 0;
      while (at < width && this.#cells[other + at] === source[start + at]) at++;
      if (at === width) return slot;
    }
  }

  #grow(): void {
    const cells = new Int32Array(2 * this.#cells.length);
    cells.set(this.#cells);
    this.#cells = cells;
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let row = 0; row < this.count; row++) {
      this.#slots[this.#slotOf(cells, row * this.width)] = row + 1;
    }
  }
}

/** Every permutation of names within the symmetry sets. */
function renamingsOf([names, ...others]: readonly (readonly string[])[]): readonly Renaming[] {
  if (names === undefined) return [new Map()];
  return renamingsOf(others).flatMap((rest) =>
    ordersOf(names).map(
      (order) => new Map([...rest, ...names.map((name, at) => [name, order[at]!] as const)]),
    ),
  );
}

function ordersOf(names: readonly string[]): readonly (readonly string[])[] {
  if (names.length === 0) return [[]];
  return names.flatMap((name, at) => ordersOf(names.toSpliced(at, 1)).map((it) => [name, ...it]));
}
