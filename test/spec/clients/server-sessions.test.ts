/** The lemmas on `server.session()` hold in Node, too. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { sealed } from "../../../spec/clients/identity.ts";
import { tryLemma } from "../../../spec/clients/words.ts";
import {
  senderAttempts,
  senderBegins,
  senderGoesOn,
  tableAdmits,
  tableEvicts,
} from "../../../spec/contract/sessions/server-lemmas.ts";
import { emptySessionTable, useSession } from "../../../state-machine/session-table.ts";

const attempt = fc
  .record({
    applied: fc.nat(9),
    ending: fc.constantFrom("passing", "final", "unknown"),
    isIdempotent: fc.constant(true),
    hasTime: fc.boolean(),
    isRemoved: fc.boolean(),
    isRunning: fc.boolean(),
    isOther: fc.boolean(),
  })
  .filter(({ isRunning, ending }) => !isRunning || ending === "unknown");

it("a session keeps its invariant through retries, doubts and denials", () => {
  const reached = new Set<string>();
  const property = fc.property(fc.array(attempt), (attempts) => {
    const trial = tryLemma(() => {
      let state = senderBegins(7);
      for (const it of attempts) {
        const { sender, next } = senderAttempts(state, it);
        state = next.action === "retry" ? sender : senderGoesOn(sender);
      }
    });
    expect(trial).toMatchObject({ unmet: [], broken: [] });
    for (const it of trial.reached) reached.add(it);
  });
  fc.assert(property, { numRuns: 300 });
  expect([...reached].sort()).toEqual(["deny", "doubt", "retry"]);
});

const header = { client: 7, sequence: 1, since: 0 };

it.each([
  ["repeated", [{ client: 7, sequence: 1, response: 1 }], 0],
  ["expired", [], 1],
])(
  "a retry of a command that has run is %s, by the real table",
  (verdict, sessions, expiredUpTo) => {
    // The code reads the real table, and the clauses read the list.
    const real = sessions.reduce((table, it) => useSession(table, it), emptySessionTable);
    const state = { table: sealed({ ...real }, sessions), expiredUpTo };
    const command = { ...header, hasRun: true, applied: 1 };
    const trial = tryLemma(() => tableEvicts(tableAdmits(state, command, header, 2), command, 1));
    expect(trial).toEqual({ unmet: [], broken: [], reached: [verdict] });
  },
);
