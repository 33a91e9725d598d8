/** Proposals in batches: one write, few messages, and all commands or none. Thesis §10.2.2. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Event } from "../../kernel/index.ts";
import { append, appendAll, emptyVector } from "../../kernel/vector.ts";
import {
  acknowledgedBy,
  command,
  happens,
  leaderOf,
  leaderRoleOf,
  persistOf,
  propose,
  sent,
  server,
} from "./build.ts";

const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);
const batch = (commands: unknown) => ({ kind: "propose-batch", commands }) as Event;

describe("a batch", () => {
  it("takes one write, and one message to each peer", () => {
    const result = happens(leader, batch(["a", "b", "c"]));
    const entries = [command(2, 1, "a"), command(3, 1, "b"), command(4, 1, "c")];
    expect(persistOf(result)).toMatchObject({ replaceFrom: 2, entries, lastIndex: 4 });
    expect(sent(result)).toMatchObject([
      { to: "n2", entries },
      { to: "n3", entries },
    ]);
  });

  it("is split into messages as their limit demands", () => {
    const result = happens(leader, batch(["a", "b", "c"]), { maxEntriesPerMessage: 2 });
    expect(sent(result).filter(({ to }) => to === "n2")).toMatchObject([
      { prevLogIndex: 1, entries: [{ index: 2 }, { index: 3 }] },
      { prevLogIndex: 3, entries: [{ index: 4 }] },
    ]);
  });

  it("is taken exactly if each command would be, and then leaves the same log", async () => {
    const commands = fc.array(fc.string({ maxLength: 4 }), { minLength: 1, maxLength: 70 });
    const limits = fc.record({
      maxCommandChars: fc.integer({ min: 3, max: 6 }),
      maxUncommittedChars: fc.nat(60),
    });
    await fc.assert(
      fc.property(commands, limits, (all, options) => {
        let [singly, isRefused] = [leader, false];
        for (const text of all) {
          const result = happens(singly, propose(text), options);
          isRefused ||= persistOf(result) === undefined;
          singly = result.state;
        }
        const expected = isRefused ? leader : singly;
        const { state } = happens(leader, batch(all), options);
        expect(state.log).toEqual(expected.log);
        expect(leaderRoleOf(state).uncommittedChars).toBe(leaderRoleOf(expected).uncommittedChars);
      }),
    );
  });

  const transferring = happens(leader, { kind: "transfer-leadership", to: "n2" }).state;
  it.each([
    ["malformed", leader, []],
    ["malformed", leader, "ab"],
    ["malformed", leader, undefined],
    ["malformed", leader, ["a", 1]],
    ["malformed", leader, new Array(2)],
    ["not-leader", server(), ["a"]],
    ["transferring", transferring, ["a"]],
    ["too-large", leader, ["a", "long"]],
    ["overloaded", leader, ["abc", "abc"]],
  ])("is rejected as a whole: %s (%#)", (reason, state, commands) => {
    const result = happens(state, batch(commands), { maxCommandChars: 3, maxUncommittedChars: 5 });
    expect(result.state).toBe(state);
    expect(result.effects).toMatchObject([{ kind: "reject", request: "propose-batch", reason }]);
  });
});

it("a vector has the same shape, whether its elements came together or one by one", async () => {
  await fc.assert(
    fc.property(fc.nat(1100), fc.array(fc.nat(100), { maxLength: 20 }), (start, sizes) => {
      let [together, singly] = [emptyVector<number>(start), emptyVector<number>(start)];
      for (const size of sizes) {
        const values = Array.from({ length: size }, (_, i) => together.length + i);
        together = appendAll(together, values);
        singly = values.reduce(append, singly);
      }
      expect(together).toEqual(singly);
    }),
  );
});
