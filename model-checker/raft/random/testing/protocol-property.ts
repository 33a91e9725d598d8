/** Random runs of any protocol as a property of fast-check. */
import * as fc from "fast-check";
import { randomIntegers } from "../../../../lib/tables/random-numbers.ts";
import { counted } from "../../../../lib/text/format.ts";
import type { AnyProtocol } from "../../../engine/auxiliary-state.ts";
import { ProtocolError } from "../../../protocol/plain-data.ts";
import type { Protocol, ProtocolBounds } from "../../../protocol/protocol.ts";
import { NO_ROOM } from "../../../protocol-check/gaps-and-notes.ts";
import {
  DEFAULT_STEPS,
  type ProtocolCoverage,
  RandomCheck,
} from "../../../protocol-check/random-check.ts";
import { ProtocolViolation } from "../../../protocol-check/violation.ts";
import type { PropertyOf } from "./moves.ts";
import { refuseUnknown, requireCount } from "./options.ts";

/** The most runs that are added to close a gap, or to reach a witness. */
const MOST_ADDED_RUNS = 10_000;

/**
 * The property that a random run of `protocol` keeps every invariant. A run has at most `steps`
 * steps, 200 by default. A failing run throws a shrunk `ProtocolViolation`. No run evaluates
 * `eventually`. While the runs are vacuous, as they are if they have missed a witness, the property
 * adds runs of its own, and fails if 10,000 do not help.
 * @throws ProtocolError if the protocol is invalid, or has no invariant.
 * @example
 * ```ts
 * import * as fc from "fast-check";
 * import type { Protocol } from "quorate/model-checker";
 * import { protocolProperty } from "quorate/testing";
 *
 * declare const protocol: Protocol<number, string>; // your protocol
 * await fc.assert(protocolProperty(protocol, { crashes: 3 }), { numRuns: 10_000 });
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
  const run = (seed: number): void => {
    const violation = check.run(seed, steps);
    if (violation !== null) throw new ProtocolViolation(given, check.bounds, violation);
  };
  // A smaller seed is no simpler run, and a bias to small ones would repeat runs.
  const property = fc.property(fc.noShrink(fc.noBias(fc.integer())), (seed) => {
    run(seed);
    closeGaps(check, seed, run);
  });
  return Object.assign(property, { coverage: () => check.coverage });
}

/**
 * fast-check does not tell a property which run is its last. So no run may end with a gap.
 * @throws ProtocolError if one stays open.
 */
function closeGaps(check: RandomCheck, seed: number, run: (seed: number) => void): void {
  const draw = randomIntegers(seed);
  for (let added = 0; ; added++) {
    const { gaps, unreached, runs } = check.coverage;
    const open = [...gaps, ...unreached.map((name) => `the witness "${name}" is unreached`)];
    if (open.length === 0) return;
    if (added === MOST_ADDED_RUNS || gaps.some((it) => it.startsWith(NO_ROOM)))
      throw new ProtocolError(`Incomplete after ${counted(runs, "run")}: ${open.join("; and ")}`);
    run(draw(2 ** 32));
  }
}
