/** Which conditions get which costly facts at the first attempt. This only saves time. */
import type { Topic } from "../discharge.ts";

export const TOPICS: readonly Topic[] = [
  { facts: /areSmall/, conditions: /areSmall/ },
  { facts: /copiesAgree/, conditions: /copiesAgree/ },
  {
    facts: /^configurations(Ascend|Are)|configurationsAfter \d|configurationsFrom/,
    conditions:
      /onfigurations|logChanges|snapshot(?!IsOwed)|nerStays|ionTimerRuns|PutOff|office|ItsMembers/i,
  },
  {
    facts: /^termsAscend|validateEntries 1 ascend/,
    conditions: /termsAscend|validateEntries|mayRefuse|L2|members/,
  },
  { facts: /^votersAreTracked/, conditions: /Tracked|tracks every/ },
  {
    facts: /trackPeers(?! peerIs)/,
    conditions: /Tracked|tracks every|appendAllAsLeader 1: \w+ at first|trackPeers/,
  },
  { facts: /quorumMatchIndex/, conditions: /commitIsJ|members|advanceCommitIndex|commitsWhat/ },
  { facts: /eads\b/, conditions: /eads\b|lease|^read|ReadDuties|^flow r|IsDue|context/ },
  { facts: /^sums/, conditions: /chars|Accepted/, isArithmetic: true },
  {
    facts: /^bound from below/,
    conditions: /commitsWhat|[qQ]uorum|changeIsAcc/,
    isArithmetic: true,
  },
  { facts: /^unfolding/, conditions: /isMajority 1/, isArithmetic: true },
  { facts: /^monotone rank/, conditions: /commitIsJ|members/, isArithmetic: true },
  {
    facts: /^monotone result/,
    conditions: /Elected|IsConfirmed|lonely|FollowsPreVote/,
    isArithmetic: true,
  },
  {
    facts: /appendAllAsLeader replicateTo|sendAppendEntries|assertState|Majority|Match|areRight/,
    conditions: /^(?!peerDuties)/,
    isArithmetic: true,
  },
];
