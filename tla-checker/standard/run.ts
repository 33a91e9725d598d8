/** `TLCGet`: the statistics of the current run. */
import { EvaluationError, record, TlaString, tlaString, type Value } from "../values/index.ts";

/** The statistics of a finished run. */
interface Figures {
  readonly distinct: number;
  readonly generated: number;
  readonly diameter: number;
  readonly queue: number;
  readonly duration: number;
}

/** Set by the search before it evaluates anything. */
export const run = {
  mode: "bfs" as "bfs" | "simulate",
  /**
   * The number of the current state in the shortest behaviour to it, from 1; 0 before there is a
   * state. NaN where the search takes other ways than the shortest. In a simulation, its number
   * in the walk.
   */
  level: 0,
  checksDeadlock: true,
  /** Calls of Print and PrintT. An evaluation that prints is never skipped. */
  printed: 0,
  /** Intermediate states of `A \cdot B`, which TLC counts as generated. */
  intermediates: 0,
  /** Null while the search goes on. */
  figures: null as Figures | null,
};

function recordOf(fields: Readonly<Record<string, Value>>): Value {
  return record(Object.keys(fields).map(tlaString), Object.values(fields));
}

/** `TLCGet(key)`, where the answer does not depend on the order in which states are visited. */
export function tlcGet(key: Value): Value {
  const name = key instanceof TlaString ? key.text : null;
  const { level, checksDeadlock, figures } = run;
  if (name === "level" && !Number.isNaN(level)) return level;
  // By this property of TLC, a module asks whether `A \cdot B` is evaluated.
  if (name === "-Dtlc2.tool.impl.Tool.cdot") return tlaString("true");
  if (name === "config") {
    return recordOf({ mode: tlaString(run.mode), worker: 1, deadlock: checksDeadlock });
  }
  if (name !== null && figures !== null) {
    if (name === "stats") return recordOf({ ...figures });
    if (Object.hasOwn(figures, name)) return figures[name as keyof Figures];
  }
  if (name === "level") {
    throw new EvaluationError(
      'The operator TLCGet is not supported for "level" in a temporal formula: a behaviour need ' +
        "not take the shortest way to a state.",
    );
  }
  if (typeof key === "number") {
    throw new EvaluationError(
      `The operator TLCGet is not supported for numbers: register ${key} holds what TLCSet wrote ` +
        "last, which depends on the order in which states are visited.",
    );
  }
  throw new EvaluationError(
    "The operator TLCGet is not supported here: its value depends on the run of the checker, " +
      "not on the state.",
  );
}

/** `TLCGet(key)'`: the next state is one level deeper. */
export function tlcGetNext(key: Value): Value {
  const value = tlcGet(key);
  return key instanceof TlaString && key.text === "level" ? (value as number) + 1 : value;
}
