/**
 * The statement of progress. A cluster that does nothing is safe, so this says what it must do.
 *
 * Suppose that a majority of the servers stays up, and that their disks and the network between
 * them are quick enough. After any crashes and lost messages, an operator may then rely on this:
 *
 * - A voter that hears no leader, and votes for no other, campaigns within 8 rounds (`vacancy.ts`).
 * - A campaign that fails is not in vain. Within 2 rounds the candidate knows the terms that its
 *   live voters had. One that has a better log, but takes itself for no voter and so would refuse
 *   for ever, is made to campaign too (`refusals.ts`).
 * - A candidate for which the majority is free to vote wins within 4 rounds, unless it is disturbed
 *   by a rival or by its own next timeout (`campaign.ts`). Some live server has a log that can win,
 *   unless an uncommitted change of members needs servers that are down (`live-quorum.ts`).
 * - With PreVote or CheckQuorum, the majority follows the winner within 2 more rounds. The winner
 *   *stays* in office, unless it is asked to hand over, a change of members leaves it no live
 *   majority, or a live server comes to a later term (`office.ts`).
 * - A leader that is not handing over appends each command that is within its limits
 *   (`commands.ts`). It gets a follower that lags behind to store more (`catch-up.ts`).
 * - While the leader stays, it commits its entries (`commit.ts`). One command is committed within
 *   33 rounds, and the followers know that within 37, if the cluster is quiet: the live followers
 *   have acknowledged all earlier entries to this leader, and no further command comes. Otherwise
 *   the bound grows with the square of the entries that they have not acknowledged. Just after an
 *   election, those are the whole log, and the bound is of no use: 2.9 days at index 1,000.
 * - No server makes up a later term, a rival or a leader that would excuse it (`conduct.ts`).
 *
 * A round is a quarter of the election timeout: 100 ms with the default timing. "Within 8 rounds"
 * means by the end of the eighth round after the present one, which is at most 0.9 s. These bounds
 * are for the worst case: a usual commit takes one round trip. "Quick enough" means that a message
 * arrives within one round, including any write to disk that it waits for. `rounds.ts` has all
 * that must be on time.
 *
 * Timings that are not covered:
 *
 * - A heartbeat interval above a quarter of the election timeout. By default it is a fifth.
 * - A message, a write or a snapshot that takes longer than a round, or a snapshot that fails.
 * - An election timer that lasts less than 4 rounds or more than 8, because its server has another
 *   timeout than the rest, or because the kernel prolongs it for a lease.
 *
 * Not claimed:
 *
 * - That any campaign is ever undisturbed. That depends on chance.
 * - That a leader of the past goes away, even a live one whose term is over. If its heartbeats
 *   arrive and its entries do not, it can keep its followers, and commit nothing.
 * - That a leader stays, or commits within a bound, if both PreVote and CheckQuorum are off.
 * - That a server wins or stays in office while it is no voter, or that a change of members ends.
 * - That a handover ends, although a leader refuses all commands during one.
 * - That a kernel's messages are few and small enough for a real network to deliver them in time.
 * - Anything about reads, applying what is committed, answers to clients, or the code in `host/`.
 *
 * Precisely: begin with the `firstRun` of any founding that `../cluster.ts` allows, and let any of
 * the `EVENTS` happen. They allow just the runs of that file, and only take notes. `mark` begins to
 * count rounds, at any moment. Then each of the `CLAIMS` is true, for all its further arguments.
 * Only `late` is different: the claim holds for some message `late`. So read `wasLate(late)` as
 * "some message was late since the mark". `live-quorum.ts` needs no rounds, and has its own runs.
 * `ASSUMPTIONS_OF_PROGRESS` in `../assumptions.ts` says what all this asks of a real server.
 *
 * A claim with a bound keeps a record with a field `isOn`. Its file says when the claim begins, and
 * lists the events that end it. Those are its excuses.
 */
