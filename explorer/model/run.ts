/**
 * A run: the moments of a cluster, one for each action. Immutable, and no moment is computed twice,
 * so going back and forth costs nothing.
 */
import type { Message } from "../../kernel/index.ts";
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
import { type Always, always } from "../../spec/index.ts";
import { clusterNamed, freed } from "./cluster.ts";
import { kernelWith } from "./kernels.ts";
import { type Rule, ruleFor } from "./rules.ts";
import { type Line, storyNamed } from "./stories.ts";

/** The safety properties of the thesis (Figure 3.2). All others help to explain them. */
export const core = always.slice(0, 5);

/** A message in flight, and the moment that sent it. */
export interface Flight {
  readonly message: Message;
  readonly sentAt: number;
}

/** A property that does not hold. */
export interface Finding {
  readonly name: string;
  readonly rule: string;
  /** Why, with the values that break it. */
  readonly why: Explanation;
  /** Somebody else said so: the kernel here breaks nothing. */
  readonly claim?: Claim;
}

export interface Moment {
  /** null: the start. */
  readonly action: Action | null;
  /** The action in the schedule syntax. */
  readonly text: string;
  /** What the story tells before it. */
  readonly note: string | null;
  readonly outcome: WorldStep;
  /** The rule that it follows; null: the start. */
  readonly rule: Rule | null;
  readonly flights: readonly Flight[];
  /** Of the message that the action is about: the moment that sent it. */
  readonly sentAt: number;
  /** What the server did, the most important first. */
  readonly news: readonly string[];
  /** All that changed, a line for each server. */
  readonly changes: readonly string[];
  readonly broken: readonly Finding[];
}

export interface Run {
  /** The name of a story, or of a cluster. */
  readonly start: string;
  /** The name of the bug in the kernel; null: the kernel as it is. */
  readonly bug: string | null;
  readonly moments: readonly Moment[];
  /** From here on the visitor decided what happened. */
  readonly ownFrom: number;
  /** Where the telling begins: what comes before it led there. */
  readonly opening: number;
  /** Why the rest of the story, or of a shared address, cannot happen. */
  readonly stopped: string | null;
}

/**
 * A story, or a cluster to which nothing happened yet.
 * @throws RangeError where there is no such story or bug.
 */
export function begin(start: string, bug: string | null): Run {
  const kernel = kernelWith(bug);
  const story = storyNamed(start);
  if (story !== null) {
    const began = story.startWith(kernel);
    const world = { ...began, bounds: freed(began.bounds) };
    const before = runLines(
      [startOf(world)],
      story.lines.filter(({ isSetup }) => isSetup),
    );
    const rest = story.lines.filter(({ isSetup }) => !isSetup);
    const { moments, stopped } = runLines(before.moments, rest);
    const opening = before.moments.length - 1;
    return { start, bug, moments, ownFrom: moments.length, opening, stopped };
  }
  const bounds = clusterNamed(start);
  if (bounds === null) throw new RangeError(`there is no story "${start}"`);
  const world = initialWorld(bounds, kernel);
  return { start, bug, moments: [startOf(world)], ownFrom: 1, opening: 0, stopped: null };
}

function startOf(world: World): Moment {
  const [outcome, text] = [environmentStep(world), "start"];
  const nothing = { note: null, flights: [], sentAt: 0, news: [], changes: [], broken: [] };
  return { ...nothing, rule: null, action: null, text, outcome };
}

/** The moment after `moments` in which `action` has happened. */
export function after(
  moments: readonly Moment[],
  action: Action,
  note: string | null = null,
): Moment | { readonly refused: string } {
  const last = moments.at(-1) as Moment;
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
      sentAt: known.get(textOf(message)) ?? moments.length,
    })),
    sentAt,
    news: summarizeStep(before, outcome).news,
    changes: changesOf(before, action, outcome),
    broken: findingsIn(moments, outcome),
  };
}

/** Properties in the order in which to tell of them: what went wrong just now explains the rest. */
const ranked = [...always].sort((a, b) => rankOf(a) - rankOf(b));

function rankOf(property: Always): number {
  return core.includes(property) ? 0 : property.over === "step" ? 1 : 2;
}

/** All that `outcome`, which follows `moments`, violates. */
function findingsIn(moments: readonly Moment[], outcome: WorldStep): readonly Finding[] {
  const first = firstViolation(outcome);
  if (first === null) return [];
  const steps = [...moments.slice(1).map((it) => it.outcome), outcome];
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

/** What breaks in `moment` and did not right before it. */
export function newlyBroken(moment: Moment, before: Moment | undefined): readonly Finding[] {
  const known = (before?.broken ?? []).map(({ name }) => name);
  return moment.broken.filter(({ name }) => !known.includes(name));
}

/** Runs the lines of a script, as far as they can happen. */
export function runLines(
  start: readonly Moment[],
  lines: readonly Line[],
): Pick<Run, "moments" | "stopped"> {
  const moments = [...start];
  const world = (): World => (moments.at(-1) as Moment).outcome.world;
  const add = (action: Action, note: string | null): void => {
    const next = after(moments, action, note);
    // Some scripts show that something is refused: then nothing happens.
    if (!("refused" in next)) moments.push(next);
  };
  for (const { command, note } of lines) {
    const [verb, ...names] = command.trim().split(/\s+/);
    if (verb === "deliver-all") {
      let first = note;
      for (let next = nextDelivery(world(), names); next; next = nextDelivery(world(), names)) {
        add({ kind: "deliver", message: next }, first);
        first = null;
      }
      continue;
    }
    const action = parseAction(world(), command);
    if ("fault" in action)
      return { moments, stopped: `“${command}” cannot happen: ${action.fault}` };
    add(action, note);
  }
  return { moments, stopped: null };
}
