/** The cases that prove the facts about quorums which the induction uses. They read no kernel. */

import { CONSTANT_CASES } from "./constants.ts";
import { COUNTING_CASE } from "./counting.ts";
import type { LinkCase } from "./link.ts";

export const LINK_CASES: readonly LinkCase[] = [COUNTING_CASE, ...CONSTANT_CASES];
