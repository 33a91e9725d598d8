/** Without any one clause of the contract, and what implies it, the proof fails. */
import { afterAll, describe, expect, it } from "vitest";
import { close, isProved, real, withoutClause } from "./chain.ts";
import { NEEDED } from "./needed-clauses.ts";

afterAll(close);

/** By the invariant, a follower that knows no leader has no reads. So either clause would do. */
const IMPLIED_BY = new Map([["startsWithoutReads", "startsWithoutLeader"]]);

describe.each(Object.entries(NEEDED))("%s", { timeout: 600_000 }, (title, clauses) => {
  it("is proved", async () => expect(await isProved(title, real)).toBe(true));

  it.each(clauses)("is not without %s", async (clause) => {
    const stronger = IMPLIED_BY.get(clause);
    let sources = real;
    if (stronger !== undefined) {
      sources = withoutClause(stronger);
      expect(await isProved(title, sources)).toBe(true);
    }
    expect(await isProved(title, withoutClause(clause, sources))).toBe(false);
  });
});
