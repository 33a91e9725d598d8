/** The larger checks of the real roster. */
import { expect, it } from "vitest";
import { assertProtocol } from "../../../model-checker/index.ts";
import * as real from "../../../portable/roster.ts";
import { EQUAL, founding, type Rules } from "./founding.ts";
import { joining } from "./joining.ts";

const network = "unordered-duplicating";

it("no two clusters share a store if two founders' stores are wiped, and return", async () => {
  await assertProtocol(founding(EQUAL, ["b", "c"]), { network }, { requireVerified: true });
});

it("a voter has one store, although leaders change while a learner's store is wiped", async () => {
  await assertProtocol(joining(), { network }, { requireVerified: true });
});

it("the check refutes a follower that keeps its first binding against its leader", async () => {
  const afterLetter: Rules["afterLetter"] = (own, ...rest) => {
    const next = real.afterLetter(own, ...rest);
    const stores = { ...next.roster.stores, ...own.roster.stores };
    return { ...next, roster: { ...next.roster, stores } };
  };
  const stubborn = joining({ ...real, afterLetter });
  await expect(assertProtocol(stubborn, { network })).rejects.toMatchObject({
    property: expect.stringContaining("by the same store"),
  });
});
