/** Long histories of one register, with busy clients and indeterminate writes. */

import type { Data, History, RegisterInput } from "../../linearizability/index.ts";

/** The parameters of a generated history. */
export interface Load {
  readonly operations: number;
  readonly clients: number;
  /** Writes without response. Every other one takes effect. */
  readonly lost: number;
  /** How many values there are to write. */
  readonly values: number;
  readonly seed?: number;
}

/** A deterministic PRNG (Lehmer's, modulus 2^31 - 1). */
function lehmer(first = 20_141_119): (below: number) => number {
  let seed = first;
  return (below) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
}

/** A linearizable history of a register: each operation takes effect within its interval. */
export function longHistory(load: Load): History<RegisterInput, Data> {
  const pick = lehmer(load.seed);
  const free = Array<number>(load.clients).fill(0);
  const every = Math.floor(load.operations / (load.lost + 1));
  const planned = Array.from({ length: load.operations }, (_, at) => {
    const client = at % load.clients;
    const invoked = (free[client] as number) + pick(1000);
    const effect = invoked + 1 + pick(1000);
    const end = effect + 1 + pick(1000);
    free[client] = end + 1;
    const isLost = load.lost > 0 && at % every === every - 1;
    const isWrite = isLost || pick(2) === 0;
    const input: RegisterInput = isWrite
      ? { kind: "write", value: pick(load.values) }
      : { kind: "read" };
    return {
      process: `c${client}`,
      input,
      invoked,
      effect,
      end,
      isLost,
      isDone: at % 2 === 0 || !isLost,
    };
  });
  let value: Data = null;
  return planned
    .toSorted((a, b) => a.effect - b.effect)
    .map(({ process, input, invoked, end, isLost, isDone }) => {
      if (input.kind === "write" && isDone) value = input.value;
      const output = input.kind === "read" ? value : null;
      return { process, input, invoked, response: isLost ? null : { at: end, output } };
    });
}

/** The history, and at its end a read. */
export function andThenRead(
  history: History<RegisterInput, Data>,
  output: Data,
): History<RegisterInput, Data> {
  const last = Math.max(...history.map((it) => it.response?.at ?? it.invoked));
  const response = { at: last + 2, output };
  return [...history, { process: "late", input: { kind: "read" }, invoked: last + 1, response }];
}
