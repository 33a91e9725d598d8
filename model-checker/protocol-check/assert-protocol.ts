/** A check as one assertion, for any test runner. */
import { counted } from "../../lib/text/format.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { boundsText } from "../protocol/format-bounds.ts";
import type { Protocol, ProtocolBounds } from "../protocol/protocol.ts";
import { checkProtocol, type ProtocolResult } from "./check-protocol.ts";
import type { ProtocolOptions } from "./options.ts";
import { ProtocolViolation } from "./violation.ts";

/**
 * Runs `checkProtocol`, and rejects unless the check passes. A check that is only "tested" passes
 * too, unless you set `requireVerified`.
 * @throws ProtocolViolation with the counterexample in its message.
 * @throws Error if the check was vacuous, or did not finish.
 * @example
 * ```ts
 * import { assertProtocol, type Protocol } from "quorate/model-checker";
 * import { test } from "vitest";
 *
 * declare const protocol: Protocol<number, string>; // your protocol
 * test("no order is charged twice", { timeout: 60_000 }, async () => {
 *   await assertProtocol(protocol, { crashes: 1 }, { maxSeconds: 50, requireVerified: true });
 * });
 * ```
 */
export async function assertProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds = {},
  options: ProtocolOptions = {},
): Promise<ProtocolResult<P, M, I, H>> {
  const result = await checkProtocol(protocol, bounds, options);
  const { violation, verdict, stoppedBy, distinct, unreached, notes } = result;
  if (violation !== null) {
    throw new ProtocolViolation(protocol as unknown as AnyProtocol, bounds, violation);
  }
  const gaps =
    verdict === "limit"
      ? [`the search did not finish (${stoppedBy}), after ${counted(distinct, "state")}`]
      : [...result.gaps, ...unreached.map((name) => `the witness "${name}" is unreached`)];
  if (gaps.length === 0) return result;
  const head = `Incomplete: ${gaps.join("; and ")}, within these bounds:`;
  throw new Error([head, `  ${boundsText(bounds)}`, ...notes.map((it) => `${it}.`)].join("\n"));
}
