/**
 * The lemmas of `spec/induction/proof/`. Each gets an obligation, and may use those before it. This
 * list needs no trust: the rule refuses a call of a lemma that is not in it.
 */
export const LEMMAS: readonly string[] = [
  "invStays",
  "linkStays",
  "stateStays",
  "toldStays",
  "stands",
  "chains",
  "votersStay",
  "inForce",
  "reached",
  "kernelSteps",
  "onVoteRequest",
  "onEntries",
  "onSnapshot",
  "onHeartbeat",
  "onOther",
  "votersFollow",
  "atTheEnd",
  "begins",
  "commits",
  "appendsOne",
  "appendsAll",
  "leaderSends",
  "leaderStep",
  "anyStep",
  "endsViews",
  "restarts",
  "twoStates",
];
