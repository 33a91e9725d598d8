/**
 * A run is an immutable list of frames, one for each action, so moving through it costs nothing.
 */
import type { Message } from "../../kernel/index.ts";
import type { OwnKind } from "../../model-checker/raft/model/kernel.ts";
import {
  type Action,
  environmentStep,
  initialWorld,
  perform,
  type World,
  type WorldStep,
} from "../../model-checker/raft/model/world.ts";
import { type Explanation, explain } from "../../model-checker/raft/trace/explain.ts";
import { changesOf } from "../../model-checker/raft/trace/render/changes.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { summarizeStep } from "../../model-checker/raft/trace/render/step-summary.ts";
import { firstViolation } from "../../model-checker/raft/trace/replay.ts";
import { formatAction, parseAction } from "../../model-checker/raft/trace/schedule.ts";
import { nextDelivery } from "../../model-checker/raft/trace/script.ts";
import type { Claim } from "../../model-checker/raft/trace/trace.ts";
import { textOf } from "../../model-checker/search/canonical.ts";
import { type Always, always, readsAreLinearizable } from "../../spec/index.ts";
import { clusterNamed, unbounded } from "./cluster.ts";
import { kernelWith } from "./kernels.ts";
import { type Rule, ruleFor } from "./rules.ts";
import { type Line, storyNamed } from "./stories.ts";

/** The safety properties of the thesis (Figure 3.2). All others help to explain them. */
export const coreProperties = always.slice(0, 5);

/** A message in flight, and the frame that sent it. */
export interface Flight {
  readonly message: Message;
  readonly sentAt: number;
}

export interface Violation {
  readonly name: string;
  readonly rule: string;
  readonly why: Explanation;
  /** Set if an audit or a check has reported this, and the page cannot work it out. */
  readonly claim?: Claim;
  /** Set if `name` is a user's own property. A goal is reached here, and not violated. */
  readonly own?: OwnKind;
}

/** A state of the cluster, and the action that led to it. */
export interface Frame {
  /** null: the start. */
  readonly action: Action | null;
  /** The action in the schedule syntax. */
  readonly text: string;
  /** The story's narration for this step. */
  readonly note: string | null;
  readonly outcome: WorldStep;
  /** The rule that it follows; null: the start. */
  readonly rule: Rule | null;
  readonly flights: readonly Flight[];
  /** For a message action: the frame in which the message was sent. */
  readonly sentAt: number;
  /** What the server did, the most important first. */
  readonly summary: readonly string[];
  /** The state diff. */
  readonly changes: readonly string[];
  readonly broken: readonly Violation[];
}

export interface Run {
  /** The name of a story, or of a cluster. */
  readonly start: string;
  /** The name of the bug in the kernel; null: the kernel as it is. */
  readonly bug: string | null;
  readonly hasAssertions: boolean;
  readonly frames: readonly Frame[];
  /** The first frame that the user chose. */
  readonly userFrom: number;
  /** The frame at which the story opens. Earlier frames are its setup. */
  readonly opening: number;
  /** Why the rest of the story, or of a shared address, cannot happen. */
  readonly stopped: string | null;
}

/**
 * A story, or a cluster in its initial state.
 * @throws RangeError for an unknown story or bug.
 */
export function initialRun(start: string, bug: string | null, hasAssertions = true): Run {
  const kernel = kernelWith(bug, hasAssertions);
  const story = storyNamed(start);
  if (story !== null) {
    const began = story.startWith(kernel);
    const world = { ...began, bounds: unbounded(began.bounds) };
    const before = runLines(
      [startOf(world)],
      story.lines.filter(({ isSetup }) => isSetup),
    );
    const rest = story.lines.filter(({ isSetup }) => !isSetup);
    const { frames, stopped } = runLines(before.frames, rest);
    const opening = before.frames.length - 1;
    return { start, bug, hasAssertions, frames, userFrom: frames.length, opening, stopped };
  }
  const bounds = clusterNamed(start);
  if (bounds === null) throw new RangeError(`there is no story "${start}"`);
  const frames = [startOf(initialWorld(bounds, kernel))];
  return { start, bug, hasAssertions, frames, userFrom: 1, opening: 0, stopped: null };
}

