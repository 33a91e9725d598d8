/** Which goals only progress rests on. A test shows that no other goal has one as a premise. */

import {
  dutyRules,
  endRules,
  sleepRules,
  wakeRules,
} from "../../spec/contract/host/progress-rules.ts";
import { DUTIES } from "../../spec/progress/duties/evaluate.ts";
import { acceptance, limits, timersRun, timersStart } from "../../spec/progress/theorem.ts";
import { nameOf } from "./formulas.ts";

/** Safety includes answers, sessions and leases. */
export type Concern = "safety" | "progress";

const OF_KERNEL = [...DUTIES, acceptance, limits, timersRun, timersStart];
const OF_HOST = [dutyRules, endRules, sleepRules, wakeRules];
const NAMES = [...OF_KERNEL, ...OF_HOST].map((it) => nameOf(it).name);
const OF_PROGRESS = new RegExp(`^(${NAMES.join("|")})( \\w+| is defined)?$`);

/**
 * `label` is that of a condition, or the name of a goal. Each invariant and hint counts for safety,
 * even one that was written for progress: the conditions of safety have it among their facts.
 */
export function concernOf(title: string, label: string): Concern {
  return title.startsWith("progress: ") || OF_PROGRESS.test(label) ? "progress" : "safety";
}
