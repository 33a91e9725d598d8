/** The tactics for the inner cluster, with their types. `prover/induction/rule.ts` has them. */
import type { KernelConfig, ServerId, State } from "../../../kernel/index.ts";
import type { Cluster, EVENTS } from "../../statement/cluster.ts";
import type { Choice, Ghost, Hypothesis } from "../cluster/ghost.ts";

/** A cluster of `cluster.ts` that has the invariant of `../cluster/`, which `before` teaches. */
export interface Inner {
  readonly state: Cluster;
  readonly ghost: Ghost;
  readonly before: Hypothesis;
}

type ArgumentsOf<Event> = Event extends (cluster: Cluster, ...rest: infer Rest) => unknown
  ? Rest
  : never;

/** Shows that an event of `cluster.ts` is allowed, and returns the cluster after it. */
export declare function take<Name extends keyof typeof EVENTS>(
  inner: Inner,
  name: Name,
  ...args: ArgumentsOf<(typeof EVENTS)[Name]>
): Inner;

/** Shows that any other cluster has the invariant. */
export declare function adopt(cluster: Cluster, choice: Choice): Inner;

/** Learns the properties of `cluster.ts` for these arguments. */
export declare function byProperties(
  inner: Inner,
  id: ServerId,
  config: KernelConfig,
  state: State,
): void;