import type {
  Configuration,
  Event,
  KernelConfig,
  LogIndex,
  Message,
  ServerId,
} from "../../../kernel/index.ts";
import { EVENTS as CLUSTER, type Founding } from "../cluster.ts";
import {
  type Campaign,
  campaignAfterRound,
  campaignAfterStep,
  NO_CAMPAIGN,
  ofCampaign,
} from "./campaign.ts";
import {
  type CatchUp,
  catchUpAfterStep,
  catchUpAtMark,
  NO_CATCH_UP,
  ofCatchUp,
} from "./catch-up.ts";
import { acceptsWhatFits, commitsInTime } from "./commands.ts";
import {
  type Commit,
  commitAfterRound,
  commitAfterStep,
  commitAtWatch,
  NO_COMMIT,
  ofCommit,
} from "./commit.ts";
import { inventsNoExcuse } from "./conduct.ts";
import {
  NO_OFFICE,
  type Office,
  officeAfterStep,
  officeAtMark,
  officeHolds,
  ofOffice,
} from "./office.ts";
import { noRefusals, ofRefusals, type Refusals, refusalsAfterStep } from "./refusals.ts";
import {
  firstRounds,
  isMissed,
  moved,
  type Rounds,
  roundsAfterCrash,
  roundsAfterRound,
  roundsAfterStart,
  roundsAfterStep,
  roundsAtMark,
  stateOf,
  stepOf,
} from "./rounds.ts";
import {
  NO_VACANCY,
  ofVacancy,
  type Vacancy,
  vacancyAfterRound,
  vacancyAfterStep,
  vacancyAtMark,
} from "./vacancy.ts";

export interface Run extends Rounds {
  readonly vacancy: Vacancy;
  readonly refusals: Refusals;
  readonly campaign: Campaign;
  readonly office: Office;
  readonly commit: Commit;
  readonly catchUp: CatchUp;
  /** Whether each step of `server` so far was one that `acceptsWhatFits`. */
  readonly acceptsCommands: boolean;
  /** Whether each step of any server so far was one that `inventsNoExcuse`. */
  readonly isHonest: boolean;
}

export const CLAIMS = {
  /** `vacancy.ts`, `refusals.ts` and `conduct.ts`. */
  vacancy: (run: Run, late: Message) => ({
    ...ofVacancy(run, run.vacancy),
    ...ofRefusals(run, run.refusals, late),
    noExcuseIsInvented: run.isHonest,
  }),

  campaign: (run: Run, late: Message) => ofCampaign(run, run.campaign, late),

  /** For each server `id`. */
  office: (run: Run, late: Message, id: ServerId) =>
    officeHolds(run, run.office, late)
      ? { ...ofOffice(run, run.office, id), ...ofCommit(run, run.commit, late, id) }
      : {},

  /** For each index, and each list of servers `quorum.voters`. Its other fields are not read. */
  leader(run: Run, late: Message, quorum: Configuration, index: LogIndex) {
    const { cluster, server } = run;
    const state = stateOf(cluster, server);
    return {
      ...ofCatchUp(run, run.catchUp, late),
      commandIsAccepted: run.acceptsCommands,
      quorumCommits: !cluster.isUp(server) || commitsInTime(server, state, quorum.voters, index),
    };
  },
};

/** `server`, `other` and `up` are those of `Rounds`. They may be any servers. */
export function firstRun(
  founding: Founding,
  server: ServerId,
  other: ServerId,
  up: Configuration,
): Run {
  return {
    ...firstRounds(founding, server, other, up),
    vacancy: NO_VACANCY,
    refusals: noRefusals(founding.noTurn.state),
    campaign: NO_CAMPAIGN,
    office: NO_OFFICE,
    commit: NO_COMMIT,
    catchUp: NO_CATCH_UP,
    acceptsCommands: true,
    isHonest: true,
  };
}