/** `run` up to the frame before `userFrom`, and then `commands` as far as they can happen. */
export function withUserSteps(run: Run, userFrom: number, commands: readonly string[]): Run {
  if (userFrom > run.frames.length) {
    return { ...run, stopped: run.stopped ?? `The story has no step ${userFrom - 1}` };
  }
  const lines = commands.map((command) => ({ command, note: null }));
  return { ...run, ...runLines(run.frames.slice(0, userFrom), lines), userFrom };
}

function startOf(world: World): Frame {
  const [outcome, text] = [environmentStep(world), "start"];
  const nothing = { note: null, flights: [], sentAt: 0, summary: [], changes: [], broken: [] };
  return { ...nothing, rule: null, action: null, text, outcome };
}

/** The frame after `frames` in which `action` has happened. */
export function after(
  frames: readonly Frame[],
  action: Action,
  note: string | null = null,
): Frame | { readonly refused: string } {
  const last = frames.at(-1) as Frame;
  const before = last.outcome.world;
  const outcome = perform(before, action);
  if ("refused" in outcome) return outcome;
  const known = new Map(last.flights.map((flight) => [textOf(flight.message), flight.sentAt]));
  const sentAt = "message" in action ? (known.get(textOf(action.message)) ?? 0) : 0;
  if (action.kind === "deliver" || action.kind === "drop") known.delete(textOf(action.message));
  return {
    action,
    text: formatAction(before, action),
    note,
    outcome,
    rule: ruleFor(action, before, outcome),
    flights: outcome.world.network.messages.map((message) => ({
      message,
      sentAt: known.get(textOf(message)) ?? frames.length,
    })),
    sentAt,
    summary: summarizeStep(before, outcome).phrases,
    changes: changesOf(before, action, outcome),
    broken: violationsIn(frames, outcome),
  };
}

/** The order of display: core properties and a stale read, then step rules, which explain them. */
const ranked = [...always].sort((a, b) => rankOf(a) - rankOf(b));

function rankOf(property: Always): number {
  if (coreProperties.includes(property) || property === readsAreLinearizable) return 0;
  return property.over === "step" ? 1 : 2;
}

function violationsIn(frames: readonly Frame[], outcome: WorldStep): readonly Violation[] {
  const first = firstViolation(outcome);
  if (first === null) return [];
  const steps = [...frames.slice(1).map((it) => it.outcome), outcome];
  const names = ranked
    .map(({ name }) => name)
    .filter((name) => {
      const only = always.filter((it) => it.name === name);
      return outcome.broken === null && firstViolation(outcome, only) === name;
    });
  return (names.length === 0 ? [first] : names).map((name) => {
    return { name, rule: ruleOf(name), why: explain(name, steps) };
  });
}

/** The violations of `frame` that the frame before did not have. */
export function newlyBroken(frame: Frame, before: Frame | undefined): readonly Violation[] {
  const known = (before?.broken ?? []).map(({ name }) => name);
  return frame.broken.filter(({ name }) => !known.includes(name));
}

/** Runs lines, as far as they can happen. */
export function runLines(
  start: readonly Frame[],
  lines: readonly Line[],
): Pick<Run, "frames" | "stopped"> {
  const frames = [...start];
  for (const line of lines) {
    const why = addLine(frames, line);
    if (why !== null) return { frames, stopped: `“${line.command}” cannot happen: ${why}` };
  }
  return { frames, stopped: null };
}

/** Appends the frames of a line to `frames`. Returns why it cannot happen, or null. */
function addLine(frames: Frame[], { command, note, isOfScript, output }: Line): string | null {
  const world = (): World => (frames.at(-1) as Frame).outcome.world;
  const [verb, ...names] = command.trim().split(/\s+/);
  if (isOfScript && verb === "deliver-all") {
    let first = note;
    for (let next = nextDelivery(world(), names); next; next = nextDelivery(world(), names)) {
      const frame = after(frames, { kind: "deliver", message: next }, first);
      if ("refused" in frame) return frame.refused;
      frames.push(frame);
      first = null;
    }
    return null;
  }
  const action = parseAction(world(), command);
  if ("fault" in action) return action.fault;
  const next = after(frames, action, note);
  const changes = "refused" in next ? [`refused: ${next.refused}`] : next.changes;
  if (output !== undefined && output !== (changes.join("\n") || "as expected")) {
    return "it changes something else than the script says";
  }
  // Some scripts show that something is refused: then nothing happens.
  if ("refused" in next) return isOfScript ? null : next.refused;
  frames.push(next);
  return null;
}
