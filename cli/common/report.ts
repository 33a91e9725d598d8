/** What the reports of all checks share: three output formats, and the colour of a verdict. */
import type { StopReason } from "../../model-checker/search/verdict.ts";
import { EXIT } from "./exit-codes.ts";
import { jsonText } from "./json.ts";
import { type Paint, paint, printLines } from "./terminal.ts";

export interface OutputSettings {
  readonly json: boolean;
  readonly quiet: boolean;
  readonly canColor: boolean;
}

/** An outcome for `--json`, for `--quiet`, and in full. */
export interface Report {
  readonly data: () => unknown;
  readonly verdict: string;
  readonly lines: (paint: Paint) => readonly string[];
}

export function printReport({ json, quiet, canColor }: OutputSettings, report: Report): void {
  if (json) printLines([jsonText(report.data())]);
  else printLines(quiet ? [report.verdict] : report.lines(paint(canColor)));
}

/** How the verdict of an unfinished search begins. */
export const STOPPED: Readonly<Record<StopReason, string>> = {
  states: "Stopped at the limit of states (--max-states)",
  seconds: "Stopped at the limit of time (--max-seconds)",
  memory: "Stopped at the limit of memory",
  interrupted: "Interrupted",
};

export function colourOf(exitCode: number): Parameters<Paint>[1] {
  return exitCode === EXIT.ok ? "green" : exitCode === EXIT.limit ? "yellow" : "red";
}

/** Paints a verdict up to its first colon, in the colour of its exit code. */
export function paintVerdict(sentence: string, exitCode: number, paint: Paint): string {
  const colon = sentence.indexOf(":");
  return paint(sentence.slice(0, colon), colourOf(exitCode)) + sentence.slice(colon);
}
