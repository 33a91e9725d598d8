/** The tactic for the rules on recipients, with its type. `prover/induction/` has it. */
import type { Event, KernelConfig, ServerId, State } from "../../../../kernel/index.ts";
import type { Model } from "../../tactics.ts";

/**
 * Shows the premises of a step, and `peerInvariant` for the server `id`. Learns the formulas of
 * `spec/contract/recipients.ts` for that server, and for the effect at `position`.
 */
export declare function byRecipients(
  model: Model,
  config: KernelConfig,
  state: State,
  event: Event,
  position: number,
  id: ServerId,
): void;
