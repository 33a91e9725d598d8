/** The statement of `spec/statement/progress/` in plain words, with its own numbers. */

import { defaultTiming } from "../../host/index.ts";
import { ROUNDS_TO_WIN } from "../../spec/statement/progress/campaign.ts";
import { GAP_GROWS_UNTIL, roundsToGain } from "../../spec/statement/progress/catch-up.ts";
import { ROUNDS_TO_LEARN_A_COMMIT, roundsOfALap } from "../../spec/statement/progress/commit.ts";
import { ROUNDS_TO_FOLLOW } from "../../spec/statement/progress/office.ts";
import {
  ROUNDS_TO_JOIN_IN,
  ROUNDS_TO_LEARN_A_TERM,
} from "../../spec/statement/progress/refusals.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../spec/statement/progress/rounds.ts";

/** A bound that is linear in the number n of entries by which a follower lags. */
function inWords(bound: (gap: number) => number): string {
  return `${bound(1) - bound(0)}n + ${bound(0)}`;
}

const TO_GAIN = inWords(roundsToGain);
const LAP = inWords(roundsOfALap);
const TO_COMMIT = roundsOfALap(1);
const ROUND_MS = defaultTiming.electionTimeout / SHORTEST_TIMEOUT;

export const ABOUT_ROUNDS =
  "Count time from any moment of a run in rounds. The shortest election timeout has " +
  `${SHORTEST_TIMEOUT} rounds, so by default a round is ${ROUND_MS} ms. Call some servers live ` +
  "if they stay up and are on time, as the assumptions for progress say. Whatever happened " +
  "before, their kernels keep these bounds for the worst case.";

export const BOUNDS = {
  "A leader can be elected":
    "If the live servers are a quorum of the last committed configuration, some of them " +
    "campaign. Take the one with the best log. The live servers are a quorum for it too, unless " +
    "it has an uncommitted change of members. Each live voter would vote for its log, or is a " +
    "blocker, which has a better log but does not campaign yet.",
  "A server campaigns":
    `A server that neither leads nor hears a leader for ${LONGEST_TIMEOUT} rounds stops ` +
    "defending its old one. If it may campaign, it has done so by then, or has voted for another.",
  "A refusal helps":
    `A candidate learns the later term of a live voter within ${ROUNDS_TO_LEARN_A_TERM} rounds ` +
    "of asking it, unless it wins. A blocker with no leader and no later term may campaign " +
    `after ${ROUNDS_TO_JOIN_IN} round.`,
  "A candidate wins":
    "Let a voter campaign while a quorum of live voters has no leader, no later term and no " +
    `better log. It leads within ${ROUNDS_TO_WIN} rounds, unless it is disturbed: by a rival's ` +
    "election, a new campaign of its own, or a message of a leader or of a later term. Unless it " +
    "is being removed, it is then in office: it is a voter, and is not handing over.",
  "A leader stays":
    "Let a leader be in office, and the live servers a quorum of its members, in no later term, " +
    `with PreVote or CheckQuorum. They follow it within ${ROUNDS_TO_FOLLOW} rounds. That stays ` +
    "so, even if entries are late, until a live server learns of a later term or begins one " +
    "before it follows, the leader is asked to hand over, or a change of members makes this " +
    "premise false.",
  "No later term":
    "While a leader stays, it and its live followers begin no later term, and grant no pre-vote " +
    "for one. Another server begins one only without PreVote, on a term or pre-vote that it had " +
    "or is given, or on an outdated pre-vote after it has missed changes of members.",
  "Followers catch up":
    "A member lags by the entries that it has not acknowledged to the leader, so at first by a " +
    "new leader's whole log. While a leader leads, a live member that lags by n in round " +
    `${GAP_GROWS_UNTIL} acknowledges more by round ${TO_GAIN}, unless it is removed or moves to ` +
    "a later term.",
  "Commands commit":
    "A leader in office appends each command that is within its limits. While it stays, it " +
    `commits a lone command within ${TO_COMMIT} rounds if no live server lags. If they lag by up ` +
    "to n entries, counting the command and later ones, each entry up to the command takes at " +
    `most ${LAP} rounds. All live servers know of the commit ${ROUNDS_TO_LEARN_A_COMMIT} rounds ` +
    "after that bound.",
  "No excuse is invented":
    "Only an election begins a term, only a candidate asks for votes, and only a leader sends a " +
    "leader's messages. Apart from PreVote, a message names only a term that its sender has " +
    "reached.",
} as const;

export const BOUNDS_IN_SHORT =
  `Bounds on progress, checked from the first state on, in rounds of ${ROUND_MS} ms by default: ` +
  `a leaderless voter campaigns or votes within ${LONGEST_TIMEOUT}, an undisturbed candidate ` +
  `wins in ${ROUNDS_TO_WIN}, and a quiet cluster commits a command within ${TO_COMMIT}.`;
