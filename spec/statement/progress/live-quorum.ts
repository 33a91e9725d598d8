/**
 * A live quorum has a server that can be elected, unless an uncommitted change needs other servers.
 *
 * With fixed members that is plain: the server with the best log gets every vote. When members
 * change, the best log may be that of a learner, or of a server that still waits to be added. Such
 * a server does not campaign, and refuses its vote to all who do. This file says that no such dead
 * end exists, whatever crashes, lost messages and changes of members came before.
 *
 * Take any list `live` of servers, and any `Founding` of `cluster.ts` in which every name
 * `isFounded` and `startsApart`. Begin with `firstRun`, and let any of the `EVENTS` happen. Then
 * each clause of `properties` is true, for all arguments. `contenders.ts` says which servers
 * campaign.
 *
 * This is a claim about logs and members at one moment. It does not say that an election is won:
 * a rival, a later term or a leader of the past may still disturb it.
 */
import type { Configuration, Event, KernelConfig, ServerId, State } from "../../../kernel/index.ts";
import { EVENTS as CLUSTER, type Cluster, type Founding, firstCluster } from "../cluster.ts";
import { type Clauses, each, last, sameMembers, termAt } from "../log-words.ts";
import { at, first } from "../logic.ts";
import { isMember, isQuorum, isVoter, latest } from "../quorum-words.ts";
import { campaigns, isNoBetter, mustJoinIn } from "./contenders.ts";
import { moved, stateOf } from "./rounds.ts";

export interface Run {
  readonly cluster: Cluster;
  /** The servers that shall elect a leader. They may crash and restart like any other. */
  readonly live: readonly ServerId[];
}

/**
 * Assumed of each server `id`. A *newcomer* is a server that first starts without voters, to be
 * added later. No live newcomer is a founding voter, or among the first members of `id`.
 * For a server that never starts, take first members that list nobody.
 *
 * Listing d as a learner when a, b and c found the cluster, but starting d without voters, would
 * break this. A leader could then send d entries that do not tell it who the voters are.
 */
export function startsApart(founding: Founding, live: readonly ServerId[], id: ServerId): boolean {
  const { founders, members } = founding;
  const isNewcomer = (it: ServerId): boolean => members(it).voters.length === 0;
  const isListed = (it: ServerId): boolean => isVoter(founders, it) || isMember(members(id), it);
  return each(live, (it) => !isNewcomer(it) || !isListed(it));
}

/**
 * The claim is about each moment at which all live servers are up, and are a quorum of `committed`,
 * the last committed configuration. To identify that, take a state `informed` with the highest
 * commit index so far, in which any server is or was, with the settings `config`.
 */
export function properties(
  run: Run,
  config: KernelConfig,
  informed: State,
  committed: Configuration,
  candidate: ServerId,
  voter: ServerId,
): Clauses {
  const { cluster, live } = run;
  const isLastCommitted =
    cluster.wasIn(config, informed) &&
    informed.commitIndex === cluster.requests.committed &&
    sameMembers(committed, at(informed.configurations, committedPosition(informed)).configuration);
  if (!isLastCommitted || !each(live, cluster.isUp)) return {};
  if (!isQuorum(committed, (id) => live.includes(id) && isVoter(committed, id))) return {};
  return {
    // At its election timeout, some live server campaigns, unless it leads already.
    someServerCampaigns: !each(live, (id) => !campaigns(id, stateOf(cluster, id))),
    ...(isBest(run, candidate) && live.includes(voter) ? canWin(run, candidate, voter) : {}),
  };
}

/** Whether `candidate` is live and campaigns, and no other such server has a better log. */
export function isBest({ cluster, live }: Run, candidate: ServerId): boolean {
  if (!live.includes(candidate)) return false;
  const own = stateOf(cluster, candidate);
  const isNoRival = (id: ServerId): boolean =>
    !campaigns(id, stateOf(cluster, id)) || isNoBetter(stateOf(cluster, id), own);
  return campaigns(candidate, own) && each(live, isNoRival);
}

/** What holds of the best candidate, and of each live server `voter`. */
function canWin({ cluster, live }: Run, candidate: ServerId, voter: ServerId): Clauses {
  const [own, asked] = [stateOf(cluster, candidate), stateOf(cluster, voter)];
  const { index, configuration } = latest(own);
  const isUncommitted = index > cluster.requests.committed;
  const joinsIn = !campaigns(voter, asked) && mustJoinIn(asked, last(own), termAt(own, last(own)));
  return {
    // The candidate needs the votes of its latest configuration, and the live servers are enough.
    // If that configuration is a change that is not committed yet, they may be too few for it.
    bestHasALiveQuorum: isUncommitted || isQuorum(configuration, (id) => live.includes(id)),
    // Each of its live voters finds its log good enough, or must begin to campaign when it is
    // asked, and is then a better candidate. So the search for the best candidate ends.
    voterGrantsOrJoinsIn: !isVoter(configuration, voter) || isNoBetter(asked, own) || joinsIn,
  };
}

/** The position of the configuration that is in force at the state's commit index. */
export function committedPosition({ configurations, commitIndex }: State): number {
  return first(1, configurations.length, (it) => at(configurations, it).index > commitIndex) - 1;
}

export function firstRun(founding: Founding, live: readonly ServerId[]): Run {
  return { cluster: firstCluster(founding), live };
}

/** The events of `cluster.ts`, unchanged. */
export const EVENTS = {
  start: (run: Run, id: ServerId, config: KernelConfig) =>
    moved(run, CLUSTER.start(run.cluster, id, config)),
  step: (run: Run, id: ServerId, event: Event, reported: number) =>
    moved(run, CLUSTER.step(run.cluster, id, event, reported)),
  write: (run: Run, id: ServerId) => moved(run, CLUSTER.write(run.cluster, id)),
  send: (run: Run, id: ServerId, turn: number, position: number) =>
    moved(run, CLUSTER.send(run.cluster, id, turn, position)),
  feed: (run: Run, id: ServerId) => moved(run, CLUSTER.feed(run.cluster, id)),
  tick: (run: Run, id: ServerId, time: number) => moved(run, CLUSTER.tick(run.cluster, id, time)),
  crash: (run: Run, id: ServerId) => moved(run, CLUSTER.crash(run.cluster, id)),
};
