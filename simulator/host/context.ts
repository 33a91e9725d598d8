/** What the servers of one run share. */
import type { Configuration, Entry, Message } from "../../kernel/index.ts";
import type { EventQueue } from "../event-queue.ts";
import type { FaultInjector } from "../fault-injector.ts";
import type {
  HostOperations,
  HostUnderTest,
  HostWithOutcomes,
  StrictHostEnvironment,
  TextLink,
} from "./environment.ts";
import type { PlannedKind } from "./faults.ts";
import type { Jobs } from "./jobs.ts";
import type { Report } from "./rules.ts";

type PlainHost = HostUnderTest | HostWithOutcomes;
/** A plain host may use the names of `HostOperations` for methods of other types. */
export type RunningHost = PlainHost | (PlainHost & HostOperations);
export type Environment = StrictHostEnvironment & TextLink;
export type Start = (environment: Environment) => RunningHost | Promise<RunningHost>;

/** What all runs of a simulation share. */
export interface Subject {
  readonly start: Start;
  readonly jobs: Jobs;
  readonly isStrict: boolean;
}

export interface HostContext extends Subject {
  readonly bootstrap: Configuration;
  readonly events: EventQueue;
  readonly injector: FaultInjector<PlannedKind>;
  /** The committed entries, as the kernels have given them out. */
  readonly committed: Entry[];
  readonly readNames: Set<string>;
  readonly report: Report;
  readonly count: (name: string) => void;
  readonly trace: (text: string) => void;
  readonly transmit: (
    message: Message,
    snapshot: string | undefined,
    done?: (hasArrived: boolean) => void,
  ) => void;
  readonly transmitText: (from: string, to: string, text: string) => void;
}

export function commandsIn(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(({ payload }) => (payload.kind === "command" ? [payload.command] : []));
}