/** Each returns the next run, or null if `../cluster.ts` forbids the event. */
export const EVENTS = {
  /** Round 0 begins. Claims with a bound end or begin anew, and earlier delays no longer count. */
  mark: (run: Run): Run => ({
    ...run,
    ...roundsAtMark(run),
    vacancy: vacancyAtMark(run),
    refusals: { ...run.refusals, isOn: false },
    campaign: NO_CAMPAIGN,
    office: officeAtMark(run),
    commit: { ...run.commit, isOn: false },
    catchUp: catchUpAtMark(run),
  }),

  /** Begins the claim of `commit.ts`, for the entry that the leader has just appended. */
  watchEntry: (run: Run, stored: LogIndex): Run => ({
    ...run,
    commit: commitAtWatch(run, run.commit, stored),
  }),

  nextRound(run: Run): Run {
    const beatsInTime = !isMissed(run, run.heartbeat);
    return {
      ...run,
      ...roundsAfterRound(run),
      vacancy: vacancyAfterRound(run, run.vacancy),
      campaign: campaignAfterRound(run, run.campaign),
      office: { ...run.office, isOn: run.office.isOn && beatsInTime },
      commit: commitAfterRound(run, run.commit),
      catchUp: { ...run.catchUp, isOn: run.catchUp.isOn && beatsInTime },
    };
  },

  step(run: Run, id: ServerId, event: Event, reported: number): Run | null {
    const cluster = CLUSTER.step(run.cluster, id, event, reported);
    if (cluster === null) return null;
    const step = stepOf(run.cluster, id, event, cluster);
    return {
      ...run,
      ...roundsAfterStep(run, step),
      cluster,
      vacancy: vacancyAfterStep(run, run.vacancy, step),
      refusals: refusalsAfterStep(run, run.refusals, step),
      campaign: campaignAfterStep(run, run.campaign, step),
      office: officeAfterStep(run, run.office, step),
      commit: commitAfterStep(run, run.commit, step),
      catchUp: catchUpAfterStep(run, run.catchUp, step),
      acceptsCommands: run.acceptsCommands && (id !== run.server || acceptsWhatFits(step)),
      isHonest: run.isHonest && inventsNoExcuse(step),
    };
  },

  /** A claim ends when a server crashes that it is about. */
  crash(run: Run, id: ServerId): Run | null {
    const { vacancy, refusals, campaign, office, catchUp } = run;
    const sparesServer = id !== run.server;
    const sparesBoth = sparesServer && id !== run.other;
    const sparesUp = !run.up.voters.includes(id);
    const next = {
      ...run,
      ...roundsAfterCrash(run, id),
      vacancy: { ...vacancy, isOn: vacancy.isOn && sparesServer },
      refusals: { ...refusals, isOn: refusals.isOn && sparesBoth },
      campaign: { ...campaign, isOn: campaign.isOn && sparesUp },
      office: { ...office, isOn: office.isOn && sparesUp },
      catchUp: { ...catchUp, isOn: catchUp.isOn && sparesBoth },
    };
    return moved(next, CLUSTER.crash(run.cluster, id));
  },

  start(run: Run, id: ServerId, config: KernelConfig): Run | null {
    const cluster = CLUSTER.start(run.cluster, id, config);
    if (cluster === null) return null;
    const { effects } = cluster.turn(id, cluster.lastTurn(id));
    return { ...run, ...roundsAfterStart(run, id, effects), cluster };
  },

  write: (run: Run, id: ServerId) => moved(run, CLUSTER.write(run.cluster, id)),
  send: (run: Run, id: ServerId, turn: number, position: number) =>
    moved(run, CLUSTER.send(run.cluster, id, turn, position)),
  feed: (run: Run, id: ServerId) => moved(run, CLUSTER.feed(run.cluster, id)),
  tick: (run: Run, id: ServerId, time: number) => moved(run, CLUSTER.tick(run.cluster, id, time)),
};
