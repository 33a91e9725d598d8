/** Why a healthy majority does not serve at one moment, by what its servers say. */
import { type LogEvent, reaches } from "./events.ts";
import type { Status } from "./fleet.ts";

export interface Sighting {
  readonly id: string;
  /** Null if it gave none in time. */
  readonly status: Status | null;
  /** Its log since its start. */
  readonly events: readonly LogEvent[];
}

/** The first thing that a write needs and lacks. `servers` are the healthy ones. */
export function causeOf(servers: readonly Sighting[]): string {
  const statuses = servers.flatMap(({ status }) => status ?? []);
  const [leader] = statuses.filter(({ role }) => role === "leader").sort((a, b) => b.term - a.term);
  if (!leader && statuses.length < servers.length) return "a server is too busy to give its status";
  const pairs = servers.flatMap((from) => servers.map((to) => ({ from, to })));
  if (pairs.some(({ from, to }) => from !== to && !reaches(from.events, to.id))) {
    return "a connection is still to be made";
  }
  if (statuses.some(({ trouble }) => trouble)) return "a server takes no part";
  if (!leader) {
    if (statuses.some((it) => it.leader !== null)) return "a lost leader is still followed";
    if (statuses.some(({ role }) => role === "candidate")) return "a candidate lacks votes";
    if (statuses.some(({ role }) => role === "pre-candidate")) return "pre-votes are not granted";
    return "nobody campaigns yet";
  }
  if (leader.appliedIndex < leader.commitIndex) return "the leader is still applying its log";
  if (leader.commitIndex < leader.lastIndex)
    return "the leader waits for a quorum to store entries";
  return "writes do not reach the leader's log";
}
