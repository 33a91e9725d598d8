/** Which conditions get which costly facts at the first attempt. This only saves time. */
import type { Topic } from "../discharge.ts";

export const TOPICS: readonly Topic[] = [
  {
    facts: /^configurations(Ascend|Are)|configurationsAfter \d|configurationsFrom/,
    conditions: /onfigurations|logChanges|snapshot/i,
  },
  {
    facts: /^termsAscend|validateEntries 1 ascend/,
    conditions: /termsAscend|validateEntries|L2|members/,
  },
  { facts: /^votersAreTracked/, conditions: /Tracked|tracks every/ },
  {
    facts: /trackPeers/,
    conditions: /Tracked|tracks every|appendAllAsLeader 1: \w+ at first|trackPeers/,
  },
  { facts: /quorumMatchIndex/, conditions: /commitIsJ|members|advanceCommitIndex/ },
  { facts: /eads\b/, conditions: /eads\b|lease|^read/ },
  { facts: /^unfolding/, conditions: /isMajority 1/, isArithmetic: true },
  { facts: /^monotone rank/, conditions: /commitIsJ|members/, isArithmetic: true },
  { facts: /^monotone result/, conditions: /Elected|IsConfirmed/, isArithmetic: true },
];
