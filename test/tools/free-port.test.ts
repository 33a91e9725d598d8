/** Test files run in several processes at once, and must not get the same ports. */
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { freePort } from "./free-port.ts";

/** Asks for a range in a new process, whose search begins at the lowest range. */
const OTHER_PROCESS = `
  import { freePort } from ${JSON.stringify(import.meta.resolve("./free-port.ts"))};
  Math.random = () => 0;
  console.log(await freePort());`;

it("another process gets another range, although no server listens on ours", async () => {
  const { random } = Math;
  Math.random = () => 0;
  const asked = freePort();
  Math.random = random;
  const ours = await asked;
  const words = ["--input-type=module", "--eval", OTHER_PROCESS];
  const theirs = Number(execFileSync(process.execPath, words, { encoding: "utf8" }));
  expect(Math.abs(theirs - ours)).toBeGreaterThan(4);
});
