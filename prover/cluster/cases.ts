/**
 * The cases about progress and quorums in a cluster. They do not read the kernel.
 * `spec/progress/README.md` says what each is for.
 */

import { CONSTANT_CASES } from "./constants.ts";
import { COUNTING_CASES } from "./counting.ts";
import { ELECTABLE_CASES } from "./electable.ts";
import { withFacts } from "./facts.ts";
import type { LinkCase } from "./link.ts";
import { NEWCOMER_CASES } from "./newcomers.ts";

export const LINK_CASES: readonly LinkCase[] = [
  ...NEWCOMER_CASES.map(withFacts),
  ...ELECTABLE_CASES.map(withFacts),
  ...COUNTING_CASES,
  ...CONSTANT_CASES,
];
