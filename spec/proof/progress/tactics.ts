/** The tactics for the duties, with their types. `prover/induction/duties.ts` has them. */
import type {
  Configuration,
  Durable,
  Event,
  KernelConfig,
  ServerId,
  State,
} from "../../../kernel/index.ts";
import type { Deeds } from "../../progress/duties/deeds.ts";
import type { Model } from "../tactics.ts";

type Watched = [config: KernelConfig, state: State, event: Event, peer: ServerId, index: number];

/** The position of an effect of the step that is a deed of this kind, or a negative number. */
export declare function deedAt(kind: keyof Deeds, ...step: Watched): number;

/** Learns that a server starts with the timers that it needs. */
export declare function byFirstTimers(config: KernelConfig, disk: Durable): void;

/** Learns the invariant of the duties. The voters of `up` are the watched live servers. */
export declare function byFlow(
  config: KernelConfig,
  state: State,
  peer: ServerId,
  up: Configuration,
): void;

/** Like `byStep`. `names` may also choose duties, and kinds of deeds. */
export declare function byDuties(
  model: Model,
  ...rest: [...Watched, up: Configuration, position: number, names: string]
): void;
