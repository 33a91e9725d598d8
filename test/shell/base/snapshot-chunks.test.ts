/** Snapshots come in small chunks, each made when it is asked for. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CHUNK, chunksOfBytes, chunksOfText } from "../../../shell/base/snapshot-source.ts";

describe("the chunks of a text", () => {
  it("are its bytes, wherever its parts are cut", async () => {
    // Surrogates in all places, so that parts and chunks end between their halves.
    const units = fc.constantFrom("a", "é", "\u{1F600}", "\u2028");
    const text = fc
      .array(units, { minLength: 1, maxLength: 9 })
      .map((some) => some.join("").repeat(80_000));
    const cuts = fc.array(fc.nat(700_000), { maxLength: 9 });
    await fc.assert(
      fc.property(text, cuts, (whole, at) => {
        const ends = [0, ...at.toSorted((a, b) => a - b), whole.length];
        const parts = ends.slice(1).map((end, i) => whole.slice(ends[i], end));
        const chunks = [...chunksOfText(parts)];
        expect(Buffer.concat(chunks).equals(Buffer.from(parts.join("")))).toBe(true);
        for (const { length } of chunks) expect(length).toBeLessThanOrEqual(3 * CHUNK);
      }),
      { numRuns: 50 },
    );
  });

  it("are made when they are asked for", () => {
    let made = 0;
    function* parts(): Generator<string> {
      for (; ; made++) yield "x".repeat(CHUNK);
    }
    const chunks = chunksOfText(parts());
    for (let i = 0; i < 10; i++) {
      expect(chunks.next().value).toHaveLength(CHUNK);
      expect(made).toBe(i);
    }
  });
});

it("the chunks of bytes are these bytes", () => {
  for (const length of [0, 1, CHUNK, CHUNK + 1, 5 * CHUNK]) {
    const data = Uint8Array.from({ length }, (_, i) => i % 251);
    const chunks = [...chunksOfBytes(data)];
    expect(Buffer.concat(chunks).equals(data)).toBe(true);
    for (const chunk of chunks) expect(chunk.length).toBeLessThanOrEqual(CHUNK);
  }
});
