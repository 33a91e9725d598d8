/** The reference of `startServer` says what its types say. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT, read } from "./tools/all-pages.ts";
import { serverOptionsPage } from "./tools/server-options.ts";

const PAGE = "docs/server-options.md";

it("the page is generated from today's types", () => {
  const page = serverOptionsPage();
  if (process.env["QUORATE_REWRITE"]) writeFileSync(join(ROOT, PAGE), page);
  expect(read(PAGE), "renew it with QUORATE_REWRITE=1").toBe(page);
});
