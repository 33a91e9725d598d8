/** The unbounded search and the verifier against the reference search, on random protocols. */
import * as fc from "fast-check";
import { expect } from "vitest";
import {
  checkProtocolUnbounded,
  type Partitioning,
  verifyProtocolCertificate,
} from "../../../model-checker/protocol-check/index.ts";
import { randomProtocol } from "../protocol-check/random-protocol.ts";
import { exploreUnbounded } from "./oracle.ts";

type Hints = Partitioning<{ mode: number; heard: string | null }, string>;

/** Any partitioning must be sound, also one that ignores the symmetry. */
const PARTITIONINGS: Record<string, Hints | undefined> = {
  none: undefined,
  "one phase": { phaseOf: () => 0, isTracked: () => false },
  "by mode": { phaseOf: (it) => it.mode, isTracked: (it) => it.message === "ask" },
  asymmetric: {
    phaseOf: (it) => it.heard === "a",
    isTracked: (it) => it.from === "b",
    rankOf: (it) => it.mode,
  },
};

const switches = fc.record({
  symmetry: fc.boolean(),
  hints: fc.constantFrom(...Object.keys(PARTITIONINGS)),
  // Most drawn rules fail at once. With a true one, the invariant covers whole state spaces.
  hasRule: fc.boolean(),
});

const TRUE = { true: { over: "process", holds: () => true } } as const;

/** Returns how often the oracle gave each verdict. */
export async function compareWithOracle(numRuns: number, oracleStates: number) {
  const seen = { exhausted: 0, limit: 0, violated: 0 };
  await fc.assert(
    fc.property(randomProtocol, switches, async (drawn, { symmetry, hints, hasRule }) => {
      const { bounds } = drawn;
      const protocol = hasRule ? drawn.protocol : { ...drawn.protocol, always: TRUE };
      const oracle = exploreUnbounded(protocol, bounds, oracleStates);
      seen[oracle.verdict] += 1;
      if (oracle.verdict === "limit") return;
      const partitioning = PARTITIONINGS[hints];
      const options = { symmetry, ...(partitioning && { partitioning }) };
      const result = await checkProtocolUnbounded(protocol, bounds, options);
      expect(result.verdict).toBe(oracle.verdict === "violated" ? "violated" : "verified");
      expect(result.violation === null).toBe(result.verdict === "verified");
      if (result.certificate === null) return;
      expect([...result.unreached].sort()).toEqual([...oracle.unreached].sort());
      const saved = JSON.parse(JSON.stringify(result.certificate));
      const verified = await verifyProtocolCertificate(protocol, bounds, saved);
      expect(verified).toMatchObject({ verdict: "accepted", reason: null });
      if (hasRule) return;
      // The same invariant must not prove a rule that the oracle refutes.
      if (exploreUnbounded(drawn.protocol, bounds, oracleStates).verdict !== "violated") return;
      const misused = await verifyProtocolCertificate(drawn.protocol, bounds, saved);
      expect(misused.reason).toMatch(/violates "what must hold"/);
    }),
    { numRuns },
  );
  return seen;
}
