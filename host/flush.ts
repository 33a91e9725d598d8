/** Hands out the effects whose turn has come, and answers the requests that they end. */
import { beginWrite, canWrite, needsRelease, release } from "./barrier.ts";
import { settleChange } from "./change.ts";
import { needsRound, settleRound } from "./reads.ts";
import { askForReads } from "./requests.ts";
import type { HostSettings } from "./settings.ts";
import { type HostResult, type HostState, joined, none, resultOf } from "./state.ts";
import type { Clock } from "./timers.ts";
import { settleTransfer } from "./transfer.ts";

/**
 * Hands out the actions that are due. A write is handed out alone, by a flush that has nothing else
 * to release. So the writes that the other actions cause are merged into it.
 */
export function onFlush<T>(
  settings: HostSettings,
  host: HostState<T>,
  clock: Clock,
): HostResult<T> {
  if (needsRelease(host.barrier)) {
    const result = handOut(host, clock.now - settings.timing.electionTimeout);
    if (!needsRound(result.host.reads)) return result;
    return joined(result, askForReads(settings, result.host, clock));
  }
  if (!canWrite(host.barrier)) return resultOf(host);
  const { barrier, write } = beginWrite(host.barrier, clock.now);
  return { host: { ...host, barrier }, actions: [write], answers: none, steps: none };
}

function handOut<T>(host: HostState<T>, overdue: number): HostResult<T> {
  const { barrier, due, news, actions } = release(host.barrier, overdue);
  // A read stores nothing. It waits only for the `apply` of its index.
  const reads = settleRound(host.reads, news);
  const change = settleChange(host.change, due);
  const transfer = settleTransfer(host.transfer, due);
  return {
    host: {
      ...host,
      barrier,
      reads: reads.waiting,
      change: change.waiting,
      transfer: transfer.waiting,
    },
    actions,
    answers: [...reads.answers, ...change.answers, ...transfer.answers],
    steps: none,
  };
}
