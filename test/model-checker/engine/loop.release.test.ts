/** The inner loop is committed as WebAssembly, which must be that of its sources. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { COMPILED_LOOP, compileLoop } from "../../tools/compile-loop.ts";

test("the committed loop is what its sources compile to", () => {
  const isCurrent = readFileSync(COMPILED_LOOP, "utf8") === compileLoop();
  expect(isCurrent, "run `npm run build:loop`").toBe(true);
});
