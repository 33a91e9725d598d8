/** Random protocols with classes and Sets, against the reference search on a twin in plain data. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import {
  checkProtocol,
  explore,
  referenceModel as publicModel,
} from "../../../model-checker/index.ts";
import { referenceModel } from "../../../model-checker/protocol/reference-model.ts";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";
import { type RandomProtocol, randomProtocol } from "./random-protocol.ts";

type Event = Parameters<RandomProtocol["step"]>[2];
const MAX_STATES = 500;

/**
 * A process remembers its senders in order, and acts as if the last new one had sent each message.
 * With `forgetsOrder`, it keeps them as the keys of a record, whose order no search counts.
 */
function plainTwin(base: RandomProtocol, forgetsOrder = false): AnyProtocol {
  const kept = (names: readonly string[]) =>
    forgetsOrder ? Object.fromEntries(names.map((it) => [it, true])) : names;
  const fresh = { mode: 0, senders: kept([]) };
  return {
    ...base,
    processes: Object.fromEntries(Object.keys(base.processes).map((name) => [name, fresh])),
    restart: (_name, { senders }: typeof fresh) => ({ mode: 0, senders }),
    step(name, { mode, senders: known }: typeof fresh, event: Event) {
      const before: readonly string[] = Array.isArray(known) ? known : Object.keys(known);
      const isNew = "from" in event && !before.includes(event.from);
      const senders = isNew ? [...before, event.from] : before;
      const seen = "from" in event ? { ...event, from: senders.at(-1)! } : event;
      const result = base.step(name, { mode, heard: null }, seen);
      return result && { ...result, next: { mode: result.next.mode, senders: kept(senders) } };
    },
  };
}

class Node {
  cell = { mode: 0n, unused: undefined };
  byName: Map<string, Node["cell"]>;
  senders = new Set<string>();

  constructor(name: string) {
    this.byName = new Map([[name, this.cell]]);
  }

  get mode(): number {
    return Number(this.cell.mode);
  }
}

function ordinaryTwin(base: RandomProtocol): AnyProtocol {
  const inBytes = <T extends { message: string }>(it: T) => ({
    ...it,
    message: Buffer.from(it.message),
  });
  return {
    ...base,
    processes: Object.fromEntries(Object.keys(base.processes).map((it) => [it, new Node(it)])),
    packets: (base.packets ?? []).map(inBytes),
    byzantineMessages: (name) =>
      base.byzantineMessages!(name).map((it) => ({
        ...inBytes(it),
        quotes: (it.quotes ?? []).map(inBytes),
      })),
    restart: (name, { senders }: Node) => Object.assign(new Node(name), { senders }),
    step(name, node: Node, event: Event) {
      const from = "from" in event && [...node.senders.add(event.from)].at(-1);
      const seen = "from" in event ? { ...event, from, message: String(event.message) } : event;
      const result = base.step(name, { mode: node.mode, heard: null }, seen as Event);
      if (result === null) return null;
      node.byName.get(name)!.mode = BigInt(result.next.mode);
      return { ...result, next: node, sent: (result.sent ?? []).map(inBytes) };
    },
  };
}

const switches = fc.record({
  symmetry: fc.boolean(),
  exact: fc.boolean(),
  reduce: fc.constantFrom(false, true, "at once" as const),
});

test("symmetry, reductions and random runs agree with the reference search", async () => {
  const seen = { exhausted: 0, limit: 0, violated: 0 };
  await fc.assert(
    fc.property(randomProtocol, switches, async ({ protocol, bounds }, options) => {
      const oracle = explore(
        referenceModel(plainTwin(protocol), bounds, options.symmetry),
        MAX_STATES,
      );
      seen[oracle.verdict] += 1;
      if (oracle.verdict === "limit") return;
      const ordinary = ordinaryTwin(protocol);
      const result = await checkProtocol(ordinary, bounds, options);
      expect(result.verdict).toBe(oracle.verdict);
      expect(result.violation?.steps.length).toBe(oracle.violation?.steps.length);
      const random = await checkRandomly(ordinary, bounds, { seed: 1, runs: 5, steps: 20 });
      if (oracle.verdict === "violated") return;
      expect([random.verdict, result.unreached]).toEqual(["tested", oracle.unreached]);
      if (options.reduce !== false) return;
      const { distinct } = explore(publicModel(ordinary, bounds, options.symmetry));
      expect(distinct).toBe(oracle.distinct);
      // If the protocol ignores who sent a message, the order of the senders makes no new state.
      // Two kinds of bounds count equal messages, so a search under them keeps every order.
      const { mergeEqual, byzantine = [], messages } = bounds;
      const keepsOrders =
        mergeEqual ||
        (byzantine.length > 0 && messages !== undefined) ||
        result.notes.some((it) => it.startsWith("Each order of a Set"));
      const twin = referenceModel(plainTwin(protocol, !keepsOrders), bounds, options.symmetry);
      expect(result.distinct).toBe(keepsOrders ? oracle.distinct : explore(twin).distinct);
    }),
    { numRuns: 100 },
  );
  expect(Math.min(seen.exhausted, seen.violated)).toBeGreaterThan(8);
});

test("threads and a checkpoint change no count", async () => {
  const protocol: AnyProtocol = {
    processes: Object.fromEntries([..."abcdefg"].map((name) => [name, new Set()])),
    inputs: () => [1n, 2n],
    step: (_name, set: Set<unknown>, event) => ({ next: set.add("input" in event && event.input) }),
    always: { small: { over: "process", holds: (set: Set<unknown>) => set.size < 3 } },
  };
  const blocks: Int32Array<ArrayBuffer>[] = [];
  const checkpoint = {
    isUsed: false,
    read: () => blocks.shift()!,
    write: (block: Int32Array) => void blocks.push(block.slice()),
  };
  const options = { reduce: false, threadsFrom: 0, checkpoint };
  await checkProtocol(protocol, {}, { ...options, threads: 1, maxStates: 5000 });
  checkpoint.isUsed = true;
  const result = await checkProtocol(protocol, {}, { ...options, threads: 2 });
  expect(result).toMatchObject({ verdict: "exhausted", gaps: [], distinct: 5 ** 7 });
});
