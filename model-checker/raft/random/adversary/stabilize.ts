/** Delivers messages within a group of servers, like `stabilize` in etcd/raft's tests. */
import type { Message, ServerId } from "../../../../kernel/index.ts";
import { isDeliverable } from "../../model/network.ts";
import type { Action, World } from "../../model/world.ts";
import { act, type Simulation } from "./simulate.ts";

/**
 * Delivers the messages within `group` that pass `filter`, in the order of sending, and completes
 * writes when none is left. Stops after `limit` actions, and returns how many it took.
 */
export function stabilize(
  run: Simulation,
  group: readonly ServerId[],
  filter: (message: Message) => boolean,
  limit: number,
): number {
  for (let count = 0; count < limit; count++) {
    const message = nextMessage(run.world, group, filter);
    const action: Action | null =
      message === undefined ? nextFlush(run.world, group) : { kind: "deliver", message };
    if (action === null || !act(run, action)) return count;
  }
  return limit;
}

/** The same, but every message that was delivered is still in flight: it may arrive again. */
export function stabilizeWithDuplicates(
  run: Simulation,
  group: readonly ServerId[],
  filter: (message: Message) => boolean,
  limit: number,
): void {
  const delivered = new Set<Message>();
  const isNew = (message: Message): boolean => !delivered.has(message) && filter(message);
  for (let count = 0; count < limit; count++) {
    const message = nextMessage(run.world, group, isNew);
    if (message !== undefined) delivered.add(message);
    const action: Action | null =
      message === undefined ? nextFlush(run.world, group) : { kind: "duplicate", message };
    if (action === null || !act(run, action)) return;
  }
}

/** The first message in flight that can arrive now. */
function nextMessage(
  { network, processes }: World,
  group: readonly ServerId[],
  filter: (message: Message) => boolean,
): Message | undefined {
  const up = processes.flatMap(({ id, kind }) => (kind === "up" && group.includes(id) ? [id] : []));
  return network.messages.find(
    (candidate, position) =>
      up.includes(candidate.to) &&
      group.includes(candidate.from) &&
      filter(candidate) &&
      isDeliverable(network, position),
  );
}

function nextFlush({ processes }: World, group: readonly ServerId[]): Action | null {
  const writing = processes.find(
    (process) => process.kind === "up" && process.stream.length > 0 && group.includes(process.id),
  );
  return writing === undefined ? null : { kind: "flush", server: writing.id };
}
