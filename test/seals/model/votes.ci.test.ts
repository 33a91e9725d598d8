/** Our checker of protocols, on the real seals of one term. */
import { expect, it } from "vitest";
import { check, VERIFIED } from "./check.ts";
import { codeWith } from "./code.ts";
import { SMALL } from "./scopes.ts";

const code = await codeWith();

it.each([
  "a wrong follower",
  "a wrong leader",
  "three different states",
  "a server that is down",
  "two failed replays",
] as const)("all holds with %s", async (name) => {
  expect(await check(SMALL[name], code)).toEqual(VERIFIED);
});
