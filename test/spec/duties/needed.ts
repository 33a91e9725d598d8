/**
 * By the title of a case, duties without each of which it is not proved.
 * `test/prover/needed-duties.experiment.test.ts` drops them one by one.
 */
export const NEEDED_DUTIES: Readonly<Record<string, readonly string[]>> = {
  "progress: vacancy: lemma electionTimersRun": [
    "electionTimerRuns",
    "minimumTimerRuns",
    "electionIsNotPutOff",
    "minimumIsNotPutOff",
    "campaignerStays",
  ],
  "progress: vacancy: lemma timeoutAsksEachVoter": ["timeoutBeginsCampaign"],
  "progress: vacancy: lemma voterAnswersARequest": ["staleCandidateIsTold", "blockerJoinsIn"],
  "progress: vacancy: lemma candidateLearnsATerm": ["refusalTeachesTerm"],
  "progress: campaign: lemma candidateGoesOn": ["voteIsCounted", "quorumWins", "campaignGoesOn"],
  "progress: campaign: lemma voterStaysFree": [
    "bestLogGetsVote",
    "voteIsNotWasted",
    "contactNeedsALeader",
    "termRisesByOne",
  ],
  "progress: campaign: lemma winnerMayServe": ["winnerServes", "winnerGetsAFullTimeout"],
  "progress: office: lemma sentMessageIsSound": ["contextIsWellFormed"],
  "progress: office: lemma followerAnswers": ["requestIsAnswered"],
  "progress: office: lemma heartbeatTimerRuns": ["heartbeatTimerRuns", "heartbeatIsNotPutOff"],
  "progress: office: lemma leaderDoesItsPart": [
    "snapshotIsOwed",
    "matchFollowsAnswers",
    "rankNeverRises",
    "timerSendsHeartbeat",
    "laggardIsAsked",
    "newsLowersRank",
    "reportEndsTheWait",
    "reportLowersRank",
  ],
  "progress: office: lemma memberIsTracked": ["memberIsTracked"],
  "progress: office: lemma lastServerCommits": ["commitsWhatIsStored", "copiesAgree"],
  "progress: office: lemma leaderStoresItsEntry": ["writeIsNoted"],
  "progress: office: lemma leaderKeepsOffice": [
    "leaderStays",
    "quorumKeepsLeader",
    "transferHasAReason",
    "leaderIsDefended",
  ],
  "progress: office: lemma leaderHearsItsFollower": ["answerIsNoted", "silenceIsNoted"],
  "progress: office: lemma followerKeepsItsLeader": ["contactIsKept"],
  "progress: office: lemma heartbeatRestartsTimers": [
    "leaderIsFollowed",
    "contactIsNoted",
    "commitIsLearned",
  ],
  "progress: office: lemma outsiderBecomesNoRival": [
    "electionFollowsPreVote",
    "preVotesAreFresh",
    "preVotesAreOfOneTerm",
    "termIsNotInvented",
  ],
  "progress: leader: lemma stepCommitsInTime": ["winnerCountsFromZero", "membersStay"],
  "progress: leader: lemma leaderAcceptsWhatFits": ["commandIsAccepted", "batchIsAccepted"],
  "progress: vacancy: the event start": ["electionTimerStarts", "minimumTimerStarts"],
  "heartbeat-timeout to leader": ["roundIsPlain", "readsHaveOrigins"],
  "heartbeat-response to leader": ["roundFollowsACommit"],
};
