/** These take two lost disks or a change of members, which the model of a restore lacks. */
import { expect, it } from "vitest";
import { unheardVoters } from "../../../shell/identity/invitation.ts";

const word = (directory: string, mustHear = {}) => ({ directory, mustHear });

it("an empty server also waits for a voter that its inviter does not know yet", () => {
  const heard = { n1: word("a", { n2: "" }), n2: word("b", { n1: "", n4: "d" }) };
  expect(unheardVoters({ from: "n1", heard })).toEqual(["n4"]);
  expect(unheardVoters({ from: "n1", heard: { ...heard, n4: word("d") } })).toEqual([]);
});

it("the word of a voter does not count if another knows that it has lost its disk", () => {
  const heard = { n1: word("a", { n2: "", n3: "" }), n2: word("b", { n3: "c" }), n3: word("new") };
  expect(unheardVoters({ from: "n1", heard })).toEqual(["n3"]);
});
