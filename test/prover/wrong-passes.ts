/** Each wrong way to pass a write, as an edit of `host/passing.ts`, and the clause that it breaks. */
export const WRONG_PASSES = [
  ["a term", "passesOnlyAppends", "write.currentTerm === before.currentTerm", "true"],
  ["a vote", "passesOnlyAppends", "write.votedFor === before.votedFor", "true"],
  ["a lease promise", "passesOnlyAppends", "write.leasePromise === before.leasePromise", "true"],
  ["a truncation", "passesOnlyAppends", "write.replaceFrom === before.lastIndex + 1", "true"],
  ["a snapshot", "passesOnlyAppends", "write.snapshot === null", "true"],
  ["its own entry", "appliesWhatIsStored", ">= unstored", "> unstored"],
  ["a disk that hangs", "passesNoHungWrite", "!mayPass || ", ""],
] as const;
