/**
 * Contradictory facts would prove any goal. So the solver looks for a contradiction on each path of
 * each obligation of the statements.
 */
import { afterAll, expect, it } from "vitest";
import { CHAIN } from "../../prover/chain.ts";
import { close, edited, real } from "./chain.ts";
import { pathsOf } from "./dead-paths.ts";

afterAll(close);

const OBLIGATION = /: (lemma|the (first|event|silent|prop)).*/;
const OBLIGATIONS = CHAIN.map(({ title }) => title).filter(
  (title) =>
    /^(induction|clients|progress: [a-z ]+|sessions: (withSessions|server\.session)): /.test(
      title,
    ) && OBLIGATION.test(title),
);

const IN_QUORUMS = "inCommitQuorum inBothQuorums";
const BAD_LIMIT = "attemptAt around withSessions";
const REPEATED = "attemptAt applyOnce";

/** Lemmas of progress that ask about the step as a whole, and so name the effect at position -1. */
const OF_WHOLE_STEPS = [
  "vacancy: lemma candidateLearnsATerm",
  "campaign: lemma winnerMayServe",
  "office: lemma followerAnswers",
  "office: lemma leaderStoresItsEntry",
  "office: lemma newEntryIsWritten",
  "office: lemma followerKeepsItsLeader",
  "office: lemma commitNeverFalls",
  "office: lemma outsiderBecomesNoRival",
  "leader: lemma followerAnswers",
  "leader: lemma leaderAcceptsWhatFits",
];

/** The paths that are meant to be impossible. */
const DEAD: Record<string, string[]> = {
  // Proofs by contradiction, whose paths begin where the claim is false.
  "induction: lemma leaderCompletenessHolds": [""],
  "induction: lemma winnersTermHasNoLeader": ["", IN_QUORUMS, IN_QUORUMS, "", ""],
  "induction: lemma winnersTermHasNoLogHolds": ["knowModel"],
  "induction: lemma everyQuorumHasUpToDateServerHolds": [
    "knowModel",
    "inBothQuorums",
    IN_QUORUMS,
    IN_QUORUMS,
  ],
  "induction: lemma noLaterLeaderWithoutVotes": ["knowModel"],
  "induction: lemma diskOfWellFormedStateIsAccepted": [""],
  // A read that waits after a start, and a false message.
  "induction: the event start": ["startKeepsLeases"],
  "induction: the event send": [""],
  // Each takes the first entry or effect that breaks a property.
  "induction: the properties": [
    ...["concludes concludeCommands", "concludes concludeCommands", "concludes concludeEntries"],
    ...["concludes concludeRemovals", "concludes concludeRemovals"],
    ...["concludes concludeRemovals findReplacement", "concludes concludeReads"],
  ],
  // These lemmas ask about the step as a whole, and so name the effect at position -1.
  "induction: lemma leaseNeedsQuorumOfResponses": ["knowContract"],
  "induction: lemma stepsReadIndexIsFresh": ["knowContract"],
  "clients: lemma stepSuitsHost": ["knowContract"],
  "clients: lemma stepCreatesOnlyRequestedEntries": ["knowContract"],
  // In the first, a step that ends as no leader would have created an entry.
  "clients: lemma newChangeFollowsTheLast": ["", "knowContract"],
  // Two proofs by contradiction: of a reported entry that is not committed, and of a false message.
  "clients: the event call": ["enter knowReport recall"],
  "clients: the event send": ["send"],
  // It takes the first configuration that lists a removed server.
  "clients: the properties": ["recallOrigin findReplacement"],
  // The code throws if `maxSessions` is below 1, and the statement passes no such number.
  "sessions: withSessions: the first world": ["firstWorld around withSessions"],
  "sessions: withSessions: the event apply": [BAD_LIMIT],
  "sessions: withSessions: the event restore": ["around withSessions"],
  // Also, only a command that runs can throw, so neither attempt repeats the last number.
  "sessions: withSessions: the event fail": [BAD_LIMIT, REPEATED, REPEATED],
  ...Object.fromEntries(OF_WHOLE_STEPS.map((it) => [`progress: ${it}`, [""]])),
  // The false message of `induction: the event send`.
  "progress: live quorum: the event send": ["keepsTheModel"],
  "progress: vacancy: the event send": ["follow"],
  "progress: campaign: the event send": ["follow"],
  "progress: office: the event send": ["follow"],
  "progress: leader: the event send": ["follow"],
  // Each takes the first effect or follower that breaks its claim, or names the position -1.
  "progress: vacancy: lemma stepInventsNoExcuse": ["", ""],
  "progress: office: lemma leaderKeepsOffice": ["", ""],
  "progress: office: lemma lastServerCommits": ["", ""],
  // Proofs by contradiction.
  "progress: office: lemma rivalLacksAQuorum": ["knowModel", IN_QUORUMS, IN_QUORUMS],
  "progress: leader: lemma stepCommitsInTime": ["", "", "", "", ""],
};

async function deadIn(title: string, sources = real) {
  const paths = await pathsOf(title, sources);
  return paths.filter(({ isDead }) => isDead).map(({ calls }) => calls);
}

it("there are obligations of each statement, and of each claim of progress", () => {
  expect(new Set(OBLIGATIONS.map((title) => title.replace(OBLIGATION, ""))).size).toBe(9);
});

it.each(OBLIGATIONS)("the facts do not contradict each other on a path of %s", async (title) => {
  expect(await deadIn(title)).toEqual(DEAD[title] ?? []);
});

it("the search finds an invariant of cluster.ts that no cluster has", async () => {
  const sources = edited("spec/proof/cluster/invariant.ts", "-1 <= done &&", "now < done &&");
  expect(await deadIn("induction: the event write", sources)).not.toEqual([]);
});
