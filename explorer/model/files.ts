/** Imports runs from traces, schedules and scripts, and exports them. */

import { isProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { environmentStep } from "../../model-checker/raft/model/world.ts";
import { pictureOf } from "../../model-checker/raft/trace/render/svg.ts";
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
import { withClaim } from "./claim.ts";
import { clusterName } from "./cluster.ts";
import { claimOf } from "./link.ts";
import { type Frame, initialRun, type Run, runLines, type Violation } from "./run.ts";
import { readLines, storyNamed } from "./stories.ts";

interface ParsedFile {
  readonly start: string;
  readonly bug: string | null;
  readonly lines: ReturnType<typeof readLines>;
  readonly claim?: Claim;
}

/**
 * Parses a trace, a script, or a bare schedule for three servers.
 * @throws RangeError that names the line of a syntax error.
 */
export function runOf(text: string): Run {
  if (isProtocolTrace(text)) {
    throw new RangeError("it is a run of a protocol. Use quorate explore FILE.ts --replay TRACE");
  }
  const { start, bug, lines, claim } = isTrace(text) ? ofTrace(text) : ofScript(text);
  const fresh = initialRun(start, bug);
  const run = { ...fresh, ...runLines(fresh.frames.slice(0, 1), lines), userFrom: 1 };
  // A claim is about the last step, which a run that stops early has not reached.
  if (claim === undefined || run.stopped !== null) return run;
  return withClaim(run, run.frames.length - 1, claim);
}

function orThrow<T extends object>(parsed: T | TraceSyntaxError): T {
  if ("fault" in parsed) throw new RangeError(`line ${parsed.line}: ${parsed.fault}`);
  return parsed;
}

function linesOf(actions: readonly TraceAction[]): ParsedFile["lines"] {
  return actions.map(({ text }) => ({ command: text, note: null }));
}

function ofTrace(text: string): ParsedFile {
  const trace = orThrow(parseTrace(text));
  const { bounds, bug = null, actions } = trace;
  const claim = claimOf(trace);
  return { start: clusterName(bounds), bug, lines: linesOf(actions), ...(claim && { claim }) };
}

function ofScript(text: string): ParsedFile {
  if (!text.includes("\n----")) {
    return { start: "3", bug: null, lines: linesOf(orThrow(parseSchedule(text))) };
  }
  if (/^durable /m.test(text)) {
    throw new RangeError("a script that begins with stored logs can only be one of the stories");
  }
  const head = text.split("\n").filter((line) => line.startsWith("bound "));
  const { bounds } = worldOfScript(head.join("\n"));
  return { start: clusterName(bounds), bug: null, lines: readLines(text) };
}

/**
 * The run up to `at`, or up to its first violation, where a trace must end. It is replayed within
 * the file's bounds, because these decide which states are equal.
 */
function exportedFrames({ frames }: Run, at: number): readonly Frame[] {
  const [start, ...steps] = frames.slice(0, at + 1);
  if (start === undefined) throw new Error("a run has a start");
  const changes = steps.flatMap(({ action }) =>
    action?.kind === "configure" ? [action.target] : [],
  );
  const { world } = start.outcome;
  const outcome = environmentStep({ ...world, bounds: { ...world.bounds, changes } });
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
  const more = {
    ...(run.bug !== null && { bug: run.bug }),
    ...(own && name ? { own, property: name } : claim && { claim }),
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
