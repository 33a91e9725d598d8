/** Histories of `jepsen.independent`, in which every value is a pair: `[key value]`. */
import { type Data, sameData } from "../data.ts";
import type { Call, HistoryError } from "./events.ts";

function isPair(value: Data | undefined): value is readonly [Data, Data] {
  return Array.isArray(value) && value.length === 2 && value[0] !== null;
}

/** Splits the `[key value]` pairs of `jepsen.independent`: each key is an object of its own. */
export function independentCalls(calls: readonly Call[]): readonly Call[] | HistoryError {
  const split: Call[] = [];
  for (const { invoke, ok } of calls) {
    if (!isPair(invoke.value) || invoke.key !== undefined) {
      return { line: invoke.line, fault: "expected the value [key value], and no other key" };
    }
    const [name, value] = invoke.value;
    const key = JSON.stringify(name);
    let answer: Data | undefined;
    if (ok?.value !== undefined) {
      if (!isPair(ok.value) || !sameData(ok.value[0], name)) {
        return { line: ok.line, fault: `expected the value [${key} value]` };
      }
      answer = ok.value[1];
    }
    split.push({ invoke: { ...invoke, key, value }, ok: ok && { ...ok, key, value: answer } });
  }
  return split;
}

/** Refuses pairs that were not split: as values of one object they would get a wrong verdict. */
export function unsplitPairs(calls: readonly Call[]): HistoryError | null {
  if (!calls.every(({ invoke }) => invoke.key === undefined && isPair(invoke.value))) return null;
  const keyedCall = calls.find(({ invoke: { f, value } }) => {
    const [key, inner] = value as readonly [Data, Data];
    if (f === "cas") return !Array.isArray(key) && Array.isArray(inner);
    return f !== "write" && f !== "enqueue";
  });
  if (keyedCall === undefined) return null;
  const advice = "use quorate linearizability --independent, or give each operation a key";
  return { line: keyedCall.invoke.line, fault: `the values look like [key value]: ${advice}` };
}
