/** The assumptions of leases: no promise ends early, and no lease ends late. */
import type { Event, KernelConfig, State, Timer } from "../../kernel/index.ts";
import type { Timing } from "../../shell/index.ts";
import { currentProcess } from "../world/process.ts";

/** Clocks are rounded. */
const TOLERANCE_MS = 2;

export class TimerWatch {
  readonly #timing: Timing;
  /** By the monotonic clock, for each kind of timeout. */
  readonly #earliest = new Map<string, number>();
  /** By the wall clock. */
  #leaseEnd = Number.POSITIVE_INFINITY;

  constructor(timing: Timing) {
    this.#timing = timing;
  }

  reset(timer: Timer, atLeast = 0): void {
    const { wall, around } = currentProcess();
    if (timer === "lease") this.#leaseEnd = wall + this.#timing.leaseDuration;
    if (timer === "lease" || timer === "heartbeat") return;
    const kind = `${timer}-timeout`;
    const now = around.clock.monotonic(around.events.now);
    const end = now + Math.max(this.#timing.electionTimeout, atLeast);
    this.#earliest.set(kind, Math.max(end, this.#earliest.get(kind) ?? 0));
  }

  /** What is wrong with `event` at this time; null if nothing is. */
  fault({ kind }: Event, config: KernelConfig, before: State): string | null {
    const { monotonic, around } = currentProcess();
    if (kind === "lease-timeout") this.#leaseEnd = Number.POSITIVE_INFINITY;
    const late = around.clock.wall(around.events.now) - this.#leaseEnd;
    if (kind === "read" && late > TOLERANCE_MS) return `reads ${late} ms after its lease's end`;
    // A hint may end a contact on which no lease rests.
    const isUnbound = config.preVote && !config.leaseReads && before.leasePromise === undefined;
    if (kind === "minimum-election-timeout" && isUnbound) return null;
    const early = Math.floor((this.#earliest.get(kind) ?? 0) - monotonic);
    return early > TOLERANCE_MS ? `has its ${kind} ${early} ms too early` : null;
  }
}
