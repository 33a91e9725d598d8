/** Compares the engine's counts with those of the reference search. */
import { expect, test } from "vitest";
import { check } from "../../../model-checker/raft/check/check.ts";
import type { CheckResult } from "../../../model-checker/raft/check/result.ts";
import { type Bounds, defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";
import { clusterModel } from "../raft/model/cluster-model.ts";

export const least: Bounds = {
  ...defaultBounds,
  terms: 1,
  log: 1,
  proposals: 0,
  messages: 3,
  crashes: 0,
  heartbeats: false,
};

export const plain = { preVote: false, checkQuorum: false } as const;

export const leases = { preVote: false, reads: 2, leaseReads: true, messages: 2 } as const;

/** Without symmetry, the oracle needs half a minute for each. */
export const LARGER: Readonly<Record<string, Partial<Bounds>>> = {
  "window 2, batch 1": {
    ...plain,
    servers: 2,
    proposals: 2,
    log: 3,
    window: 2,
    batch: 1,
    heartbeats: true,
  },
  "snapshots that are sent, and reported": { ...plain, heartbeats: true, snapshots: 1 },
};

export function figures(result: Pick<CheckResult, "verdict" | "distinct" | "generated" | "depth">) {
  const { verdict, distinct, generated, depth } = result;
  return { verdict, distinct, generated, depth };
}

/** A test for each change of `least`, with and without symmetry. */
export function testAgainstOracle(
  scopes: Readonly<Record<string, Partial<Bounds>>>,
  symmetries = [false, true],
) {
  for (const [name, change] of Object.entries(scopes)) {
    const bounds = { ...least, ...change };
    for (const symmetry of symmetries) {
      test(`${name}, symmetry ${symmetry ? "on" : "off"}`, async () => {
        const oracle = figures(explore(clusterModel(bounds, symmetry)));
        expect(oracle.verdict).toBe("exhausted");
        const full = await check({ bounds, symmetry, reduce: false });
        expect(figures(full)).toEqual(oracle);
        expect(figures(await check({ bounds, symmetry, exact: true }))).toEqual(oracle);
        if (bounds.storage === "asynchronous") return; // Too much local behaviour to know it all.
        const reduced = await check({ bounds, symmetry, reduce: "at once" });
        expect(reduced.verdict).toBe("exhausted");
        expect(reduced.properties).toEqual(full.properties);
      });
    }
  }
}
