/** The exhaustive check of any protocol. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { OrderError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolBounds } from "../protocol/protocol.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import type { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { Run } from "../search/run-search.ts";
import { BoundedCheck, type Hints } from "./bounded-check.ts";
import { type ProtocolOptions, validateOptions } from "./options.ts";
import { followTrace } from "./replay-protocol.ts";
import { searchRepresented } from "./representations.ts";
import type { AnyResult, AnyViolation, ProtocolResult } from "./result.ts";
import { traceOf } from "./trace-file.ts";
import { validateProtocol } from "./validate-protocol.ts";

/**
 * Progress reports get a new hint why the search may be long at this interval: hints are costly.
 */
const HINT_SECONDS = 5;

export type { ProtocolResult };

/**
 * Visits every state that `protocol` can reach within `bounds`, and evaluates every property.
 * @throws ProtocolError where the protocol or its bounds are invalid, or where a function of the
 * protocol is not deterministic.
 * @example
 * ```ts
 * import { checkProtocol, type Protocol } from "quorate/model-checker";
 *
 * const counters: Protocol<number, never> = {
 *   processes: { a: 0, b: 0 },
 *   inputs: (_name, count) => (count < 3 ? ["add"] : []),
 *   step: (_name, count) => ({ next: count + 1 }),
 *   always: { "at most three": { over: "process", holds: (count) => count <= 3 } },
 * };
 * const { strength, distinct } = await checkProtocol(counters);
 * console.log(strength, distinct); // verified 16
 * ```
 */
export async function checkProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds = {},
  options: ProtocolOptions = {},
): Promise<ProtocolResult<P, M, I, H>> {
  validateOptions(options);
  const given = protocol as unknown as AnyProtocol;
  validateProtocol(given, bounds);
  const hints: Hints = { current: () => null };
  let [hint, nextHint]: [string | null, number] = [null, HINT_SECONDS];
  const run = new Run({
    ...options,
    onProgress: (status) => {
      if (status.seconds >= nextHint)
        [hint, nextHint] = [hints.current(), status.seconds + HINT_SECONDS];
      options.onProgress?.({ ...status, hint });
    },
  });
  const { checkpoint, ...withoutCheckpoint } = options;
  const result = await searchRepresented<AnyResult>(
    given,
    async ({ protocol, packed, hasCheckpoint, fallBackOn }) => {
      const own = hasCheckpoint ? options : withoutCheckpoint;
      const found = await new BoundedCheck(protocol, bounds, own, { run, hints, fallBackOn }).run();
      if (found.violation !== null && packed?.codec.hasMergedMembers)
        confirmWithOrders(given, bounds, found.violation, packed);
      return found;
    },
    {
      hasCheckpoint: checkpoint !== undefined,
      isSymmetric: options.symmetry !== false && given.symmetry !== undefined,
      memberOrder: checkpoint === undefined && mayMergeOrders(bounds) ? "merged" : "kept",
    },
  );
  return result as ProtocolResult<P, M, I, H>;
}

/**
 * Merging makes two messages equal that differ only in an order. Usually that can only add runs.
 * But with `mergeEqual`, only one of the two would arrive. And a message that becomes equal to a
 * Byzantine quote stays in the network, where it takes the room that another step needs.
 */
function mayMergeOrders({ mergeEqual, byzantine = [], messages }: ProtocolBounds): boolean {
  return mergeEqual !== true && (byzantine.length === 0 || messages === undefined);
}

/**
 * A counterexample must also be a run where orders count, or its trace would not replay. For
 * example, a cycle may come back to its Set in another order.
 * @throws OrderError if it is none.
 */
function confirmWithOrders(
  given: AnyProtocol,
  bounds: ProtocolBounds,
  violation: AnyViolation,
  { unpack }: PackedProtocol,
): void {
  const trace = traceOf(bounds, { ...violation, steps: mapSteps(violation.steps, unpack) });
  if (followTrace(given, trace).violation?.steps.length !== violation.steps.length)
    throw new OrderError("a counterexample without the orders was no run of the protocol");
}
