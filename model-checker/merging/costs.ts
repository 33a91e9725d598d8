/** Estimates which of the user's functions the closure has to call most often. */
import type { CallTable } from "./call-table.ts";
import type { Variants } from "./variants.ts";

export interface FunctionCost {
  /** As the user knows the function, such as `step`. */
  readonly title: string;
  /** The calls that it needs with the variants known so far. The closure may find more. */
  readonly calls: number;
  /** The calls that it would need if each value had only one order. */
  readonly callsInOneOrder: number;
}

/** Null for an empty table. This looks at every call of the table. */
export function costliestIn(table: CallTable, variants: Variants): FunctionCost | null {
  const costs = new Map<string, { title: string; calls: number; callsInOneOrder: number }>();
  for (let call = 0; call < table.size; call++) {
    const { title, parameters } = table.functionOf(call);
    let combinations = 1;
    for (let at = 0; at < parameters.length; at++) {
      if (parameters[at] === "value") combinations *= variants.countOf(table.argumentOf(call, at));
    }
    const cost = costs.get(title) ?? { title, calls: 0, callsInOneOrder: 0 };
    cost.calls += combinations;
    cost.callsInOneOrder += 1;
    costs.set(title, cost);
  }
  return [...costs.values()].sort((a, b) => b.calls - a.calls)[0] ?? null;
}
