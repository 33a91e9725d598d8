/** Which conditions get which costly facts at the first attempt. This only saves time. */
import type { Topic } from "../discharge.ts";

export const TOPICS: readonly Topic[] = [
  { facts: /^areResetsOf|resetTimers 1/, conditions: /resetTimers|starts/ },
  { facts: /^writes/, conditions: /nextFollows|merge.*at first| writes|inside.*mergeWrites$/ },
  { facts: /mergeWrites/, conditions: /merge|actionRules is defined/ },
  { facts: /^machineGets|^committedTerms/, conditions: /displaced|doneIs|changeHas|machineGets/ },
  {
    facts: /IsOnce|IsInOne|AreSorted|IsKept|AreLow/,
    conditions: /[pP]roposal|[rR]ead|Once|vector/,
  },
  {
    facts: /release 1 (dropsNoEffect|queue)/,
    conditions: /release.*(dropsNoEffect|queueIs|dueAre)/,
  },
  { facts: /release 1/, conditions: /^(?!.*dropsNo).*release/ },
  {
    facts: /afterRound|settleRound/,
    conditions: /[rR]ead|[rR]ound|answer|rejected|failsOnly|its type|defined/,
  },
  { facts: /^dueAreInTurn/, conditions: /[rR]ead|[rR]ound|answersA|failsOnly|changeKnows/ },
  { facts: /handOut release$/, conditions: /of release / },
  { facts: /settleChange|afterChange/, conditions: /displaced|doneIs|[cC]hange|failsOnly/ },
  { facts: /^(dropsNoEffect|keepsTheOrder|waitsFor)/, conditions: /^turnRules/ },
  { facts: /^taken|^rejectedLeaves/, conditions: /^toldOf/ },
  { facts: /^/, conditions: /^(?!.*(resetTimers|TimerRuns))/ },
];
