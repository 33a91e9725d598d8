/**
 * Decides after which batches the driver does its upkeep: it checks its health, considers a
 * snapshot, compares seals, and ends requests that have waited too long. A single write passes
 * through several batches on each server, and none of that can have changed between most of them.
 *
 * So a batch skips the upkeep if it has only carried commands and reads along, and the last upkeep
 * is recent. The driver is woken in each heartbeat interval, so nothing waits longer than that.
 */

import type { Timing } from "../../host/index.ts";
import type { LogIndex, Message } from "../../kernel/index.ts";
import type { View } from "../base/view.ts";
import type { Permissions } from "../participation/participation.ts";
import type { AwakeClock } from "./awake-clock.ts";
import type { Input } from "./driver-io.ts";
import type { RequestBatcher } from "./request-batcher.ts";

/** The least number of upkeeps in a heartbeat interval under load, and between two snapshots. */
const TIMES = 10;

const ROUTINE_MESSAGES: ReadonlySet<Message["kind"]> = new Set([
  "append-entries-request",
  "append-entries-accepted",
  "heartbeat-request",
  "heartbeat-response",
]);

export interface UpkeepHost {
  readonly core: View;
  readonly timing: Timing;
  /** A snapshot is due after so many entries. */
  readonly every: number;
  readonly awake: Pick<AwakeClock, "advance">;
  readonly permissions: Pick<Permissions, "isLimited">;
  readonly replica: { readonly isPaused: boolean };
  readonly batcher: Pick<RequestBatcher<never, never>, "hasWaitingProposals" | "rareRequests">;
  readonly sealing: { readonly seals: { readonly news: number } | undefined };
}

export class Upkeep {
  /** Whether something has asked for an upkeep since the last one. */
  isAsked = true;
  readonly #host: UpkeepHost;
  #dueAt = Number.NEGATIVE_INFINITY;
  #dueAtIndex: LogIndex = 0;
  #sealNews: number | undefined;

  constructor(host: UpkeepHost) {
    this.#host = host;
  }

  ask(): void {
    this.isAsked = true;
  }

  beginBatch(now: number): void {
    if (now < this.#dueAt) return;
    this.#dueAt = now + this.#host.timing.heartbeatInterval / TIMES;
    this.#host.awake.advance(now);
    this.isAsked = true;
  }

  noteInput<S, R>(input: Input<S, R>): void {
    this.isAsked ||= !isRoutine(input);
  }

  /** Once it is true, it stays so until `done`. */
  isDue(): boolean {
    const { core, permissions, replica, batcher, sealing } = this.#host;
    const { role, commitIndex } = core.state;
    this.isAsked ||=
      commitIndex >= this.#dueAtIndex ||
      (role.kind === "leader" && role.transferTo !== null) ||
      sealing.seals?.news !== this.#sealNews ||
      permissions.isLimited ||
      batcher.hasWaitingProposals ||
      batcher.rareRequests > 0 ||
      replica.isPaused;
    return this.isAsked;
  }

  done(): void {
    const { core, every, sealing } = this.#host;
    this.isAsked = false;
    this.#dueAtIndex = core.state.commitIndex + Math.ceil(every / TIMES);
    this.#sealNews = sealing.seals?.news;
  }
}

function isRoutine<S, R>(input: Input<S, R>): boolean {
  switch (input.kind) {
    case "written":
      return true;
    case "request":
      return input.request.kind === "propose" || input.request.kind === "read";
    case "event":
      return input.event.kind === "message" && ROUTINE_MESSAGES.has(input.event.message.kind);
    case "report":
      return input.report.outcomes.isBrief;
    default:
      return false;
  }
}
