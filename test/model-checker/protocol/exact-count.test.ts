/** The second search of `quorate verify` agrees with the engine, and can disagree. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { type Bounds, check, initialWorld, realKernel } from "../../../model-checker/index.ts";
import { exactCount } from "../../../model-checker/protocol/exact-count.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { basic } from "../../../model-checker/raft/catalog/scopes/scope.ts";
import {
  clusterProtocol,
  networkBounds,
} from "../../../model-checker/raft/check/cluster-protocol.ts";
import { specifiersOf } from "../../tools/tidy.ts";

const small: Bounds = { ...basic, terms: 1, log: 2 };

function count(bounds: Bounds, kernel = realKernel, checks = {}) {
  const protocol = clusterProtocol(initialWorld(bounds, kernel), checks);
  return exactCount(protocol as never, networkBounds(bounds));
}

it.each<Partial<Bounds>>([{}, { loss: false, messages: 3 }, { servers: 2, crashes: 1 }])(
  "counts as many states as the engine with %j",
  async (changes) => {
    const bounds = { ...small, ...changes };
    const { distinct } = await check({ bounds, reduce: false, threads: 1 });
    expect(count(bounds)).toEqual({ distinct, violated: null });
  },
);

it.each([
  ["all", "One Vote Per Term"],
  ["end-to-end", "Election Safety"],
])("finds a seeded bug by %s properties", async (properties, violated) => {
  const kernel = await kernelWith(bugNamed("vote-twice"));
  expect(count({ ...small, proposals: 0 }, kernel, { properties }).violated).toBe(violated);
});

it.each<Partial<Bounds>>([{ network: "fifo" }, { duplications: 1 }])("refuses %j", (changes) => {
  expect(() => count({ ...small, ...changes })).toThrow(RangeError);
});

it("imports only the interface of a protocol", () => {
  const file = new URL("../../../model-checker/protocol/exact-count.ts", import.meta.url);
  expect(specifiersOf(readFileSync(file, "utf8"))).toEqual(["./protocol.ts"]);
});
