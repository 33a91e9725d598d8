/** Which writes the limit on the data admits, while others are under way. */
import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { DataLimit } from "../../../service/api/data-limit.ts";
import { serviceMachine } from "../../../service/machine.ts";
import { bareCommand } from "../../../service/machines/cluster.ts";
import type { KeyValueCommand } from "../../../service/machines/key-value-command.ts";
import type { Answer } from "../../../shell/base/task.ts";
import { DONE } from "../../../shell/base/task.ts";

const machine = serviceMachine();

/** A leader that applies its log only when it is told to. */
function leaderWith(maxBytes: number) {
  const limit = new DataLimit(maxBytes, () => {});
  const log: { command: KeyValueCommand; apply: () => void }[] = [];
  let state = machine.initial;
  const server = {
    stale: () => state,
    route: () => ({ role: "leader" }),
    propose: (text: string) => (answer: Answer<void>) => {
      const apply = () => {
        state = machine.apply(state, text, 1).state;
        answer(DONE);
      };
      log.push({ command: JSON.parse(text.slice("bare ".length)), apply });
    },
  };
  const accepts = (command: KeyValueCommand) => {
    const before = log.length;
    const text = bareCommand(JSON.stringify(command));
    limit.submit(server as never, { command, text }, () => {});
    return log.length > before;
  };
  const applyNext = (count: number) => log.splice(0, count).map(({ apply }) => apply());
  return { limit, log, accepts, applyNext, state: () => state };
}

it("a delete frees no room while a put of the same key is under way", () => {
  const { accepts, applyNext } = leaderWith(1000);
  const acceptsPut = (key: string) => accepts({ op: "put", key, value: "x".repeat(886) });
  expect([acceptsPut("aa"), accepts({ op: "delete", key: "aa" })]).toEqual([true, true]);
  applyNext(1);
  expect(acceptsPut("aa")).toBe(true);
  applyNext(1);
  expect([acceptsPut("bb"), accepts({ op: "delete", key: "aa" })]).toEqual([false, true]);
  applyNext(2);
  expect(acceptsPut("bb")).toBe(true);
});

it.each(["follower", "pre-candidate", "candidate"])(
  "a %s queues no write, which it would append unchecked if it won an election first",
  (role) => {
    const route = () => ({ role, leaderId: null });
    const propose = vi.fn(() => () => {});
    const server = { stale: () => machine.initial, route, propose, whyNot: () => null };
    const answer = vi.fn();
    const command = { op: "put", key: "a", value: "b" } as const;
    new DataLimit(1000, () => {}).submit(server as never, { command, text: "" }, answer);
    expect(propose).not.toHaveBeenCalled();
    expect(answer.mock.calls).toMatchObject([[{ error: { _tag: "NotLeader" } }]]);
  },
);

const key = fc.constantFrom("a", "b", "€", '"');
const value = fc.string({ unit: fc.constantFrom("x", "€", "\n"), maxLength: 60, size: "max" });
const write: fc.Arbitrary<KeyValueCommand> = fc.oneof(
  fc.record({ op: fc.constant("put" as const), key, value }),
  fc.record({
    op: fc.constant("compare-and-set" as const),
    key,
    value,
    expected: fc.constant(null),
  }),
  fc.record({ op: fc.constant("delete" as const), key }),
);

const sizeOf = (key: string, value: string) =>
  108 + Buffer.byteLength(JSON.stringify(key) + JSON.stringify(value));

/** The size of the data if each key has the largest of its values. */
function largest(pairs: readonly { key: string; value?: string }[]) {
  const sizes = new Map<string, number>();
  for (const { key, value } of pairs) {
    if (value !== undefined) sizes.set(key, Math.max(sizes.get(key) ?? 0, sizeOf(key, value)));
  }
  return [...sizes.values()].reduce((sum, it) => sum + it, 0);
}

it("a write is refused exactly if the data could exceed the limit with it", async () => {
  const steps = fc.array(fc.oneof(write, write, fc.nat(3)), { maxLength: 40, size: "max" });
  const property = fc.property(fc.integer({ min: 100, max: 900 }), steps, (maxBytes, all) => {
    const { limit, log, accepts, applyNext, state } = leaderWith(maxBytes);
    for (const step of all) {
      const items = [...state().sessions.machine.items.entries()];
      const stored = items.map(([key, { value }]) => ({ key, value }));
      expect(limit.usageIn(state()).bytes).toBe(largest(stored));
      if (typeof step === "number") applyNext(step);
      else {
        const possible = largest([...stored, ...log.map(({ command }) => command), step]);
        expect(accepts(step)).toBe(possible <= maxBytes);
      }
    }
    const restored = machine.restore(machine.snapshot(state()));
    expect(limit.usageIn(restored)).toEqual(limit.usageIn(state()));
  });
  await fc.assert(property);
});
