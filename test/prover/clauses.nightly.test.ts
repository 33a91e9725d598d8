/** Without any one clause of the contract, the proof fails. */
import { afterAll, describe, expect, it } from "vitest";
import { close, isProved, real, withoutClause } from "./chain.ts";
import { NEEDED } from "./needed-clauses.ts";

afterAll(close);

describe.each(Object.entries(NEEDED))("%s", { timeout: 600_000 }, (title, clauses) => {
  it("is proved", async () => expect(await isProved(title, real)).toBe(true));

  it.each(clauses)("is not without %s", async (clause) => {
    expect(await isProved(title, withoutClause(clause))).toBe(false);
  });
});
