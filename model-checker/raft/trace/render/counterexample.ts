/** A replayed trace for people: the chart, and on request everything that each step changed. */
import {
  always,
  FAIR_PROGRESS,
  FAIR_PROGRESS_RULE,
  PROGRESS,
  PROGRESS_RULE,
  situations,
} from "../../../../spec/index.ts";
import { CONFORMANCE } from "../../conformance/contract.ts";
import { KERNEL_INVARIANTS } from "../../model/evaluate.ts";
import type { ReplayStep } from "../replay.ts";
import { counted, wrapped } from "./format.ts";
import type { Screen } from "./sequence.ts";

/** What the property of that name demands, in a sentence. */
export function ruleOf(name: string): string {
  if (name === KERNEL_INVARIANTS)
    return "The kernel never contradicts itself: none of its assertions fails.";
  if (name === CONFORMANCE) {
    return "Every kernel transition is a step of tla/Raft.tla, or a stutter.";
  }
  if (name === PROGRESS) return PROGRESS_RULE;
  if (name === FAIR_PROGRESS) return FAIR_PROGRESS_RULE;
  return [...always, ...situations].find((property) => property.name === name)?.rule ?? "";
}

/** The schedule, action by action, with all that each changed. */
export function scheduleLines(steps: readonly ReplayStep[], screen: Screen): readonly string[] {
  const margin = String(steps.length).length + 2;
  return [
    `Schedule (${counted(steps.length, "action")}) and what changes:`,
    ...steps.flatMap(({ text, changes }, i) => [
      `${String(i + 1).padStart(margin)}  ${text}`,
      ...changes.flatMap((change) => wrapped(change, margin + 6, screen.width, 2)),
    ]),
  ];
}
