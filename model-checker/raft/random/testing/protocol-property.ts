/** Random runs of any protocol as a property of fast-check. */
import * as fc from "fast-check";
import type { AnyProtocol } from "../../../engine/auxiliary-state.ts";
import { ProtocolError } from "../../../protocol/plain-data.ts";
import type { Protocol, ProtocolBounds } from "../../../protocol/protocol.ts";
import {
  DEFAULT_STEPS,
  type ProtocolCoverage,
  RandomCheck,
} from "../../../protocol-check/random-check.ts";
import { ProtocolViolation } from "../../../protocol-check/violation.ts";
import type { PropertyOf } from "./moves.ts";
import { refuseUnknown, requireCount } from "./options.ts";

/**
 * The property that a random run of `protocol` keeps every invariant. A run has at most `steps`
 * steps, 200 by default. A failing run throws a shrunk `ProtocolViolation`. No run evaluates
 * `eventually`, and `coverage()` tells which witnesses the runs have missed.
 * @throws ProtocolError if the protocol is invalid, or has no invariant.
 * @example
 * ```ts
 * import * as fc from "fast-check";
 * import type { Protocol } from "quorate/model-checker";
 * import { protocolProperty } from "quorate/testing";
 * import { expect } from "vitest";
 *
 * declare const protocol: Protocol<number, string>; // your protocol
 * const property = protocolProperty(protocol, { crashes: 3 });
 * await fc.assert(property, { numRuns: 10_000 });
 * expect(property.coverage()).toMatchObject({ unreached: [], gaps: [] });
 * ```
 */
export function protocolProperty<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds = {},
  options: { readonly steps?: number } = {},
): PropertyOf<number> & { coverage(): ProtocolCoverage } {
  refuseUnknown(options, ["steps"]);
  const { steps = DEFAULT_STEPS } = options;
  requireCount("steps", steps);
  const given = protocol as unknown as AnyProtocol;
  const check = new RandomCheck(given, bounds);
  if (Object.keys(given.always).length === 0) {
    throw new ProtocolError("protocol.always is empty, and random runs test only invariants");
  }
  // A smaller seed is no simpler run, and a bias to small ones would repeat runs.
  const property = fc.property(fc.noShrink(fc.noBias(fc.integer())), (seed) => {
    const violation = check.run(seed, steps);
    if (violation !== null) throw new ProtocolViolation(given, check.bounds, violation);
  });
  return Object.assign(property, { coverage: () => check.coverage });
}
