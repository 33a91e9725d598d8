/**
 * Tells `Agreement` what one run of a server has applied. It listens to the driver, not to the
 * machine, because the outcome of a command is final only when the replica releases it.
 */
import type { ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../../shell/base/codes.ts";
import type { DriverOptions } from "../../shell/driver/driver-io.ts";
import type { Agreement } from "../agreement.ts";

/** A state as the latest release of the machine sees it, and the snapshot of that. */
export interface View<S> {
  readonly state: S;
  readonly text: string;
}

export interface Watch<S, R> {
  readonly id: ServerId;
  readonly agreement: Agreement<S, R>;
  readonly start: S;
  readonly viewOf: (state: S) => View<S>;
  /** The replica serves nobody any more. */
  readonly onDiverged: (why: Diagnosis) => void;
}

export function watchReplica<S, R>(watch: Watch<S, R>): DriverOptions<S, R>["subscriptions"] {
  const { id: by, agreement, viewOf, onDiverged } = watch;
  let before = watch.start;
  return {
    applied: ({ index, payload }, outcome, at) => {
      if (outcome === undefined || payload.kind !== "command") return;
      if (outcome.failure) return agreement.failed({ index, command: outcome.command, by });
      const [{ command }, { response }, view] = [payload, outcome, viewOf(at.state)];
      agreement.applied({ index, command, before, response, by, ...view });
      before = view.state;
    },
    installed: ({ state }) => {
      before = viewOf(state).state;
    },
    suspend: (why) => why && onDiverged(why),
    stop: () => {},
    reached: () => {},
    isEmpty: false,
  };
}
