/** The global states of a protocol, and the evaluation of its properties without a cache. */
import type { Packet, Property, Protocol, TakenStep } from "./protocol.ts";

/** The parameters of `holds`, by the kind of property. */
export const PARAMETERS_OF_HOLDS: Readonly<
  Record<Property<never, never>["over"], readonly string[]>
> = {
  step: ["step"],
  process: ["process", "name"],
  pair: ["one", "other"],
  history: ["history"],
  "process-history": ["process", "history"],
  quorum: ["process", "history"],
  processes: ["processes"],
  all: ["processes", "history"],
};

/** A global state. */
export interface ProtocolState<Process, Message, History> {
  readonly processes: Readonly<Record<string, Process>>;
  /** In flight: sorted, or in the order of sending on `fifo` links. */
  readonly packets: readonly Packet<Message>[];
  readonly history: History;
  /** The used budgets: inputs by kind, `crashes` and `duplications`. */
  readonly spent: Readonly<Record<string, number>>;
}

/** A state, with the results of the properties on it and on the step into it. */
export interface Visit<Process, Message, History> {
  readonly state: ProtocolState<Process, Message, History>;
  /** The first property that is violated by the state or the step, or null. */
  readonly violated: string | null;
  /** The `sometimes` properties that are true here. */
  readonly reached: readonly string[];
}

/** Evaluates all properties on `state`, and on the step `taken` into it. */
export function evaluateProperties<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  names: readonly string[],
  state: ProtocolState<P, M, H>,
  taken: TakenStep<P, M, I, F> | null,
): Visit<P, M, H> {
  const violated = Object.entries(protocol.always).find(
    ([, property]) => !holdsIn(protocol, names, property, state, taken, "all"),
  );
  const reached = Object.entries(protocol.sometimes ?? {}).filter(([, property]) =>
    holdsIn(protocol, names, property, state, taken, "some"),
  );
  return { state, violated: violated?.[0] ?? null, reached: reached.map(([name]) => name) };
}

/** Whether `property` holds for all processes, pairs or steps there are, or for some. */
function holdsIn<P, M, I, F, H, V>(
  { view = (_name, process) => process as unknown as V }: Protocol<P, M, I, F, H, V>,
  names: readonly string[],
  property: Property<P, M, I, F, H, V>,
  { processes, history }: ProtocolState<P, M, H>,
  taken: TakenStep<P, M, I, F> | null,
  which: "all" | "some",
): boolean {
  const areTrue = (answers: readonly boolean[]): boolean =>
    which === "all" ? !answers.includes(false) : answers.includes(true);
  const viewOf = (name: string): V => view(name, processes[name] as P);
  switch (property.over) {
    case "step":
      return areTrue(taken === null ? [] : [property.holds(taken)]);
    case "process":
      return areTrue(names.map((name) => property.holds(processes[name] as P, name)));
    case "pair":
      return areTrue(
        names.flatMap((one, i) =>
          names.toSpliced(i, 1).map((other) => property.holds(viewOf(one), viewOf(other))),
        ),
      );
    case "history":
      return property.holds(history);
    case "process-history":
      return areTrue(names.map((name) => property.holds(viewOf(name), history)));
    case "quorum": {
      const holders = names.filter((name) => property.holds(viewOf(name), history));
      return property.enough(holders, history);
    }
    case "processes":
      return property.holds(processes);
    case "all":
      return property.holds(Object.fromEntries(names.map((name) => [name, viewOf(name)])), history);
  }
}
