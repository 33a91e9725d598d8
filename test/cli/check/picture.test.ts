/** The picture in the README is what the command draws. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { file, quorate } from "../run.ts";

const PICTURE = "docs/images/figure-8.svg";
const TRACE = "docs/images/figure-8.trace";
const fileOf = (path: string): string =>
  fileURLToPath(new URL(`../../../${path}`, import.meta.url));

it(`${PICTURE} is what replay draws of the trace beside it`, async () => {
  const drawn = file("figure-8.svg", "");
  const { code, stderr } = await quorate(["replay", fileOf(TRACE), "--svg", drawn]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: "" });
  const hint = `renew it: npm run quorate -- replay ${TRACE} --svg ${PICTURE}`;
  expect(readFileSync(drawn, "utf8") === readFileSync(fileOf(PICTURE), "utf8"), hint).toBe(true);
});
