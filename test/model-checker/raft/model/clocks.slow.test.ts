/** Under leases, too, the engine visits what the reference search visits. */
import { describe, expect, test } from "vitest";
import { check } from "../../../../model-checker/raft/check/check.ts";
import { type Bounds, defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { clusterModel } from "../../../../model-checker/raft/model/cluster-model.ts";
import { explore } from "../../../../model-checker/search/reference-search.ts";

const lease: Bounds = {
  ...defaultBounds,
  proposals: 0,
  log: 2,
  messages: 3,
  crashes: 0,
  preVote: false,
  reads: 2,
  leaseReads: true,
};

describe.each([false, true])(
  "the engine agrees with the oracle on leases, symmetry %s",
  (symmetry) => {
    const least: Bounds = { ...lease, messages: 2, terms: 1, log: 1, heartbeats: false };

    test.each<[string, Bounds]>([
      ["two servers and a crash", { ...least, servers: 2, crashes: 1 }],
      ["three servers", least],
    ])("%s", async (_, bounds) => {
      const { verdict, distinct, generated, depth } = await check({ bounds, symmetry });
      const oracle = explore(clusterModel(bounds, symmetry));
      const expected = { verdict: oracle.verdict, distinct: oracle.distinct };
      expect({ verdict, distinct }).toEqual(expected);
      expect([generated, depth]).toEqual([oracle.generated, oracle.depth]);
    });
  },
);
