/** Runs as files: traces, schedules and scripts that others made, and what the page saves. */

import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { environmentStep } from "../../model-checker/raft/model/world.ts";
import { chartOf } from "../../model-checker/raft/trace/render/chart.ts";
import { svgOf } from "../../model-checker/raft/trace/render/svg.ts";
import type { ReplayStep } from "../../model-checker/raft/trace/replay.ts";
import { scriptBounds, worldOfScript } from "../../model-checker/raft/trace/script.ts";
import {
  boundLabel,
  boundNames,
  boundText,
  type Claim,
  digestOfWorld,
  formatTrace,
  isTrace,
  parseSchedule,
  parseTrace,
  type TraceAction,
  type TraceSyntaxError,
  traceOf,
} from "../../model-checker/raft/trace/trace.ts";
import { claimed, claimIn } from "./claim.ts";
import { clusterName } from "./cluster.ts";
import { begin, type Moment, type Run, runLines } from "./run.ts";
import { readLines, storyNamed } from "./stories.ts";

/** What a file holds, as the page can show it. */
interface Given {
  readonly start: string;
  readonly bug: string | null;
  readonly lines: ReturnType<typeof readLines>;
  readonly claim?: Claim;
}

/**
 * The run that a file tells of: a trace, a script, or a schedule alone, for three servers.
 * @throws RangeError where it is none, with the line that is wrong.
 */
export function runOf(text: string): Run {
  const { start, bug, lines, claim } = isTrace(text) ? ofTrace(text) : ofScript(text);
  const fresh = begin(start, bug);
  const run = { ...fresh, ...runLines(fresh.moments.slice(0, 1), lines), ownFrom: 1 };
  return claim === undefined ? run : claimed(run, run.moments.length - 1, claim);
}

function demand<T extends object>(parsed: T | TraceSyntaxError): T {
  if ("fault" in parsed) throw new RangeError(`line ${parsed.line}: ${parsed.fault}`);
  return parsed;
}

function linesOf(actions: readonly TraceAction[]): Given["lines"] {
  return actions.map(({ text }) => ({ command: text, note: null }));
}

function ofTrace(text: string): Given {
  const { bounds, bug = null, actions, claim } = demand(parseTrace(text));
  return { start: clusterName(bounds), bug, lines: linesOf(actions), ...(claim && { claim }) };
}

function ofScript(text: string): Given {
  if (!text.includes("\n----")) {
    return { start: "3", bug: null, lines: linesOf(demand(parseSchedule(text))) };
  }
  if (/^durable /m.test(text)) {
    throw new RangeError("a script that begins with stored logs can only be one of the stories");
  }
  const head = text.split("\n").filter((line) => line.startsWith("bound "));
  const { bounds } = worldOfScript(head.join("\n"));
  return { start: clusterName(bounds), bug: null, lines: readLines(text) };
}

/**
 * A run up to a moment, or to what broke before it: nothing follows a violation in a trace. It
 * happens once more, within the bounds that the file will have: they say which states are equal.
 */
function past({ moments }: Run, at: number): readonly Moment[] {
  const [start, ...steps] = moments.slice(0, at + 1);
  if (start === undefined) throw new Error("a run has a start");
  const changes = steps.flatMap(({ action }) =>
    action?.kind === "configure" ? [action.target] : [],
  );
  const { world } = start.outcome;
  const outcome = environmentStep({ ...world, bounds: { ...world.bounds, changes } });
  const lines = steps.map(({ text, note }) => ({ command: text, note }));
  const again = runLines([{ ...start, outcome }], lines).moments;
  const breach = again.findIndex(({ broken }) => broken.length > 0);
  return breach === -1 ? again : again.slice(0, breach + 1);
}

function boundsOf([start]: readonly Moment[]): Bounds {
  return (start as Moment).outcome.world.bounds;
}

/** Why a run cannot be a trace, or null. */
export function whyNoTrace({ start }: Run): string | null {
  const isFounded = (storyNamed(start)?.logs ?? []).length === 0;
  return isFounded ? null : "this story begins with stored logs, which a trace cannot hold";
}

/** For `quorate replay` and `quorate check --from`. */
export function traceTextOf(run: Run, at: number): string {
  const moments = past(run, at);
  const happened = moments.slice(1);
  const property = happened.at(-1)?.broken[0]?.name ?? null;
  const schedule = happened.map(({ text }) => text);
  const digests = happened.map(({ outcome }) => digestOfWorld(outcome.world));
  const told = claimIn(run);
  const more = {
    ...(run.bug !== null && { bug: run.bug }),
    ...(told?.at === happened.length && { claim: told.claim }),
  };
  return formatTrace(traceOf({ property, bounds: boundsOf(moments), schedule, ...more }, digests));
}

/** For `test/scripts`: what each action changed is what the test expects. */
export function scriptTextOf(run: Run, at: number): string {
  const moments = past(run, at);
  const bounds = boundsOf(moments);
  const story = storyNamed(run.start);
  const bound = (name: keyof Bounds) => `bound ${boundLabel(name)} ${boundText(bounds[name])}`;
  const head = boundNames
    .filter((name) => boundText(bounds[name]) !== boundText(scriptBounds[name]))
    .map(bound);
  const blocks = moments.slice(1).map(({ text, note, changes }) => {
    const told = note === null ? [] : note.split("\n").flatMap((line) => [`# ${line}`]);
    return [...told, text, "----", ...(changes.length === 0 ? ["as expected"] : changes)];
  });
  const title = `# ${story?.title ?? "A run from the explorer"}.`;
  const start = [...head, ...(story?.logs ?? [])];
  return `${[[title], start, ...blocks].map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

/** The run up to `at` as a picture. */
export function pictureOf(run: Run, at: number): string {
  const moments = past(run, at);
  const steps = moments.slice(1).map(({ action, text, outcome, changes }, i): ReplayStep => {
    const before = (moments[i] as Moment).outcome.world;
    if (action === null) throw new Error("only a run's first moment has no action");
    return { line: i + 1, text, action, before, outcome, digest: "", changes };
  });
  const finding = moments.at(-1)?.broken[0];
  const explanation = finding?.why ?? null;
  const title = finding === undefined ? "Every property holds" : `${finding.name} is violated`;
  return svgOf(chartOf(steps, explanation?.steps), { title, explanation });
}
