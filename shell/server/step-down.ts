/** Before a server stops, it ends its calls, and transfers leadership (thesis §3.10). */

import type { ServerId } from "../../kernel/index.ts";
import type { Clock } from "../base/clock.ts";
import { atMost, holdsWithin, sleep } from "../base/clock.ts";
import type { Status } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import type { AttemptTaker } from "../calls/attempt-taker.ts";
import type { CallQueue } from "../calls/call-queue.ts";
import type { Driver } from "../driver/driver.ts";
import type { Input } from "../driver/driver-io.ts";
import { successorOf } from "../driver/successors.ts";
import type { Link } from "../interfaces/link.ts";

export const TRANSFER_MS = 2000;
const SETTLE_MS = 500;
/** The same if it must take a snapshot, because no majority has its state. */
const SNAPSHOT_MS = 30_000;
/** How many heartbeat intervals a former leader waits at most for its own requests to end. */
const MOST_INTERVALS = 4;
/** How long it then waits at most for its followers to read their answers. */
const DRAIN_MS = 1000;

export interface StepDownHost<S, R> {
  readonly clock: Clock;
  readonly driver: Driver<S, R>;
  readonly offer: (input: Input<S, R>) => void;
  /** Resolves when the server has stopped, which ends no wait in the driver. */
  readonly failed: Promise<unknown>;
  readonly queue: Pick<CallQueue, "drain">;
  readonly taker: Pick<AttemptTaker<R>, "hasTakenProposals" | "hasHandedOut">;
  readonly link: Pick<Link, "drain">;
  readonly status: () => Status;
  readonly transfer: (to: ServerId) => Task<void>;
}

/**
 * After the transfer, a server that is asked by its followers stays until they know the next
 * leader, and have their answers: a broken connection would leave their outcomes unknown.
 */
export async function stepDown<S, R>(host: StepDownHost<S, R>, isAsked: boolean): Promise<void> {
  const { clock, driver, offer, failed, queue, taker, link, status, transfer } = host;
  const { monitor, batcher, timing } = driver.parts;
  await queue.drain();
  if (driver.hasStopped) return;
  const hasSuccessor = successorOf(status()) !== null;
  // It first puts the outcomes of its last commands into the log.
  const settled = new Promise<void>((done) => offer({ kind: "stopping", done }));
  const settleMs = monitor.seals?.mayHoldOnlyCopy ? SNAPSHOT_MS : SETTLE_MS;
  await atMost(clock, settleMs, Promise.race([settled, failed]));
  const successor = successorOf(status());
  if (successor !== null) await atMost(clock, TRANSFER_MS, new Promise(transfer(successor)));
  const follows = (): boolean => driver.route.role === "follower";
  if (!hasSuccessor || !(isAsked || taker.hasTakenProposals) || !follows()) return;
  const isIdle = { news: driver.batchNews, holds: () => batcher.unanswered === 0 || !follows() };
  await holdsWithin(clock, MOST_INTERVALS * timing.heartbeatInterval, isIdle);
  if (!follows()) return;
  await sleep(clock, timing.heartbeatInterval);
  // A link that drains would dismiss the requests for them.
  await holdsWithin(clock, DRAIN_MS, taker.hasHandedOut);
  await atMost(clock, DRAIN_MS, link.drain());
}
