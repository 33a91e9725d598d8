/** Keys and digests are stored in checkpoints and traces, so every runtime must agree on them. */
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { digestOf, keyOf } from "../../../model-checker/search/canonical.ts";
import { anyText } from "../../tools/any-text.ts";

test("a digest is the beginning of SHA-256 (FIPS 180-4, example of one block)", () => {
  expect(digestOf("abc")).toBe("ba7816bf8f01");
  expect(keyOf("abc")).toEqual([0xbf1678ba | 0, 0xeacf018f | 0]);
});

test("keys and digests are the same without node:crypto, as in a browser", async () => {
  const builtin = vi.spyOn(process, "getBuiltinModule").mockReturnValue(undefined);
  const secondInstance = "../../../model-checker/search/canonical.ts?without-node";
  const browser = await import(secondInstance);
  expect(builtin).toHaveBeenCalledWith("node:crypto");
  builtin.mockRestore();
  await fc.assert(
    fc.property(anyText({ maxLength: 300 }), (text) => {
      expect([browser.keyOf(text), browser.digestOf(text)]).toEqual([keyOf(text), digestOf(text)]);
    }),
  );
});
