/** The cases of `spec/progress/rankings/`. */

import type { Moment } from "../../spec/contract/host/timer-rules.ts";
import { type Deeds, KINDS } from "../../spec/progress/duties/deeds.ts";
import * as rankings from "../../spec/progress/rankings/index.ts";
import * as kernel from "../raft/shapes.ts";
import {
  anyVariant,
  array,
  boolean,
  type Fields,
  integer,
  nullable,
  record,
  type Shape,
  text,
} from "../symbolic/shapes.ts";
import { OFFICE } from "./grounds.ts";
import * as hosts from "./host-shapes.ts";
import type { Lemma } from "./lemma.ts";

const { config, state, effect, watch } = kernel;
const did = record<Deeds>(Object.fromEntries(KINDS.map((it) => [it, boolean])) as Fields<Deeds>);
const call = record<rankings.Call>({ config, s: state, n: state, did, effect });
const event = anyVariant(kernel.events);
const message = anyVariant(kernel.messages);
const write = nullable(kernel.effects.persist);

const { life, books, host, inputs, resets } = hosts;
const t = record<Moment>({
  electionTimeout: integer,
  heartbeatInterval: integer,
  leaseDuration: integer,
  now: integer,
  wall: integer,
  jitterMs: integer,
});
const hostCall = record<rankings.HostCall>({ books, t, input: anyVariant(inputs), resets });
const actions = array(hosts.effect);
const flush = record<rankings.Flush>({
  isNeeded: boolean,
  nextTick: integer,
  actions,
  effects: integer,
  done: integer,
  passed: integer,
  seen: integer,
});

/** The parameters after `watch`. */
const lemma = (title: string, proves: Lemma["proves"], rest: Record<string, Shape>): Lemma => ({
  title,
  proves,
  parameters: { watch, ...rest },
});
const [a, b, c, d, e] = [call, call, call, call, call];

export const RANKING_LEMMAS: readonly Lemma[] = [
  lemma("a peer is never set back", rankings.peerIsNeverSetBack, { call, event }),
  lemma("a sure message gains", rankings.sureMessageGains, { a, event, b, c }),
  lemma("a heartbeat helps", rankings.heartbeatHelps, { a, b, c, d, e }),
  lemma("a report helps", rankings.reportHelps, { a, event, b, isSent: boolean }),
  lemma("a stale leader yields", rankings.staleLeaderYields, { a, b, c }),
  lemma("a quorum commits", rankings.quorumCommits, { call, event, isItself: boolean }),
  lemma("a commit spreads", rankings.commitSpreads, { a, b }),
  lemma("a read is accepted", rankings.readIsAccepted, { call }),
  lemma("a read is never set back", rankings.readIsNeverSetBack, { call, event }),
  lemma("a heartbeat confirms", rankings.heartbeatConfirms, { a, b, c }),
  lemma("forwarding ends", rankings.forwardingEnds, { a, b, c, d }),
  lemma("a campaign is never set back", rankings.campaignIsNeverSetBack, { call, event }),
  lemma("a refusal teaches the term", rankings.refusalTeachesTerm, { a, b, c }),
  lemma("a blocker joins in", rankings.blockerJoinsIn, { a, b }),
  lemma("a vote is won", rankings.voteIsWon, { a, event, b, c }),
  lemma("a candidate stores its vote", rankings.ownVoteIsStored, { a, event, write, b }),
  lemma("a vote is kept", rankings.voteIsKept, { call, event, term: integer }),
  lemma("a live quorum has a favourite", rankings.quorumHasFavourite, {
    states: array(state),
    id: text,
  }),
  {
    ...lemma("a winner takes office", rankings.winnerTakesOffice, { call, event }),
    baseOf: OFFICE,
  },
  lemma("a leader stays", rankings.leaderStaysInOffice, { call, event }),
  lemma("a heartbeat keeps both sides", rankings.heartbeatKeepsBoth, { a, b, c }),
  lemma("a leader knows who answered", rankings.leaderKnowsWhoAnswered, { call, event }),
  lemma("a lonely leader yields", rankings.lonelyLeaderStepsDown, { call }),
  lemma("a follower stays", rankings.followerStays, { call, event }),
  lemma("a later term needs an election", rankings.laterTermNeedsElection, {
    call,
    event,
    top: integer,
  }),
  lemma("a rival is refused", rankings.rivalIsRefused, { call, event }),
  lemma("promises are bounded", rankings.promisesAreBounded, { call, event, longest: integer }),
  lemma("an outsider hands over", rankings.outsiderHandsOver, { call, message }),
  lemma("a handover begins", rankings.handoverBegins, { call }),
  lemma("a handover ends", rankings.handoverEnds, { call, event }),
  lemma("a target takes over", rankings.targetTakesOver, { a, b, c, d }),
  lemma("a read is not lost", rankings.readIsNotLost, { call, event }),
  lemma("a command is accepted", rankings.commandIsTaken, {
    call,
    command: text,
    isRejected: boolean,
  }),
  lemma("an entry is never set back", rankings.entryIsNeverSetBack, { call, event }),
  lemma("a leader stores its entry", rankings.leaderStoresEntry, { a, event, write, b }),
  lemma("a commit is applied", rankings.commitIsApplied, {
    call,
    event,
    applied: integer,
    end: integer,
  }),
  lemma("early elections run out", rankings.earlyElectionsRunOut, {
    call,
    event,
    hostCall,
    top: integer,
  }),
  {
    title: "the host disturbs nothing",
    proves: rankings.hostDisturbsNothing,
    parameters: { life, config, hostCall, event: hosts.event, after: books },
  },
  { title: "timers leave time", proves: rankings.timersLeaveTime, parameters: { hostCall } },
  {
    title: "an effect leaves",
    proves: rankings.effectLeaves,
    parameters: { life, books, host, t, flush, position: integer },
  },
  {
    title: "a command is answered",
    proves: rankings.commandIsAnswered,
    parameters: { life, id: text, books, actions, input: inputs.applied, answers: hosts.answers },
  },
];
