/** Client sessions against their model, as a property of fast-check and as one call. */
import * as fc from "fast-check";
import type { Kernel } from "../../model/kernel.ts";
import { SessionMismatch, SessionRun } from "../steps/sessions.ts";
import { checked, moves, type PropertyOf, type SeededRuns } from "./moves.ts";
import { refuseOwnProperties, refuseUncalled, requireKernel } from "./options.ts";

const MOVES = 150;
/** So many operations are shown. */
const SHOWN = 12;

/** Sessions differ from their model, or throw. The message has the last operations. */
export class SessionViolation extends Error {
  override readonly name = "SessionViolation";

  /** @hidden Only the property makes one. */
  constructor({ operations, maxSessions }: SessionRun, cause: unknown) {
    const what = cause instanceof SessionMismatch ? cause.message : `the sessions throw ${cause}`;
    const shown = operations.slice(-SHOWN).map((it) => `  ${it}`);
    const earlier = operations.length - shown.length;
    const lines = [...(earlier > 0 ? [`  (${earlier} operations)`] : []), ...shown];
    super(`With maxSessions ${maxSessions}, ${what}, after:\n${lines.join("\n")}`, { cause });
  }
}

/**
 * The property that `withSessions` of `kernel` answers and executes commands as a plain model does,
 * through expiry, snapshots and the restore of backups. A failing run throws a `SessionViolation`.
 * @throws TypeError for an incomplete kernel.
 */
export function sessionProperty(kernel: Kernel): PropertyOf<readonly number[]> {
  requireKernel(kernel);
  refuseOwnProperties(kernel, "sessionProperty");
  refuseUncalled(kernel, "sessionProperty", (name) => name === "withSessions");
  return fc.property(moves(MOVES), ([first = 0, ...rest]) => {
    const run = new SessionRun(kernel, first);
    try {
      for (const seed of rest) run.move(seed);
    } catch (error) {
      throw new SessionViolation(run, error);
    }
  });
}

/** Checks `sessionProperty`, and returns a violation instead of throwing it. */
export function fuzzSessions(
  kernel: Kernel,
  options: SeededRuns,
): { readonly violation: SessionViolation | null } {
  return { violation: checked(sessionProperty(kernel), options, SessionViolation) };
}
