/** Our checker of protocols, on the real rules of `portable/roster.ts`. */
import { expect, it } from "vitest";
import { assertProtocol } from "../../../model-checker/index.ts";
import * as real from "../../../portable/roster.ts";
import { bounds, EQUAL, founding, type Lists, type Rules, THREE } from "./founding.ts";

const VERIFIED = { requireVerified: true };
const NO_CRASH = { ...bounds, crashes: 0 };

it.each<[string, Lists, string[]]>([
  ["a founder's store is wiped, and returns", EQUAL, ["c"]],
  ["a list lacks a founder", { ...EQUAL, a: ["a", "b"] }, ["c"]],
  ["two lists lack a founder", { a: ["a", "b"], b: ["a", "b"], c: THREE }, ["b"]],
  ["one server founds a cluster alone", { a: ["a"], b: THREE, c: ["b", "c"] }, ["a"]],
])("no two clusters share a store if %s", async (_, lists, wiped) => {
  await assertProtocol(founding(lists, wiped), bounds, VERIFIED);
});

it("founders with equal lists never refuse each other", async () => {
  const protocol = founding(EQUAL, []);
  const always: typeof protocol.always = {
    "no objection": {
      over: "step",
      holds: ({ before, event }) =>
        event.kind !== "message" ||
        real.objectionTo(before.own, event.from, event.message, false) === null,
    },
  };
  await assertProtocol({ ...protocol, always }, bounds, VERIFIED);
});

it("two founders both take part in the end", async () => {
  const protocol = founding({ a: ["a", "b"], b: ["a", "b"] }, []);
  const eventually: typeof protocol.eventually = {
    "it takes part": { over: "process", holds: ({ own }) => !own.founding },
  };
  await assertProtocol({ ...protocol, eventually }, bounds, VERIFIED);
});

it("the check refutes a founder that takes part as soon as it has met all others", async () => {
  const afterLetter: Rules["afterLetter"] = (...call) => {
    const { name, roster, founding } = real.afterLetter(...call);
    return roster.origin ? { name, roster } : { name, roster, founding };
  };
  const hasty = founding(EQUAL, ["c"], { ...real, afterLetter });
  await expect(assertProtocol(hasty, NO_CRASH, VERIFIED)).rejects.toMatchObject({
    property: expect.stringContaining("agree on all stores"),
  });
});
