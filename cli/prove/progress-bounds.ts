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

/** A bound that is linear in the number n of entries that a follower lacks. */
function inWords(bound: (gap: number) => number): string {
  return `${bound(1) - bound(0)}n + ${bound(0)}`;
}

const TO_GAIN = inWords(roundsToGain);
const LAP = inWords(roundsOfALap);
const TO_COMMIT = roundsOfALap(1);
const ROUND_MS = defaultTiming.electionTimeout / SHORTEST_TIMEOUT;

export const ABOUT_ROUNDS =
  "Choose any moment of a run, and count time from there in rounds, of which the shortest " +
  `election timeout has ${SHORTEST_TIMEOUT}. With the default timing, a round is ${ROUND_MS} ms. ` +
  "Call some servers live if they stay up, and if their messages, writes and timers are on time, " +
  "as the assumptions for progress say. Whatever happened before that moment, their kernels keep " +
  "these bounds. The bounds are for the worst case: a usual commit takes one round trip.";

export const BOUNDS = {
  "A leader can be elected":
    "Let the live servers be a quorum of the last committed configuration, and of each later one " +
    "in their logs. Then some of them campaign at their timeouts. Take the one of those with the " +
    "best log. Each live voter would vote for that log, or is a blocker: it has a better log, " +
    "but is no voter by that log.",
  "A server campaigns":
    `If a server hears no leader for ${LONGEST_TIMEOUT} rounds, it no longer refuses votes for ` +
    "the sake of its old one. If it is a voter or a blocker that has joined in, it has " +
    "campaigned by then, or has voted for another.",
  "A refusal helps":
    `A candidate learns the later term of a live voter within ${ROUNDS_TO_LEARN_A_TERM} rounds ` +
    "of its timeout. A blocker that has no leader and no later term joins in within " +
    `${ROUNDS_TO_JOIN_IN} round: from then on it campaigns too.`,
  "A candidate wins":
    "Let a voter time out while a quorum of live voters has no leader, no later term and no " +
    `better log. It leads within ${ROUNDS_TO_WIN} rounds, unless it is disturbed. A disturbance ` +
    "is a rival's election, a new campaign of its own, or a message of a leader or of a later " +
    "term. A rival that only asks for pre-votes is none. Unless it is being removed, the winner " +
    "is a leader to which the next property applies.",
  "A leader stays":
    "Let a leader be a voter that is not handing over. Let the live servers be a quorum of its " +
    "members, in no later term, with PreVote or CheckQuorum. They follow it within " +
    `${ROUNDS_TO_FOLLOW} rounds. It stays in office, and they keep following it, even if entries ` +
    "and writes are late. That ends if it is asked to hand over, if a change of members removes " +
    "it or a live server or leaves no live quorum, if a server moves to a later term before it " +
    "follows, or if news of a later term arrives.",
  "No later term":
    "While that leader stays, neither it nor a live server that follows it begins a later term " +
    "or grants a pre-vote for one. Any other server begins one only if it lacks PreVote, has " +
    "such a term or pre-vote from before or from another server, or has missed changes of " +
    "members and counts an outdated pre-vote.",
  "Followers catch up":
    `While a leader leads, a live member that lacks n entries stores more within ${TO_GAIN} ` +
    "rounds, unless it is removed or moves to a later term. Entries count towards n if the " +
    `leader has them by round ${GAP_GROWS_UNTIL}.`,
  "Commands commit":
    "A leader that is not handing over appends each command that is within the limits on size. " +
    `While it stays, a lone command is committed within ${TO_COMMIT} rounds if no live server ` +
    `lags. Otherwise it takes at most one lap of ${LAP} rounds for each entry up to the command ` +
    "that a live server lacks, where n is the most that one lacks in that lap. " +
    `${ROUNDS_TO_LEARN_A_COMMIT} rounds later, all live servers know of the commit. The leader ` +
    "does not wait for the bound: it commits an entry of its term, with no change of members " +
    "after it, as soon as it knows that a quorum has it.",
} as const;

export const BOUNDS_IN_SHORT =
  `Bounds on progress, checked from the first state on, in rounds of ${ROUND_MS} ms by default: ` +
  `a voter without a leader campaigns within ${LONGEST_TIMEOUT}, an undisturbed candidate wins ` +
  `within ${ROUNDS_TO_WIN}, and a quiet cluster commits a command within ${TO_COMMIT}.`;
