/** A stored machine that stops its server gives a message of the manual's table. */
import { expect, it } from "vitest";
import { type Diagnosis, WAYS_OUT } from "../../../shell/base/codes.ts";
import { sqliteMachine } from "../../../shell/index.ts";
import { hosts } from "./hosts.ts";

const machineOf = (file: string, version = 0) => sqliteMachine({ file, version, apply: () => 0 });
const waysOut = ({ message, code }: Diagnosis) => (code ? WAYS_OUT[code] : [message]);

function lackRoom(): never {
  throw Object.assign(new Error("no room"), { code: "ENOSPC", syscall: "write" });
}

it("if its disk is full at a command", async () => {
  const shop = await hosts((file) => ({ ...machineOf(file), apply: lackRoom }));
  const server = await shop.found();
  await expect(server.propose("1")).rejects.toThrow();
  expect(waysOut(await server.failed)).toContain("mend-disk");
});

it("if its disk is full at an image", async () => {
  const shop = await hosts((file) => ({ ...machineOf(file), install: lackRoom }));
  await (await shop.found()).propose("1");
  await shop.compact("n1");
  const joiner = await shop.start("n2");
  await shop.add("n2");
  expect(waysOut(await joiner.failed)).toContain("mend-disk");
});

it("if it lacks the version in force", async () => {
  const shop = await hosts((file) => machineOf(file, 1));
  await (await shop.found()).propose("1");
  const rolledBack = shop.start("n1", {}, machineOf(shop.fileOf("n1")));
  expect(await rolledBack.catch(waysOut)).toContain("right-code");
});
