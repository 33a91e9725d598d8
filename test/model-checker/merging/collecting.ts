import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";

export type Replies = Record<string, number>;

/** Each reply is on its way to `x`, which keeps them in a record, and then judges that record. */
export function collecting(replies: Replies, isBad: (got: Replies) => boolean): AnyProtocol {
  const senders = Object.keys(replies);
  const hasAll = (state: unknown) => Object.keys(Object(state).got ?? {}).length === senders.length;
  return {
    processes: { x: { got: {} }, ...Object.fromEntries(senders.map((name) => [name, 0])) },
    packets: senders.map((from) => ({ from, to: "x", message: replies[from] })),
    inputs: (_name, state) => (hasAll(state) ? ["decide"] : []),
    step(_name, { got }: { got: Replies }, event) {
      if (event.kind === "input") return { next: { got, isBad: isBad(got) } };
      return { next: { got: { ...got, [event.from]: event.message } } };
    },
    always: { "nothing is bad": { over: "process", holds: (it) => !Object(it).isBad } },
  };
}

/** The replies of `names` are bad only in the order `unlucky`. */
export function withUnluckyOrder(names: string, unlucky: string): AnyProtocol {
  const replies = Object.fromEntries([...names].map((name) => [name, 1]));
  return collecting(replies, (got) => Object.keys(got).join("") === unlucky);
}
