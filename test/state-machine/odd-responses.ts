/** Responses that are more than plain JSON, and a machine that gives them. */
import * as fc from "fast-check";

const nested = (depth: number) =>
  Array.from({ length: depth }).reduce((inner: unknown) => [inner], null);

function cycle() {
  const list: unknown[] = [];
  list.push({ list });
  return list;
}

function revoked() {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

class Receipt {
  total = 1;
}

/** No session can store these. */
export const UNSTORABLE: Record<string, () => unknown> = {
  undefined: () => undefined,
  NaN: () => Number.NaN,
  bigint: () => 1n,
  "a Date in a field": () => ({ at: new Date(0) }),
  "a Map": () => new Map([[1, 2]]),
  bytes: () => new Uint8Array(2),
  "an instance": () => new Receipt(),
  "a function": () => [cycle],
  "an undefined item": () => ({ a: { b: [undefined] } }),
  "a hole": () => new Array(1),
  "a cycle": cycle,
  "501 levels": () => nested(501),
  "100,000 levels": () => nested(100_000),
  "a revoked proxy": () => ({ draft: revoked() }),
  "a getter that throws": () => ({
    get total() {
      throw new Error("not loaded");
    },
  }),
};

/** Each makes a response. Every server must get its own copy. */
export const anyResponse = fc.oneof(
  fc.constantFrom(
    ...Object.values(UNSTORABLE),
    () => ({ refund: -0 }),
    () => nested(500),
  ),
  fc
    .anything({ withBigInt: true, withDate: true, withMap: true, withSet: true, maxDepth: 2 })
    .map((value) => () => structuredClone(value)),
);

/** Counts in place how often each command has run. The command `N` gets the response number N. */
export function tally(responses: readonly (() => unknown)[]) {
  return {
    initial: [] as number[],
    apply(runs: number[], command: string) {
      const at = Number(command);
      runs[at] = (runs[at] ?? 0) + 1;
      return { state: runs, response: responses[at]!() as null };
    },
    snapshot: (runs: number[]) => JSON.stringify(runs),
    restore: (text: string) => JSON.parse(text) as number[],
  };
}
