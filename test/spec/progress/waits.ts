/** When the premise of each clause is met, and for how long its goal has been awaited. */
import type { ServerId } from "../../../kernel/index.ts";
import { leads } from "../../../spec/statement/log-words.ts";
import type { Run } from "../../../spec/statement/progress/index.ts";
import { fit } from "../../../spec/statement/progress/limits.ts";
import { isInOffice } from "../../../spec/statement/progress/office.ts";
import { type Step, stateOf } from "../../../spec/statement/progress/rounds.ts";

/** For each clause whose premise is met, a number of rounds. */
export type Waits = Record<string, number>;

function onlyMet(waits: Record<string, number | false>): Waits {
  return Object.fromEntries(Object.entries(waits).filter(([, it]) => it !== false)) as Waits;
}

/**
 * The waits that are open now. The clauses that say that something stays have no goal, so they
 * count the rounds for which they have held. `appended` is the round of the watched entry.
 */
export function openWaits(run: Run, appended: number): Waits {
  const { cluster, server, up, round, vacancy, refusals, campaign, office, commit } = run;
  const own = stateOf(cluster, server);
  const followers = up.voters.filter((id) => id !== server);
  const lacksCommit = (id: ServerId): boolean =>
    office.isOn && commit.isOn && stateOf(cluster, id).commitIndex < commit.index;
  const sinceTimeout = round - refusals.since;
  return onlyMet({
    contactEnds: vacancy.isOn && own.leaderContact && round,
    serverCampaigns: vacancy.isOn && vacancy.isIdle && round,
    refusalTeachesTerm: refusals.isOn && own.currentTerm < refusals.term && sinceTimeout,
    blockerJoinsIn: refusals.isOn && refusals.isBlocked && sinceTimeout,
    candidateWins: campaign.isOn && round - campaign.since,
    leaderStays: office.isOn && round,
    followersJoin: office.isOn && !followers.every(office.hasJoined) && round,
    followersStay: office.isOn && followers.some(office.hasJoined) && round,
    noLaterTerm: office.isOn && round,
    entryIsCommitted: lacksCommit(server) && round - appended,
    commitIsLearned: followers.some(lacksCommit) && round - appended,
    followerGains: run.catchUp.isOn && round,
  });
}

/** The clauses about a single step whose premise this step meets. They take no round. */
export function metByStep(before: Run, { id, event, config, state, next }: Step): Waits {
  if (id !== before.server) return {};
  const single = event.kind === "propose" ? [event.command] : [];
  const commands = event.kind === "propose-batch" ? event.commands : single;
  return onlyMet({
    noExcuseIsInvented: 0,
    winnerTakesOffice: before.campaign.isOn && leads(next) && 0,
    commandIsAccepted:
      commands.length > 0 && isInOffice(state) && fit(config, state, commands) && 0,
    quorumCommits: leads(state) && next.commitIndex > state.commitIndex && 0,
  });
}
