/** A run of a protocol, and the steps that can follow it. */

import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type { Visit } from "../../model-checker/protocol/evaluate-properties.ts";
import { withOptionalDuplicates } from "../../model-checker/protocol/fair-network.ts";
import {
  type ProtocolSteps,
  toldSteps,
} from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { referenceModel, THROWN } from "../../model-checker/protocol/reference-model.ts";
import { withCaughtAssertions } from "../../model-checker/protocol/throwing-properties.ts";
import { PackedProtocol } from "../../model-checker/protocol/values/packed-protocol.ts";
import { endlessFrom, stepFor } from "../../model-checker/protocol-check/replay-protocol.ts";
import type { ProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { encode } from "../../model-checker/search/canonical.ts";
import type { Model } from "../../model-checker/search/reference-search.ts";
import { type ProtocolEntry, protocolNamed } from "./catalog.ts";
import { OWN } from "./own.ts";

export type Action = ProtocolAction<unknown, unknown>;
type AnyVisit = Visit<unknown, unknown, unknown>;

/** A state, and the action that led to it. Their values may be packed. */
export interface Frame {
  readonly visit: AnyVisit;
  readonly action: Action | null;
  /** Which of the possible steps it was. */
  readonly choice: number;
}

/** A counterexample is a run only of the model in which the check has found it. */
interface ModelOptions {
  /** On a duplicating network, a delivery takes its message away, as liveness assumes. */
  readonly consumesMessages?: boolean;
  /** Objects whose keys stand in another order are different values. */
  readonly keepsKeyOrder?: boolean;
}

/** How a fair run misses the goal `property` for ever. */
export interface Lasso {
  readonly property: string;
  /** The steps after so many repeat. If there are no more, the run ends. */
  readonly again: number;
}

export interface ProtocolRun extends ModelOptions {
  readonly name: string;
  readonly entry: ProtocolEntry;
  /** The entry's protocol, over the values that the frames hold. */
  readonly protocol: AnyProtocol;
  readonly lasso: Lasso | null;
  readonly model: Model<AnyVisit, Action>;
  readonly frames: readonly Frame[];
}

/** An enabled action, and its successor state. */
export interface Option extends Frame {
  readonly action: Action;
  /** A stuttering step. */
  readonly isIdle: boolean;
}

/** Undefined for an unknown protocol. */
export function initialRun(name: string, options: ModelOptions = {}): ProtocolRun | undefined {
  const entry = protocolNamed(name);
  if (entry === undefined) return undefined;
  // The examples are plain data, and links to them depend on the order of their messages' texts.
  const isPlain = name !== OWN || entry.isRecording;
  const { rename: _, ...packed } = isPlain
    ? entry.protocol
    : new PackedProtocol(entry.protocol, options.keepsKeyOrder).protocol;
  const protocol = withCaughtAssertions(packed);
  const model = modelOf(protocol, entry, options);
  const [visit] = model.initial as [AnyVisit];
  const frames = [{ visit, action: null, choice: 0 }];
  return { ...options, name, entry, protocol, model, frames, lasso: null };
}

function modelOf(
  protocol: AnyProtocol,
  { bounds }: ProtocolEntry,
  { consumesMessages }: ModelOptions,
): ProtocolRun["model"] {
  const hasGoals = Object.keys(protocol.eventually ?? {}).length > 0;
  const [running, network] = consumesMessages
    ? withOptionalDuplicates(protocol, bounds)
    : [protocol, bounds];
  return referenceModel(running, network, false, hasGoals);
}

/** All invariants that a frame violates. Its visit names only the first. */
export function violatedAt(run: ProtocolRun, at: number): readonly string[] {
  const { protocol, entry, frames } = run;
  const [before, { visit, choice }] = [frames[at - 1], frames[at] as Frame];
  if (visit.violated === null) return [];
  return Object.entries(protocol.always).flatMap(([name, property]) => {
    const model = modelOf({ ...protocol, always: { [name]: property } }, entry, run);
    const alone = before ? [...model.steps(before.visit)][choice]?.[1] : model.initial[0];
    return alone?.violated === name ? [name] : [];
  });
}

export function takenIn(
  frames: readonly Frame[],
): ProtocolSteps<unknown, unknown, unknown, unknown> {
  return frames.flatMap(({ action, visit: { state } }) => (action ? [{ action, state }] : []));
}

/** What the step into a frame throws, if it does. `toldSteps` takes each step again. */
export function thrownAt({ protocol, frames }: ProtocolRun, at: number): unknown {
  if (frames[at]?.visit.violated?.startsWith(THROWN) !== true) return undefined;
  let thrown: unknown;
  const step: AnyProtocol["step"] = (...question) => {
    try {
      return protocol.step(...question);
    } catch (error) {
      thrown = error;
      return null;
    }
  };
  toldSteps({ ...protocol, step }, takenIn(frames.slice(0, at + 1)));
  return thrown;
}

/** The enabled actions, in a stable order: links of version 1 refer to them by index. */
export function optionsAfter({ model }: ProtocolRun, { visit }: Frame): readonly Option[] {
  const before = encode(visit.state);
  return [...model.steps(visit)].map(([action, next], choice) => {
    return { action, visit: next, choice, isIdle: encode(next.state) === before };
  });
}

/** The run of a counterexample, up to a violation or to a step that can no longer happen. */
export function replayed(name: string, trace: ProtocolTrace): ProtocolRun {
  const run = followed(name, trace, false);
  if (violatedIn(run) !== null) return run;
  // A trace does not say whether its search told messages apart by the order of their keys.
  const ordered = followed(name, trace, true);
  return violatedIn(ordered) === null ? run : ordered;
}

/** The invariant or goal that the whole run violates, or null. */
export function violatedIn({ frames, lasso }: ProtocolRun): string | null {
  return frames.at(-1)?.visit.violated ?? lasso?.property ?? null;
}

function followed(name: string, trace: ProtocolTrace, keepsKeyOrder: boolean): ProtocolRun {
  const { version, property, actions, again } = trace;
  const consumesMessages = version === 2;
  const run = initialRun(name, { consumesMessages, keepsKeyOrder }) as ProtocolRun;
  const { network } = run.entry.bounds;
  // If the network keeps each message, its deliveries are all alike.
  const keepsMessages = network === "unordered-duplicating" && !consumesMessages;
  const frames = [...run.frames];
  for (const action of actions) {
    const last = frames.at(-1) as Frame;
    const isPlain = action.kind === "duplicate" && keepsMessages;
    const steps = optionsAfter(run, last).map((it) => [it.action, it] as const);
    const step = stepFor(isPlain ? { ...action, kind: "deliver" } : action, steps);
    if (step === undefined || last.visit.violated !== null) return { ...run, frames };
    frames.push(step[1]);
  }
  return withLasso({ ...run, frames }, property, again);
}

/** The lasso is checked, because the user may have fixed the protocol since it was found. */
export function withLasso(run: ProtocolRun, property = "", again = Number.NaN): ProtocolRun {
  const { protocol, entry, model, frames } = run;
  if (!goalsOf(run).includes(property) || !(again < frames.length)) return run;
  const visits = frames.map(({ visit }) => visit);
  const start = endlessFrom(protocol, { property, bounds: entry.bounds, again }, model, visits);
  return start === null ? run : { ...run, lasso: { property, again: start } };
}

export function goalsOf({ protocol }: ProtocolRun): readonly string[] {
  return Object.keys(protocol.eventually ?? {});
}
