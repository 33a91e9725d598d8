/** Seeded histories of a queue with distinct values: correct ones, and spoilt ones. */
import type { Data, Operation, QueueInput } from "../../linearizability/index.ts";

export type QueueOperation = Operation<QueueInput, Data>;

export interface QueueLoad {
  readonly operations: number;
  readonly clients: number;
  /** The share of enqueues. */
  readonly enqueues?: number;
  /** The share of operations without a response. Half of them take effect. */
  readonly lost?: number;
  /** So many moments have the same time. */
  readonly tick?: number;
}

/** Each operation takes effect at a random moment while it is open. */
export function queueHistory(load: QueueLoad, random: () => number): QueueOperation[] {
  const { operations, clients, enqueues = 0.5, lost = 0, tick = 1 } = load;
  const history: QueueOperation[] = [];
  const items: Data[] = [];
  const open = new Map<number, { at: number; output?: Data }>();
  for (let moment = 0; history.length < operations || open.size > 0; moment++) {
    const [client, now] = [Math.floor(random() * clients), Math.floor(moment / tick)];
    const call = open.get(client);
    if (call === undefined) {
      if (history.length === operations) continue;
      const input: QueueInput =
        random() < enqueues ? { kind: "enqueue", value: history.length } : { kind: "dequeue" };
      open.set(client, { at: history.length });
      history.push({ process: `p${client}`, input, invoked: now, response: null });
      continue;
    }
    const operation = history[call.at] as QueueOperation;
    if (random() < lost / 2) open.delete(client);
    else if (call.output === undefined) {
      if (operation.input.kind === "enqueue") items.push(operation.input.value);
      call.output = operation.input.kind === "enqueue" ? null : (items.shift() ?? null);
    } else {
      history[call.at] = { ...operation, response: { at: now, output: call.output } };
      open.delete(client);
    }
  }
  return history;
}

export function answering(operation: QueueOperation, output: Data): QueueOperation {
  return { ...operation, response: operation.response && { ...operation.response, output } };
}

/** The history after one random change, which may or may not make it wrong. */
export function spoilt(history: readonly QueueOperation[], random: () => number): QueueOperation[] {
  const below = (count: number): number => Math.floor(random() * count);
  const dequeues = history.filter((it) => it.input.kind === "dequeue" && it.response !== null);
  const [one, other] = [dequeues[below(dequeues.length)], dequeues[below(dequeues.length)]];
  const any = history[below(history.length)];
  const outputOf = (it: QueueOperation | undefined): Data => it?.response?.output as Data;
  const shift = below(25) - 12;
  const changes: readonly ((it: QueueOperation) => QueueOperation | [])[] = [
    (it) => (it === one || it === other ? answering(it, outputOf(it === one ? other : one)) : it),
    (it) => (it === one ? answering(it, null) : it),
    (it) => (it === one ? answering(it, below(history.length)) : it),
    (it) => (it === any ? [] : it),
    (it) => {
      if (it !== any) return it;
      const response = it.response && { ...it.response, at: it.response.at + shift };
      return { ...it, invoked: it.invoked + shift, response };
    },
  ];
  return history.flatMap(changes[below(changes.length)] as (typeof changes)[number]);
}
