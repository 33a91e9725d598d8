/** What the servers of one run share. */
import type { Configuration, Entry, Message } from "../../kernel/index.ts";
import type { EventQueue } from "../event-queue.ts";
import type { FaultInjector } from "../fault-injector.ts";
import type { HostUnderTest, HostWithOutcomes, SimulatedHostEnvironment } from "./environment.ts";
import type { Jobs } from "./jobs.ts";
import type { Report } from "./rules.ts";

export type RunningHost = HostUnderTest | HostWithOutcomes;
export type Start = (environment: SimulatedHostEnvironment) => RunningHost | Promise<RunningHost>;

export interface HostContext {
  readonly start: Start;
  readonly jobs: Jobs;
  readonly bootstrap: Configuration;
  readonly events: EventQueue;
  readonly injector: FaultInjector;
  /** The committed entries, as the kernels have given them out. */
  readonly committed: Entry[];
  readonly readNames: Set<string>;
  readonly report: Report;
  readonly count: (name: string) => void;
  readonly trace: (text: string) => void;
  readonly transmit: (message: Message, snapshot: string | undefined) => void;
}

export function commandsIn(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(({ payload }) => (payload.kind === "command" ? [payload.command] : []));
}
