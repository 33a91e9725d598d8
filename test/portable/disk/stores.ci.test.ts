/** Our stores on files, with a fault or a power cut at each of their system calls. */
import { expect, it } from "vitest";
import { canJudge, FILE_STORE, PRINTED_STORES, verdictsOn } from "./verdicts.ts";

const KINDS = ["power cut", "error", "short", "full", "kill"];

it("the judge finds the store that the manual prints", () => {
  expect(PRINTED_STORES.map(({ path }) => path)).toContain("docs/portable.md");
});

it.runIf(canJudge).each([{ path: "fileStore", source: FILE_STORE }, ...PRINTED_STORES])(
  "the store of $path keeps each acknowledged command, and refuses to open only if it is damaged",
  async ({ source }) => {
    const verdicts = await verdictsOn(source);
    // A flipped bit may also be harmless.
    expect(verdicts.filter((it) => it !== "flipped bit: whole")).toEqual([
      ...KINDS.map((kind) => `${kind}: whole`),
      "flipped bit: refused",
    ]);
  },
);
