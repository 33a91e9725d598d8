import { describe, expect, it } from "vitest";
import { Chance } from "../../../../lib/tables/chance.ts";
import { randomNumbers } from "../../../../lib/tables/random-numbers.ts";
import {
  type AdapterBounds,
  validateAdapterBounds,
} from "../../../../model-checker/raft/adapter/bounds.ts";
import { drawBounds } from "../../../../model-checker/raft/adapter/drawn-bounds.ts";
import type { Greeting } from "../../../../model-checker/raft/adapter/wire.ts";
import { kernelAdapter } from "./in-process.ts";

const { greeting: ALL } = kernelAdapter();

/** The values that 100 runs draw. */
function drawn(greeting: Greeting, given: Partial<AdapterBounds>) {
  const chance = new Chance(randomNumbers(1));
  const all = Array.from({ length: 100 }, () => drawBounds(greeting, given, chance));
  for (const bounds of all) expect(validateAdapterBounds(bounds, greeting)).toBe(null);
  const values = (of: (bounds: AdapterBounds) => unknown) => [...new Set(all.map(of))].sort();
  return {
    servers: values((it) => it.servers),
    duplicates: values((it) => it.duplications > 0),
    preVote: values((it) => it.preVote),
    changes: values((it) => it.changes.length > 0),
  };
}

describe("a random run draws", () => {
  const [both, off] = [[false, true], [false]];

  it("its servers, duplicates, PreVote and changes", () => {
    const all = { servers: [3, 5], duplicates: both, preVote: both, changes: both };
    expect(drawn(ALL, {})).toEqual(all);
  });

  it("nothing that the adapter does not support", () => {
    const plain: Greeting = { ...ALL, network: "fifo", supports: [] };
    expect(drawn(plain, {})).toEqual({
      servers: [3, 5],
      duplicates: off,
      preVote: off,
      changes: off,
    });
  });

  it("nothing that a flag gives", () => {
    const given = { servers: 4, duplications: 0, preVote: false, joining: 0 };
    expect(drawn(ALL, given)).toEqual({
      servers: [4],
      duplicates: off,
      preVote: off,
      changes: off,
    });
    expect(drawn(ALL, { changes: ["n1,n2"] })).toMatchObject({ servers: [3], changes: [true] });
  });
});
