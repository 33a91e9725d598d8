/** Finds a model that returns `[ok && next]`: for a wrong response, it goes on from `false`. */
import { type History, type Model, unknown } from "../linearizability/index.ts";
import { unlessThrows } from "../shell/base/error-message.ts";
import type { Finding } from "./agreement.ts";
import { shown } from "./format.ts";

/** `false` is no state of the model if it cannot follow the same command without a response. */
export function findFalseState<R>(
  model: Model<unknown, string, R>,
  history: History<string, R>,
): Finding | null {
  const states = new Map<unknown, unknown>();
  for (const { input, response } of history.toSorted((a, b) => a.invoked - b.invoked)) {
    const key = model.partition?.(input);
    const state = states.has(key) ? states.get(key) : model.initial;
    const after = (output: R | typeof unknown): unknown[] =>
      unlessThrows(() => [...model.step(state, input, output)]) ?? [];
    const next = after(response === null ? unknown : response.output);
    if (next.length === 0) return null;
    states.set(key, next[0]);
    if (next[0] !== false) continue;
    const possible = after(unknown);
    const mayBeFalse = (it: unknown): boolean =>
      !["number", "string", "object"].includes(typeof it);
    if (possible.length === 0 || [state, ...possible].some(mayBeFalse)) continue;
    const what = `${model.name} returns [false] for ${input} -> ${shown(response?.output)}`;
    return { rule: "Your Model", what, details: ["For a wrong response, let `step` return []"] };
  }
  return null;
}
