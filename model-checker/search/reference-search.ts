/**
 * A breadth-first search of any finite model that keeps every state as text in a Set. It is the
 * oracle that the engine is tested against. Users get `../protocol-check/checked-explore.ts`.
 */

import { encode as canonicalText } from "./canonical.ts";

/**
 * A transition system. States are plain data: objects, arrays, strings, numbers, booleans, null.
 */
export interface Model<S, A = string> {
  readonly initial: readonly S[];
  /** The enabled actions of `state`, each with its successor. */
  steps(state: S): Iterable<readonly [action: A, next: S]>;
  /** The property that `state`, or the step into it from `previous`, violates; or null. */
  violation(state: S, previous: S | null, action: A | null): string | null;
  /** Reachability properties. They guard against bounds that make the check vacuous. */
  readonly sometimes?: Readonly<Record<string, (state: S) => boolean>>;
  /** One text for equal states, another for each other state. Left out: its canonical JSON. */
  encode?(state: S): string;
}

/** What an exploration found. */
export interface Exploration<S, A> {
  /** `exhausted`: every state was visited, and none violates anything. */
  readonly verdict: "exhausted" | "limit" | "violated";
  readonly distinct: number;
  readonly generated: number;
  /** In steps from an initial state. */
  readonly depth: number;
  /** The names of `sometimes` that held in no state that was visited. */
  readonly unreached: readonly string[];
  /** The violated property, and a shortest counterexample. */
  readonly violation: { readonly property: string; readonly steps: readonly Step<S, A>[] } | null;
}

/** An action, and the state after it. */
export interface Step<S, A> {
  readonly action: A;
  readonly state: S;
}

interface Visited<S, A> {
  readonly state: S;
  /** Its encoding when it was found. */
  readonly text: string;
  readonly parent: Visited<S, A> | null;
  readonly action: A | null;
}

const CHANGED = "the model changes a state in place, where it must make a new one";

function violationAt<S, A>(
  model: Model<S, A>,
  { state, parent, action }: Visited<S, A>,
): string | null {
  const property = model.violation(state, parent === null ? null : parent.state, action) ?? null;
  if (property === null || typeof property === "string") return property;
  throw new TypeError(`violation must answer the name of a property or null, not ${property}`);
}

function pathTo<S, A>(end: Visited<S, A>): readonly Step<S, A>[] {
  const steps: Step<S, A>[] = [];
  for (let at: Visited<S, A> | null = end; at !== null; at = at.parent) {
    if (at.action !== null) steps.push({ action: at.action, state: at.state });
  }
  return steps.reverse();
}

/**
 * Explores `model` breadth first, up to `maxStates` distinct states.
 * @throws TypeError where a state is no plain data, and the model has no `encode`; where the model
 * changes a state in place; and where `violation` returns neither a name nor null.
 */
export function explore<S, A = string>(
  model: Model<S, A>,
  maxStates = Number.POSITIVE_INFINITY,
): Exploration<S, A> {
  const { encode = canonicalText, sometimes = {} } = model;
  const seen = new Set<string>();
  const unreached = new Set(Object.keys(sometimes));
  let generated = 0;
  let depth = 0;
  let level: Visited<S, A>[] = [];
  const result = (
    verdict: Exploration<S, A>["verdict"],
    violation: Exploration<S, A>["violation"] = null,
  ): Exploration<S, A> => {
    return { verdict, distinct: seen.size, generated, depth, unreached: [...unreached], violation };
  };
  const isNew = ({ state, text }: Visited<S, A>): boolean => {
    generated += 1;
    // Also of a state seen before: a model may keep in it what the step into it was.
    for (const name of unreached) if (sometimes[name]?.(state)) unreached.delete(name);
    return seen.size !== seen.add(text).size;
  };

  for (const state of model.initial) {
    const first = { state, text: encode(state), parent: null, action: null };
    if (!isNew(first)) continue;
    level.push(first);
    const property = violationAt(model, first);
    if (property !== null) return result("violated", { property, steps: [] });
  }
  while (level.length > 0) {
    const nextLevel: Visited<S, A>[] = [];
    for (const at of level) {
      for (const [action, state] of model.steps(at.state)) {
        const reached = { state, text: encode(state), parent: at, action };
        if (isNew(reached)) nextLevel.push(reached);
        // A step may violate a property even where it leads to a state seen before.
        const property = violationAt(model, reached);
        if (property !== null) {
          const steps = pathTo(reached);
          depth = steps.length;
          return result("violated", { property, steps });
        }
        if (seen.size >= maxStates) return result("limit");
      }
      if (encode(at.state) !== at.text) throw new TypeError(`${CHANGED}: it was ${at.text}`);
    }
    level = nextLevel;
    if (level.length > 0) depth += 1;
  }
  return result("exhausted");
}
