/**
 * Random bursts of commands on a machine that changes in place. Each response, read and snapshot
 * must show what a machine without faults would, while commands are held, fail or are revoked.
 */
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { StateMachine } from "../../../state-machine/index.ts";
import { storeOf } from "../parts.ts";
import { cluster } from "./cluster.ts";

const sink = (): number => 1 + sink();

/** The states that contained a revoked command when a server showed them, or stored them. */
const revoked: string[][] = [];

function shown(state: string[]): string[] {
  if (state.includes("sink")) revoked.push([...state]);
  return state;
}

/** "throw" fails before it changes the state. "sink" fails after that, and is taken back. */
const list = (): StateMachine<string[], string[]> => ({
  initial: [],
  apply(state, command) {
    if (command === "throw") throw new Error("refused");
    state.push(command);
    if (command === "sink") sink();
    return { state, response: state };
  },
  snapshot: (state) => JSON.stringify(shown(state)),
  restore: JSON.parse,
});

/** Beside another text of `apply`, the leader also holds each success until its outcome record. */
const reworded = (): ReturnType<typeof list> => ({
  ...list(),
  apply: (...given) => list().apply(...given),
});

const bursts = fc.array(fc.constantFrom("add", "add", "throw", "sink"), { minLength: 2 });

it.each([
  ["one text of apply", list],
  ["two texts of apply", reworded],
])(
  "no response, read or snapshot shows a later or a revoked command, with %s",
  async (_, other) => {
    const { all, disks } = await cluster([list(), other(), list()], { onApplied: shown });
    // A rebuild then spans many batches of inputs.
    for (const disk of disks.values()) {
      const store = storeOf(disk);
      const read = store.readSnapshot.bind(store);
      store.readSnapshot = (snapshot) => sleep(10).then(() => read(snapshot));
    }
    const expected: string[] = [];
    const property = fc.property(bursts, fc.boolean(), async (commands, hasSnapshot) => {
      if (hasSnapshot) await all.n1.takeSnapshot();
      let isOver = false;
      const reading = [all.n1, all.n2].map(async (server) => {
        while (!isOver) shown(await server.read());
      });
      const told = commands.map((it) => all.n1.propose(it).catch((error) => error._tag));
      const snapshot = Promise.race(told).then(async () => hasSnapshot && all.n1.takeSnapshot());
      const answers = Promise.all(told).finally(() => {
        isOver = true;
      });
      const wanted = commands.map((it) => {
        if (it !== "add") return "MachineFailed";
        expected.push(it);
        return [...expected];
      });
      expect((await Promise.all([answers, snapshot, ...reading]))[0]).toEqual(wanted);
      expect(revoked).toEqual([]);
    });
    await fc.assert(property, { numRuns: 25, endOnFailure: true });
  },
);
