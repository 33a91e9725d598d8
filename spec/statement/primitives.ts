/** The functions of the statements that are outside the subset of TypeScript which is proved. */

import { type Durable, type KernelConfig, recover } from "../../kernel/index.ts";
import { type KeptFailure, RepeatedFailure } from "../../state-machine/session-failures.ts";
import { sameData } from "./same-data.ts";

/** Whether two values are equal at every depth. */
export const isSame = <T>(a: T, b: T): boolean => sameData(a, b);

/** Whether `recover` returns. It throws for invalid settings, and for a malformed disk. */
export function canRecover(config: KernelConfig, disk: Durable): boolean {
  try {
    recover(config, disk);
    return true;
  } catch {
    return false;
  }
}

/** Gives `work` a function that returns `result`, and counts how often `work` calls it. */
export function countCalls<Result, Value>(
  result: Result,
  work: (counted: () => Result) => Value,
): { readonly value: Value; readonly calls: number } {
  let calls = 0;
  const value = work(() => {
    calls += 1;
    return result;
  });
  return { value, calls };
}

/** The result of `work`, or that of `instead` if a session throws a failure that it has stored. */
export function unlessItFails<Value>(
  work: () => Value,
  instead: (failure: KeptFailure) => Value,
): Value {
  try {
    return work();
  } catch (error) {
    if (error instanceof RepeatedFailure) return instead(error.failure);
    throw error;
  }
}
