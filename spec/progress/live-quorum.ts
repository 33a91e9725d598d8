/** A live quorum has a server that can be elected. `quorate prove` proves this very text. */
import type { Configuration, LogIndex, ServerId, State } from "../../kernel/index.ts";
import { base, type Clauses, each, isQuorum, last, latest, termAt } from "../contract/terms.ts";
import { commitIndexOf, commitOf, lastTerm } from "../proof/cluster/link.ts";
import type { Core, History } from "../proof/model/core.ts";
import { at } from "../statement/logic.ts";
import {
  campaigns,
  isUpToDate,
  isVoter,
  knowsVoters,
  mustJoinIn,
} from "../statement/progress/contenders.ts";
import { hasVoter, votersOf } from "../statement/voters.ts";

/** The servers that are up, the present state of each, and the last committed configuration. */
export interface Live {
  readonly names: readonly ServerId[];
  readonly stateOf: (id: ServerId) => State;
  readonly committed: Configuration;
}

/**
 * The premise: the live servers are a quorum of the last committed configuration, and also of the
 * latest configuration of the live server `w`, if that one is not committed yet.
 */
export function isLiveQuorum(g: Core & History, live: Live, w: ServerId): boolean {
  const isLive = (id: ServerId): boolean => live.names.includes(id);
  const { index, configuration } = latest(live.stateOf(w));
  return (
    votersOf(live.committed) === commitOf(g).config &&
    isQuorum(live.committed, isLive) &&
    (index <= commitIndexOf(g) || isQuorum(configuration, isLive))
  );
}

/**
 * A lemma about each live server whose log begins without voters: it was no voter there. And until
 * it knows voters, its log ends in no later term than the committed log. See `newcomers.ts`.
 */
export function joinedAsNewcomer(g: Core & History, id: ServerId, s: State): boolean {
  if (at(s.configurations, 0).configuration.voters.length > 0) return true;
  const wasVoter = hasVoter(g.entry(lastTerm(s), base(s)).config, id);
  return !wasVoter && (knowsVoters(s) || lastTerm(s) <= commitOf(g).term);
}

/**
 * Holds for any two servers `w` and `v` of a live quorum. If `w` has the best log of those that
 * campaign, and needs the vote of `v`, then either the log of `w` is good enough for `v`, or `v`
 * must begin to campaign too. So the number of servers that do not campaign is a rank: it falls
 * until the log of `w` is good enough for all its live voters.
 */
export function electable({ names, stateOf }: Live, w: ServerId, v: ServerId): Clauses {
  const s = stateOf(w);
  const { configuration } = latest(s);
  const isPassive = (id: ServerId): boolean => !campaigns(id, stateOf(id));
  const grants = (id: ServerId): boolean => isUpToDate(stateOf(id), last(s), lastTerm(s));
  const isBest = !isPassive(w) && each(names, (id) => isPassive(id) || grants(id));
  const joinsIn = isPassive(v) && mustJoinIn(stateOf(v), last(s), lastTerm(s));
  return {
    someServerCampaigns: !each(names, isPassive),
    bestHasALiveQuorum: !isBest || isQuorum(configuration, (id) => names.includes(id)),
    voterGrantsOrJoinsIn: !isBest || !isVoter(configuration, v) || grants(v) || joinsIn,
  };
}

/** A lemma: a server campaigns if it is a voter at the last committed index, or at a later one. */
export function votersCampaign(g: Core & History, id: ServerId, s: State, i: LogIndex): Clauses {
  const isInside = i >= commitIndexOf(g) && i <= last(s);
  return {
    campaigns: !isInside || !hasVoter(g.entry(lastTerm(s), i).config, id) || campaigns(id, s),
    newcomerIsNotAhead: knowsVoters(s) || lastTerm(s) <= commitOf(g).term,
    commitIsNotAhead:
      s.commitIndex <= commitIndexOf(g) && termAt(s, s.commitIndex) <= commitOf(g).term,
  };
}
