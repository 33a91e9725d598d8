/** Reads the file of a run in one way for `quorate replay` and the explorer. */
import { customScope } from "../catalog/scopes/custom.ts";
import { unlimited } from "../trace/prefix.ts";
import {
  isTrace,
  parseSchedule,
  parseTrace,
  type Trace,
  type TraceSyntaxError,
} from "../trace/trace.ts";

/** Parses a trace. A bare list of actions runs on the cluster of `check --from`. */
export function parseRun(text: string): Trace | TraceSyntaxError {
  const actions = isTrace(text) ? [] : parseSchedule(text);
  if ("fault" in actions) return actions;
  if (actions.length === 0) return parseTrace(text);
  const changes = actions.flatMap(({ text }) => {
    const [kind, , target = ""] = text.split(/\s+/);
    return kind === "configure" ? [target] : [];
  });
  return { property: null, bounds: { ...unlimited(customScope.bounds, 0), changes }, actions };
}
