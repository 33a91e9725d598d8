/** Which conditions get which costly facts at the first attempt. This only saves time. */
import type { Topic } from "../discharge.ts";

export const TOPICS: readonly Topic[] = [
  { facts: /^areResetsOf|resetTimers 1/, conditions: /resetTimers|starts/ },
  {
    facts: /^writes/,
    conditions: /nextFollows|pass 1: passedWrite|merge.*at first| writes|inside.*mergeWrites$/,
  },
  { facts: /mergeWrites/, conditions: /merge|actionRules is defined/ },
  { facts: /^machineGets|^committedTerms/, conditions: /displaced|doneIs|changeHas|machineGets/ },
  {
    facts: /IsOnce|IsInOne|AreSorted|IsKept|AreLow/,
    conditions: /[pP]roposal|[rR]ead|Once|vector/,
  },
  { facts: /Appends|appliesWhatIsStored/, conditions: /Appends|appliesWhatIsStored/ },
  { facts: /pass 1 dropsNoEffect/, conditions: /(pass 1:|of release) dropsNoEffect/ },
  { facts: /pass 1/, conditions: /^(?!.*(dropsNo|passedWrite|dueAre|newsAre)).*release/ },
  {
    facts: /release 1 (dropsNoEffect|queue)/,
    conditions: /release 1: dropsNo|dropsNoEffect at first|queueIs|dueAre|newsAre/,
  },
  { facts: /release 1/, conditions: /^(?!.*dropsNo).*(release 1|pass 1.*at first)/ },
  {
    facts: /afterRound|settleRound/,
    conditions: /[rR]ead|[rR]ound|answer|rejected|failsOnly|its type|defined/,
  },
  { facts: /^dueAreInTurn/, conditions: /answersA|failsOnly|changeKnows/ },
  { facts: /^newsAreUnseen/, conditions: /[rR]ead|[rR]ound|failsOnly/ },
  { facts: /handOut release$/, conditions: /pass 1.*at first/ },
  { facts: /settleChange|afterChange/, conditions: /displaced|doneIs|[cC]hange|failsOnly/ },
  { facts: /^(dropsNoEffect|keepsTheOrder|waitsFor)/, conditions: /^turnRules/ },
  { facts: /^/, conditions: /^(?!.*(resetTimers|TimerRuns))/ },
];
