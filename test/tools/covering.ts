/**
 * The folders of `test/` whose quick and CI tests measure the coverage of kernel and spec. Only
 * runs of whole clusters reach some of the properties.
 */
export const COVERING: readonly string[] = [
  "test/kernel/",
  "test/spec/",
  "test/state-machine/",
  "test/scripts/",
  "test/model-checker/raft/random/adversary/",
];

/** The seed of those tests is fixed, so that the coverage is reproducible. */
export const COVERING_SEED = 1;
