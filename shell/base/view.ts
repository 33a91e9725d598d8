import type { KernelConfig, State } from "../../kernel/index.ts";

/** What a part of the driver may read of its server. The driver renews the fields. */
export interface View {
  /** Only `id` changes, when a blank server gets a later id of its name. */
  readonly config: KernelConfig;
  readonly state: State;
  /** The time of the current batch, in milliseconds. */
  readonly now: number;
}

/** Raises one of the server's counters. */
export type Count = (name: string, by?: number) => void;
