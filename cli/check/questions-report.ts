/** What a report says about the user's questions that no run has answered. */
import { wrapped } from "../../lib/text/format.ts";
import type { CheckResult } from "../../model-checker/raft/check/result.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import type { OwnProperty } from "../../model-checker/raft/model/kernel.ts";
import { featureNamesOff } from "../../model-checker/raft/trace/render/bounds.ts";

/** The properties over steps among `open`, if servers could restart unseen by them. */
export function blindToRestarts(
  own: readonly OwnProperty[],
  open: readonly string[],
  { crashes }: Partial<Bounds>,
): readonly string[] {
  if (crashes === 0) return [];
  return own.filter((it) => it.over === "step" && open.includes(it.name)).map(({ name }) => name);
}

/** The same for a full search. One that has ended at a run claims nothing of other properties. */
export function blindIn(result: CheckResult, own: readonly OwnProperty[]): readonly string[] {
  if (result.verdict === "violated" || result.stoppedBy === "goals") return [];
  const open = result.properties.filter((it) => it.result !== "reached").map(({ name }) => name);
  return blindToRestarts(own, open, result.bounds);
}

/** The words that follow a verdict about the properties `blind`. */
export function restartCaveat(blind: readonly string[]): string {
  if (blind.length === 0) return "";
  const names = blind.map((name) => `"${name}"`).join(" and ");
  return ` (${names} saw no restart, which is no step: the view "restart" sees one)`;
}

const NO_VIEW: Partial<Record<OwnProperty["over"], string>> = {
  restart: "no server restarted (see --crashes)",
  pair: "there was no second server (see --servers)",
  step: "no server took a step",
};

/** For each property in `unevaluated`, a clause that says so, and why. */
export function unevaluatedGaps(
  own: readonly OwnProperty[],
  unevaluated: readonly string[] = [],
): readonly string[] {
  return own
    .filter(({ name }) => unevaluated.includes(name))
    .map(({ name, over }) => {
      const why = NO_VIEW[over] ?? `the check met no view "${over}"`;
      return `"${name}" was never evaluated, because ${why}`;
    });
}

/** What to try for the goals that a full search has not reached. */
export function openGoalLines(
  { verdict, unreached, bounds, trace }: CheckResult,
  own: readonly OwnProperty[],
  width: number,
): readonly string[] {
  const goals = own.filter((it) => it.own === "goal").map(({ name }) => name);
  const open = unreached.filter((name) => goals.includes(name)).join(", ");
  if (open === "") return [];
  const off = featureNamesOff(bounds).join(", ");
  const ended = `The search ended before it had decided these goals: ${open}.`;
  const wider = [
    ...(off === "" ? [] : [`These bounds leave out ${off}.`]),
    "A goal may also need more servers, terms, entries or messages.",
    "To seek it with all features on and without bounds, use --random in the place of the bounds.",
  ];
  const alone = "To decide them without quorate's properties, add --properties own.";
  const advice = verdict !== "violated" ? wider : trace?.own === undefined ? [alone] : [];
  const sentences = verdict === "exhausted" ? advice : [ended, ...advice];
  return ["", ...wrapped(sentences.join(" "), 0, width, 2)];
}
