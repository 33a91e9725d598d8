/** A counterexample as text: the violation, its explanation and the sequence chart. */

import { counted, wrapped } from "../../../../lib/text/format.ts";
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
import type { PlayedStep } from "../lasso.ts";
import type { Replayed, ReplayStep } from "../replay.ts";
import { chartOf } from "./chart.ts";
import { chartLegend, type Screen, sequenceChart } from "./sequence.ts";
import { titleOf } from "./titles.ts";

/** The statement of a property, in a sentence. */
export function ruleOf(name: string): string {
  if (name === KERNEL_INVARIANTS)
    return "The kernel never contradicts itself: none of its assertions fails, and its writes end.";
  if (name === CONFORMANCE) {
    return "Every kernel transition is a step of tla/Raft.tla, or a stutter.";
  }
  if (name === PROGRESS) return PROGRESS_RULE;
  if (name === FAIR_PROGRESS) return FAIR_PROGRESS_RULE;
  return [...always, ...situations].find((property) => property.name === name)?.rule ?? "";
}

/** The explanation, the property's statement and the chart. `verbose` adds the state diffs. */
export function counterexampleLines(
  { steps, violation, explanation, lasso }: Replayed,
  screen: Screen,
  verbose = false,
): readonly string[] {
  const isGoal = explanation?.own?.kind === "goal";
  const rule = explanation?.own?.rule ?? ruleOf(violation ?? "");
  const why =
    violation === null || explanation === null
      ? []
      : [
          ...wrapped(explanation.sentence, 2, screen.width),
          // A lasso is drawn below, and not listed here.
          ...explanation.details
            .slice(0, lasso === null ? undefined : 1)
            .flatMap((line) => wrapped(line, 2, screen.width, 4)),
          "",
          // The explanation of a goal is its rule.
          ...(isGoal ? [] : [...wrapped(`${titleOf(violation)}: ${rule}`, 2, screen.width), ""]),
        ];
  const legend = chartLegend(screen).map((line) => `  ${line}`);
  const part = (heading: string, own: readonly PlayedStep[]): readonly string[] =>
    own.length === 0 ? [] : [heading, "", ...sequenceChart(chartOf(own), null, screen), ""];
  if (lasso !== null) {
    return [
      ...why,
      ...part("Until faults stop:", steps),
      ...part("Then this happens once:", lasso.stem),
      ...(lasso.cycle.length === 0 ? ["Then nothing more happens."] : []),
      ...part("Then this cycle repeats for ever:", lasso.cycle),
      ...legend,
    ];
  }
  if (steps.length === 0) return [...why, "Nothing happens: the schedule is empty."];
  return [
    ...why,
    ...(verbose ? [...scheduleLines(steps, screen), ""] : []),
    ...sequenceChart(chartOf(steps, explanation?.steps), violation, screen, isGoal),
    "",
    ...legend,
  ];
}

/** Each action with its state diff. */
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
