/** Hands out the effects that are ready, and answers the requests that they end. */
import { beginWrite, canWrite, hasReady, type Item } from "./barrier.ts";
import { changeAfterEntries, changeAfterSnapshot } from "./change.ts";
import type { Action, Answer } from "./inputs.ts";
import { allOf, emptyQueue } from "./queue.ts";
import { confirmRound, needsRound, rejectRound } from "./reads.ts";
import { askForReads } from "./requests.ts";
import type { HostSettings } from "./settings.ts";
import { type HostResult, type HostState, joined, none, resultOf } from "./state.ts";
import type { Clock } from "./timers.ts";
import { transferAfterReject } from "./transfer.ts";

/** A write comes last and alone, so that it takes in the writes that other actions cause. */
export function onFlush<T>(
  settings: HostSettings,
  host: HostState<T>,
  clock: Clock,
): HostResult<T> {
  if (hasReady(host.barrier)) {
    const result = takeReady(host);
    if (!needsRound(result.host.reads)) return result;
    return joined(result, askForReads(settings, result.host, clock));
  }
  if (!canWrite(host.barrier)) return resultOf(host);
  const { barrier, write } = beginWrite(host.barrier);
  return { host: { ...host, barrier }, actions: [write], answers: none, steps: none };
}

function takeReady<T>(host: HostState<T>): HostResult<T> {
  const { ready, held, inFlight } = host.barrier;
  const actions: Action[] = [];
  const answers: Answer<T>[] = [];
  let next: HostState<T> = { ...host, barrier: { ready: emptyQueue, held, inFlight } };
  for (const item of allOf(ready)) {
    if (item.kind === "rejected") actions.push(item.rejection);
    else if (item.kind !== "read-ready" && item.kind !== "reset-timer") actions.push(item);
    const result = settle(next, item);
    if (result === null) continue;
    next = result.host;
    for (const answer of result.answers) answers.push(answer);
  }
  return { host: next, actions, answers, steps: none };
}

/** Null if `item` concerns no request. */
function settle<T>(host: HostState<T>, item: Item<T>): HostResult<T> | null {
  const { change, transfer, reads } = host;
  switch (item.kind) {
    case "rejected":
      return resultOf(host, [item]);
    case "read-ready":
      return resultOf({ ...host, reads: confirmRound(reads, item.read, item.index) });
    case "apply":
      return change === null ? null : endChange(host, changeAfterEntries(change, item.entries));
    case "install-snapshot":
      return change === null ? null : endChange(host, changeAfterSnapshot(change, item.snapshot));
    case "reject": {
      if (item.read !== null) {
        const { waiting, answers } = rejectRound(reads, item);
        return resultOf({ ...host, reads: waiting }, answers);
      }
      const answer = transfer === null ? null : transferAfterReject(transfer, item);
      return answer === null ? null : resultOf({ ...host, transfer: null }, [answer]);
    }
    default:
      return null;
  }
}

function endChange<T>(host: HostState<T>, answer: Answer<T> | null): HostResult<T> | null {
  return answer === null ? null : resultOf({ ...host, change: null }, [answer]);
}
