/** The report for a terminal: a line for each link, and for each part that did not pass. */

import { counted } from "../../lib/text/format.ts";
import { paintVerdict } from "../common/judge.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { propertyLines } from "../prove/theorem.ts";
import { ownKernelSentence } from "./own-kernel.ts";
import { EXIT_CODES, type Report, tallyOf } from "./report.ts";
import type { Finished } from "./run-parts.ts";
import { subjectSentences } from "./subject.ts";

export function partLine({ id, result, summary }: Finished): string {
  return `${result.padEnd(7)}  ${id}: ${summary}`;
}

export function reportLines(report: Report, paint: Paint): readonly string[] {
  const { bug, links, parts, leftOut, summary, verdict } = report;
  const rows = links.map(({ name, title }) => {
    const more = leftOut.filter(({ link }) => link === name).length;
    const tally = tallyOf(parts.filter(({ link }) => link === name));
    return [title, tally, more === 0 ? "" : `${more} more with --full`];
  });
  // A selection is there to see its parts.
  const ran = parts.filter(({ shard }) => shard !== null);
  const shown = ran.filter(({ result }) => result !== "passed" || ran.length < parts.length);
  const partLines = shown.flatMap((part) => [
    `  ${partLine(part)}`,
    ...(part.result === "crashed" && part.output !== null ? [part.output.trimEnd()] : []),
  ]);
  const result = paintVerdict(summary, EXIT_CODES[verdict], paint);
  return [
    ...(bug === null ? [] : [`The kernel has the bug ${bug.name}: ${bug.about}.`, ""]),
    ...(report.kernel === null ? [] : [ownKernelSentence(report.kernel), ""]),
    result,
    "",
    ...(report.theorem === null
      ? []
      : [...propertyLines(), "The report lists what it assumes.", ""]),
    "The checks, and how their parts ended:",
    ...tableLines(rows, { words: 3, isIndented: true }),
    ...(shown.length === 0 ? [] : ["", ...partLines]),
    "",
    ...subjectSentences(report),
    ...(leftOut.length === 0
      ? []
      : [`This plan leaves out ${counted(leftOut.length, "part")}, which --full runs.`]),
    // The theorem has pushed the first line off the screen.
    ...(report.theorem === null ? [] : ["", result]),
  ];
}
