/**
 * When a learner has caught up. "The replication of entries to the new server is split into rounds.
 * Each round replicates all the log entries present in the leader's log at the start of the round",
 * and a round that lasts less than an election timeout is good enough (thesis §4.2.1).
 *
 * The kernel has no clock, so each election timeout of the leader begins a round. A learner that
 * has stored an entry from after the round's end lags by less than an election timeout. Under
 * steady writes a far learner never has all committed entries, so the leader cannot wait for that.
 */
import { configurationOf } from "./configuration.ts";
import { lastIndex } from "./log.ts";
import { isVoter } from "./quorum.ts";
import type { Peer, State } from "./state.ts";
import type { LogIndex } from "./types.ts";

/** Returns `peer` with this `roundEnd` if it is a learner. Voters have no rounds of catching up. */
export function withRound(state: State, peer: Peer, roundEnd: LogIndex): Peer {
  const { roundEnd: _, ...voter } = peer;
  return isVoter(configurationOf(state), peer.id) ? voter : { ...peer, roundEnd };
}

/** Begins a new round for a learner. The round ends at the present last index of the log. */
export function withNewRound(state: State, peer: Peer): Peer {
  return withRound(state, peer, lastIndex(state.log));
}

/** Whether commits would wait less than an election timeout for this peer as a voter. */
export function isCaughtUp({ commitIndex }: State, peer: Peer): boolean {
  const { matchIndex, mode, roundEnd = commitIndex } = peer;
  return matchIndex >= commitIndex || (mode === "replicate" && matchIndex > roundEnd);
}
