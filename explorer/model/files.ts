/** Imports runs from traces, schedules and scripts, and exports them. */

import { isProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { isAdapterTrace } from "../../model-checker/raft/adapter/trace-format.ts";
import { parseRun } from "../../model-checker/raft/check/parse-run.ts";
import { CONFORMANCE } from "../../model-checker/raft/conformance/contract.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { environmentStep } from "../../model-checker/raft/model/world.ts";
import { pictureOf } from "../../model-checker/raft/trace/render/svg.ts";
import { notCovered, replay } from "../../model-checker/raft/trace/replay.ts";
import { scriptBounds, worldOfScript } from "../../model-checker/raft/trace/script.ts";
import {
  boundLabel,
  boundNames,
  boundText,
  digestOfWorld,
  formatTrace,
  traceOf,
} from "../../model-checker/raft/trace/trace.ts";
import { FAIR_PROGRESS } from "../../spec/index.ts";
import { withClaim } from "./claim.ts";
import { clusterName } from "./cluster.ts";
import { kernelWith } from "./kernels.ts";
import { claimOf, ranWithAssertions, withoutOwn } from "./link.ts";
import {
  type Frame,
  initialRun,
  type Run,
  runLines,
  type Violation,
  withUserSteps,
} from "./run.ts";
import { conformanceOf } from "./specification.ts";
import { readLines, storyNamed } from "./stories.ts";

export interface SavedRun extends Run {
  /** What its replay could not check, in sentences. */
  readonly unchecked: readonly string[];
}

/**
 * Parses a trace, a bare schedule or a script.
 * @throws RangeError that says where it is malformed, or does not replay as it was saved.
 */
export function runOf(text: string): SavedRun {
  if (isProtocolTrace(text)) {
    throw new RangeError("it is a run of a protocol. Use quorate explore FILE.ts --replay TRACE");
  }
  if (isAdapterTrace(text)) {
    throw new RangeError("it is a run of an adapter. Use quorate explore TRACE");
  }
  const run = text.includes("\n----") ? ofScript(text) : ofTrace(text);
  if (run.stopped !== null) throw new RangeError(run.stopped);
  return run;
}

/** Refuses what `quorate replay` refuses. */
function ofTrace(text: string): SavedRun {
  const trace = parseRun(text);
  if ("fault" in trace) throw new RangeError(`line ${trace.line}: ${trace.fault}`);
  const { bounds, bug = null, property, actions } = trace;
  const hasAssertions = ranWithAssertions(trace);
  const conformance = property === CONFORMANCE ? conformanceOf(bounds) : null;
  const outcome = replay(withoutOwn(trace), kernelWith(bug, hasAssertions), conformance);
  if (!outcome.ok) throw new RangeError(`line ${outcome.line}: does not replay: ${outcome.why}`);
  const commands = actions.map((action) => action.text);
  const run = withUserSteps(initialRun(clusterName(bounds), bug, hasAssertions), 1, commands);
  const claim = claimOf(trace);
  const claimed = claim === undefined ? run : withClaim(run, actions.length, claim);
  return { ...claimed, unchecked: notCovered(trace, outcome.steps) };
}

function ofScript(text: string): SavedRun {
  if (/^durable /m.test(text)) {
    throw new RangeError("a script that begins with stored logs can only be one of the stories");
  }
  const head = text.split("\n").filter((line) => line.startsWith("bound "));
  const { bounds } = worldOfScript(head.join("\n"));
  const lines = readLines(text);
  if (lines.length === 0) throw new RangeError("it has no actions");
  const fresh = initialRun(clusterName(bounds), null);
  return { ...fresh, ...runLines(fresh.frames, lines), unchecked: [] };
}

/**
 * The run up to `at`, or up to its first violation, where a trace must end. It is replayed within
 * the file's bounds, because these decide which states are equal.
 */
function exportedFrames({ frames, bug }: Run, at: number): readonly Frame[] {
  const [start, ...steps] = frames.slice(0, at + 1);
  if (start === undefined) throw new Error("a run has a start");
  const changes = steps.flatMap(({ action }) =>
    action?.kind === "configure" ? [action.target] : [],
  );
  const { world } = start.outcome;
  const bounds = { ...world.bounds, changes };
  const outcome = environmentStep({ ...world, kernel: kernelWith(bug), bounds });
  const lines = steps.map(({ text, note }) => ({ command: text, note }));
  const again = runLines([{ ...start, outcome }], lines).frames;
  const end = again.findIndex(({ broken }) => broken.length > 0);
  return end === -1 ? again : again.slice(0, end + 1);
}

function boundsOf([start]: readonly Frame[]): Bounds {
  return (start as Frame).outcome.world.bounds;
}

/** Why a run cannot be a trace, or null. */
export function whyNoTrace({ start }: Run): string | null {
  const startsEmpty = (storyNamed(start)?.logs ?? []).length === 0;
  return startsEmpty ? null : "this story begins with stored logs, which a trace cannot hold";
}

/** Why a run cannot be a script, or null. */
export function whyNoScript({ bug }: Run): string | null {
  return bug === null ? null : "a script cannot name a seeded bug: save a trace";
}

function claimedAt({ frames }: Run, at: number): Violation | undefined {
  return frames[at]?.broken.find(({ claim }) => claim !== undefined);
}

/** For `quorate replay` and `quorate check --from`. */
export function traceTextOf(run: Run, at: number): string {
  const frames = exportedFrames(run, at);
  const happened = frames.slice(1);
  const property = happened.at(-1)?.broken[0]?.name ?? null;
  const schedule = happened.map(({ text }) => text);
  const digests = happened.map(({ outcome }) => digestOfWorld(outcome.world));
  const { name, own, claim } = claimedAt(run, happened.length) ?? {};
  const isOfAudit = claim !== undefined && name !== FAIR_PROGRESS;
  const more = {
    ...(run.bug !== null && { bug: run.bug }),
    ...(own && name ? { own, property: name } : isOfAudit && { claim }),
  };
  return formatTrace(traceOf({ property, bounds: boundsOf(frames), schedule, ...more }, digests));
}

/** For `test/scripts`: what each action changed is what the test expects. */
export function scriptTextOf(run: Run, at: number): string {
  const frames = exportedFrames(run, at);
  const bounds = boundsOf(frames);
  const story = storyNamed(run.start);
  const bound = (name: keyof Bounds) => `bound ${boundLabel(name)} ${boundText(bounds[name])}`;
  const head = boundNames
    .filter((name) => boundText(bounds[name]) !== boundText(scriptBounds[name]))
    .map(bound);
  const blocks = frames.slice(1).map(({ text, note, changes }) => {
    const comments = note === null ? [] : note.split("\n").flatMap((line) => [`# ${line}`]);
    return [...comments, text, "----", ...(changes.length === 0 ? ["as expected"] : changes)];
  });
  const title = `# ${story?.title ?? "A run from the explorer"}.`;
  const start = [...head, ...(story?.logs ?? [])];
  return `${[[title], start, ...blocks].map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

/** The run up to `at` as a sequence chart. */
export function svgTextOf(run: Run, at: number): string {
  const frames = exportedFrames(run, at);
  const steps = frames.flatMap(({ action, outcome }, i) =>
    action === null ? [] : [{ action, before: (frames[i - 1] as Frame).outcome.world, outcome }],
  );
  const violation = claimedAt(run, steps.length) ?? frames.at(-1)?.broken[0];
  return pictureOf(steps, violation?.name ?? null, violation?.why ?? null);
}
