/** Under Jest, one server may have objects of another realm where its peer has restored ones. */
import { runInNewContext, runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { fingerprintOf, finished, Meter } from "../../state-machine/seals/fingerprint.ts";
import { Responses } from "../../state-machine/seals/responses.ts";

function hashesOf(value: unknown) {
  const responses = new Responses();
  responses.add(1, value);
  return [finished(fingerprintOf(value, ["field"], new Meter())), responses.byIndex];
}

it.each(["{ a: 1 }", "new Map([[1, 2]])", "new Set([1])", "new Date(5)", "new Uint8Array([7])"])(
  "%s has the same hashes in each realm",
  (value) => {
    const source = `({ field: ${value} })`;
    expect(hashesOf(runInNewContext(source))).toEqual(hashesOf(runInThisContext(source)));
  },
);
