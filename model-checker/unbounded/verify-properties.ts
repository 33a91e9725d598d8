/** The `always` properties on a Cartesian product of local states, for `verify-certificate.ts`. */
import type { Property, Protocol, TakenStep } from "../protocol/protocol.ts";
import type { Interned } from "../search/interned.ts";
import { memo } from "./memo.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
type AnyProperty = Property<unknown, unknown, unknown, unknown, unknown, unknown>;
type Over<K> = Extract<AnyProperty, { readonly over: K }>;

/** Numbers are ids in `values`. Each method gives the name of a violated property, or null. */
export class StateProperties {
  private readonly protocol: Any;
  private readonly names: readonly string[];
  private readonly values: Interned<unknown>;

  constructor(protocol: Any, names: readonly string[], values: Interned<unknown>) {
    [this.protocol, this.names, this.values] = [protocol, names, values];
  }

  violatedBy(step: TakenStep<unknown, unknown, unknown, unknown>): string | null {
    const name = this.failing("step", (it) => it.holds(step));
    return name === null ? null : `violates "${name}"`;
  }

  *violatedIn(
    states: readonly ReadonlySet<number>[],
    history: number,
  ): Generator<undefined, string | null> {
    const views = states.map((set, i) => this.viewsOf(i, set));
    const past = this.value(history);
    return (
      first(states.keys(), (i) => this.alone(i, states[i] as ReadonlySet<number>)) ??
      this.ofHistory(history) ??
      first(views.flat(), (view) => this.withHistory(view, history)) ??
      first(views.entries(), ([i, ones]) =>
        first(views.toSpliced(i, 1), (others) => this.pairs(ones, others)),
      ) ??
      this.failing("quorum", (it) => {
        const answers = views.map(
          (some) => new Set(some.map((view) => this.counts(it, view, history))),
        );
        return [...product(answers)].every((counted) =>
          it.enough(
            this.names.filter((_, i) => counted[i]),
            past,
          ),
        );
      }) ??
      (yield* this.inProduct("all", views, past)) ??
      (yield* this.inProduct("processes", states, past))
    );
  }

  private *inProduct(
    over: "all" | "processes",
    choices: readonly Iterable<number>[],
    past: unknown,
  ): Generator<undefined, string | null> {
    let count = 0;
    for (const ids of this.over(over).length === 0 ? [] : product(choices)) {
      const name = this.failing(over, (it) => it.holds(this.named(ids), past));
      if (name !== null) return name;
      if (++count % 1024 === 0) yield;
    }
    return null;
  }

  private readonly viewsOf = memo((i: number, states: ReadonlySet<number>): readonly number[] => [
    ...new Set([...states].map((state) => this.viewOf(i, state))),
  ]);

  private readonly viewOf = memo((i: number, state: number): number =>
    this.protocol.view === undefined
      ? state
      : this.values.intern(this.protocol.view(this.names[i] as string, this.value(state))),
  );

  private readonly alone = memo((i: number, states: ReadonlySet<number>) =>
    first(states, (state) => this.ofProcess(i, state)),
  );

  private readonly ofProcess = memo((i: number, state: number) =>
    this.failing("process", (it) => it.holds(this.value(state), this.names[i] as string)),
  );

  private readonly ofHistory = memo((history: number) =>
    this.failing("history", (it) => it.holds(this.value(history))),
  );

  private readonly withHistory = memo((view: number, history: number) =>
    this.failing("process-history", (it) => it.holds(this.value(view), this.value(history))),
  );

  private pairs(ones: readonly number[], others: readonly number[]): string | null {
    return first(ones, (one) => first(others, (other) => this.ofPair(one, other)));
  }

  private readonly ofPair = memo((one: number, other: number) =>
    this.failing("pair", (it) => it.holds(this.value(one), this.value(other))),
  );

  private readonly counts = memo((property: Over<"quorum">, view: number, history: number) =>
    property.holds(this.value(view), this.value(history)),
  );

  private failing<K extends AnyProperty["over"]>(
    over: K,
    holds: (it: Over<K>) => boolean,
  ): string | null {
    return first(this.over(over), ([name, it]) => (holds(it as Over<K>) ? null : name));
  }

  private readonly over = memo((over: string) =>
    Object.entries(this.protocol.always).filter(([, it]) => it.over === over),
  );

  private named(ids: readonly number[]): Readonly<Record<string, unknown>> {
    return Object.fromEntries(this.names.map((name, i) => [name, this.value(ids[i] as number)]));
  }

  private value(id: number): unknown {
    return this.values.values[id];
  }
}

function first<T>(items: Iterable<T>, violation: (item: T) => string | null): string | null {
  for (const item of items) {
    const name = violation(item);
    if (name !== null) return name;
  }
  return null;
}

function* product<T>([some, ...others]: readonly Iterable<T>[]): Generator<readonly T[]> {
  if (some === undefined) return yield [];
  for (const rest of product(others)) for (const it of some) yield [it, ...rest];
}
