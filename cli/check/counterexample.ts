/** A counterexample for people: what broke, why, and how it came to that. */
import type { PlayedStep } from "../../model-checker/raft/trace/lasso.ts";
import { chartOf } from "../../model-checker/raft/trace/render/chart.ts";
import { ruleOf, scheduleLines } from "../../model-checker/raft/trace/render/counterexample.ts";
import { wrapped } from "../../model-checker/raft/trace/render/format.ts";
import {
  chartLegend,
  type Screen,
  sequenceChart,
} from "../../model-checker/raft/trace/render/sequence.ts";
import { svgOf } from "../../model-checker/raft/trace/render/svg.ts";
import type { Replayed } from "../../model-checker/raft/trace/replay.ts";

/** The reason with its values, the rule, the chart; with `verbose` all that each step changed. */
export function counterexampleLines(
  { steps, violation, explanation, endless }: Replayed,
  screen: Screen,
  verbose = false,
): readonly string[] {
  const why =
    violation === null || explanation === null
      ? []
      : [
          ...wrapped(explanation.sentence, 2, screen.width),
          // An endless run has a chart of its own.
          ...explanation.details
            .slice(0, endless === null ? undefined : 1)
            .flatMap((line) => wrapped(line, 2, screen.width, 4)),
          "",
          ...wrapped(`${violation}: ${ruleOf(violation)}`, 2, screen.width),
          "",
        ];
  const legend = ["", ...chartLegend(screen).map((line) => `  ${line}`)];
  if (endless !== null) {
    const { once, forever } = endless;
    return [
      ...why,
      ...partLines("Until faults stop:", steps, screen),
      ...partLines("Then this happens once:", once, screen),
      ...(forever.length === 0 ? ["Then nothing more happens."] : []),
      ...partLines("Then this happens again and again, for ever:", forever, screen),
      ...legend.slice(1),
    ];
  }
  if (steps.length === 0) return [...why, "Nothing happens: the schedule is empty."];
  return [
    ...why,
    ...(verbose ? [...scheduleLines(steps, screen), ""] : []),
    ...sequenceChart(chartOf(steps, explanation?.steps), violation, screen),
    ...legend,
  ];
}

/** A part of a run under its heading, or nothing. */
function partLines(
  heading: string,
  steps: readonly PlayedStep[],
  screen: Screen,
): readonly string[] {
  if (steps.length === 0) return [];
  return [heading, "", ...sequenceChart(chartOf(steps), null, screen), ""];
}

/** The same as an SVG picture. */
export function pictureOf({ steps, violation, explanation }: Replayed): string {
  const title = violation === null ? "Every property holds" : `${violation} is violated`;
  return svgOf(chartOf(steps, explanation?.steps), { title, explanation });
}
