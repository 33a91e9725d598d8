/** The checksum of a text is a part of the format, however a runtime computes it. */
import * as fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import { SEED } from "../tools/seed.ts";

function plainChecksum(json: string, seed: number): number {
  let sum = ~seed;
  for (let at = 0; at < json.length; at++) {
    const product = Math.imul(sum ^ json.charCodeAt(at), 0x9e3779b1);
    sum = product ^ (product >>> 15);
  }
  return sum >>> 0;
}

/** Runs of ASCII that end near a multiple of 1,024, where the bytes are read in parts. */
const run = fc
  .tuple(fc.nat(2), fc.integer({ min: 0, max: 8 }), fc.constantFrom("", "é", "€", "😀", "\ud800"))
  .map(([parts, short, end]) => "x".repeat(Math.max(0, 1024 * parts - short)) + end);
const text = fc.array(run, { maxLength: 3 }).map((runs) => runs.join(""));

afterEach(() => vi.unstubAllGlobals());

it.each([
  ["a TextEncoder", TextEncoder],
  ["one without encodeInto", class {}],
  ["none", undefined],
])("a runtime with %s gets the same checksums, and reads its texts", async (name, encoder) => {
  vi.stubGlobal("TextEncoder", encoder);
  // The query makes Node load the module anew.
  const { decode, encode, pieceOf } = await import(`../../portable/texts.ts?${name}`);
  const limit = fc.constantFrom(100, 3122, 60_000);
  const property = fc.property(text, limit, fc.nat(), (value, maxBytes, seed) => {
    const { texts, checksum } = encode([value], maxBytes, seed);
    expect(checksum).toBe(plainChecksum(JSON.stringify([value]), seed));
    expect(decode(texts.map(pieceOf), seed)).toEqual([value]);
  });
  await fc.assert(property, { seed: SEED, numRuns: 300 });
});
