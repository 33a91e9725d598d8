/** The admission protocol with reordered credentials, which takes millions of states. */
import { expect, it } from "vitest";
import { checkProtocol } from "../../../model-checker/index.ts";
import { type Code, identityProtocol, rightCode } from "./model.ts";
import { checkOf, SCENARIOS } from "./scenarios.ts";

const scenario = {
  ...SCENARIOS["the coordinator changes disks during the bootstrap"],
  messages: 2,
};

it("all holds if the coordinator changes disks, and its credentials come late", async () => {
  const { verdict, violation, unreached } = await checkProtocol(...checkOf(scenario));
  expect([verdict, violation?.property, unreached]).toEqual(["exhausted", undefined, []]);
});

it.each(Object.entries(SCENARIOS).filter(([name]) => /cop(y|ie)|crashes/.test(name)))(
  "all holds if %s, and credentials come late",
  async (_, check) => {
    const { verdict, violation } = await checkProtocol(...checkOf({ ...check, messages: 2 }));
    expect([verdict, violation?.property]).toEqual(["exhausted", undefined]);
  },
);

it.each(Object.entries(SCENARIOS))("no order of keys matters if %s", async (_, check) => {
  const { verdict } = await checkProtocol(identityProtocol(check), { messages: check.messages });
  expect(verdict).toBe("exhausted");
});

it("two clusters are bootstrapped if a late message revives a promise", async () => {
  const meet: Code["meet"] = (self, peer) => {
    const { superseded, ...stored } = self.stored;
    return rightCode.meet({ ...self, stored }, peer);
  };
  const { violation } = await checkProtocol(
    ...checkOf({ ...scenario, hidesTerms: true }, { ...rightCode, meet }),
  );
  expect(violation?.property).toBe("one bootstrap at most gets a majority");
});
