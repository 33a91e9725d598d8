/** A run of a protocol, and its address: the run encoded as a URL fragment. */

import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import type { Visit } from "../../model-checker/protocol/evaluate-properties.ts";
import { withOptionalDuplicates } from "../../model-checker/protocol/fair-network.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { referenceModel } from "../../model-checker/protocol/reference-model.ts";
import { withCaughtAssertions } from "../../model-checker/protocol/throwing-properties.ts";
import { PackedProtocol } from "../../model-checker/protocol/values/packed-protocol.ts";
import { endlessFrom, stepFor } from "../../model-checker/protocol-check/replay-protocol.ts";
import type { ProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { encode } from "../../model-checker/search/canonical.ts";
import type { Model } from "../../model-checker/search/reference-search.ts";
import type { Cursor } from "../model/history.ts";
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
  const hasGoals = Object.keys(packed.eventually ?? {}).length > 0;
  const protocol = withCaughtAssertions(packed);
  const [running, network] = options.consumesMessages
    ? withOptionalDuplicates(protocol, entry.bounds)
    : [protocol, entry.bounds];
  const model = referenceModel(running, network, false, hasGoals);
  const [visit] = model.initial as [AnyVisit];
  const frames = [{ visit, action: null, choice: 0 }];
  return { ...options, name, entry, protocol, model, frames, lasso: null };
}

/** The enabled actions, in a stable order: addresses refer to them by index. */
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
function withLasso(run: ProtocolRun, property = "", again = Number.NaN): ProtocolRun {
  const { protocol, entry, model, frames } = run;
  if (!goalsOf(run).includes(property) || !(again < frames.length)) return run;
  const visits = frames.map(({ visit }) => visit);
  const start = endlessFrom(protocol, { property, bounds: entry.bounds, again }, model, visits);
  return start === null ? run : { ...run, lasso: { property, again: start } };
}

export function goalsOf({ protocol }: ProtocolRun): readonly string[] {
  return Object.keys(protocol.eventually ?? {});
}

/**
 * `NAME!OPTIONS~CHOICE.CHOICE+GOAL.AGAIN@POSITION`, where all but the name may be absent. The
 * options are letters for `ModelOptions`, and a lasso follows `+`.
 */
export function addressOf({ run, at }: Cursor<ProtocolRun>): string {
  const { name, frames, lasso, consumesMessages, keepsKeyOrder } = run;
  const options = `${consumesMessages ? "c" : ""}${keepsKeyOrder ? "k" : ""}`;
  const choices = frames.slice(1).map(({ choice }) => choice.toString(36));
  return [
    name,
    options === "" ? "" : `!${options}`,
    choices.length === 0 ? "" : `~${choices.join(".")}`,
    lasso === null ? "" : `+${goalsOf(run).indexOf(lasso.property)}.${lasso.again}`,
    at === choices.length ? "" : `@${at}`,
  ].join("");
}

const ADDRESS = /^([a-z0-9-]+)(?:!(c?k?))?(?:~([a-z0-9.]+))?(?:\+(\d+)\.(\d+))?(?:@(\d+))?$/;

/**
 * Null if the address names no protocol.
 * @throws RangeError if a step is not enabled.
 */
export function parseProtocolAddress(address: string): Cursor<ProtocolRun> | null {
  const [, name = "", options = "", steps = "", goal, again, position] =
    ADDRESS.exec(address) ?? [];
  const run = initialRun(name, {
    consumesMessages: options.includes("c"),
    keepsKeyOrder: options.includes("k"),
  });
  if (run === undefined) return null;
  const frames = [...run.frames];
  for (const choice of steps === "" ? [] : steps.split(".")) {
    const option = optionsAfter(run, frames.at(-1) as Frame)[Number.parseInt(choice, 36)];
    if (option === undefined) throw new RangeError(`step ${frames.length} cannot happen`);
    frames.push(option);
  }
  const last = frames.length - 1;
  return {
    run: withLasso({ ...run, frames }, goalsOf(run)[Number(goal)], Number(again)),
    at: Math.min(last, Number(position ?? last)),
  };
}
