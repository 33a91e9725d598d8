/** A run of a protocol, and its address: the run encoded as a URL fragment. */

import { normalizeBounds } from "../../model-checker/protocol/deprecated-spellings.ts";
import type { Visit } from "../../model-checker/protocol/evaluate-properties.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { referenceModel } from "../../model-checker/protocol/reference-model.ts";
import { withCaughtAssertions } from "../../model-checker/protocol/throwing-properties.ts";
import { contentOf } from "../../model-checker/protocol/values/packed.ts";
import { PackedProtocol } from "../../model-checker/protocol/values/packed-protocol.ts";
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

export interface ProtocolRun {
  readonly name: string;
  readonly entry: ProtocolEntry;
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
export function initialRun(name: string): ProtocolRun | undefined {
  const entry = protocolNamed(name);
  if (entry === undefined) return undefined;
  // The examples are plain data, and links to them depend on the order of their messages' texts.
  const isPlain = name !== OWN || entry.isRecording;
  const { rename: _, ...packed } = isPlain
    ? entry.protocol
    : new PackedProtocol(entry.protocol).protocol;
  const hasGoals = Object.keys(packed.eventually ?? {}).length > 0;
  const model = referenceModel(withCaughtAssertions(packed), entry.bounds, false, hasGoals);
  const [visit] = model.initial as [AnyVisit];
  return { name, entry, model, frames: [{ visit, action: null, choice: 0 }] };
}

/** The enabled actions, in a stable order: addresses refer to them by index. */
export function optionsAfter({ model }: ProtocolRun, { visit }: Frame): readonly Option[] {
  const before = encode(visit.state);
  return [...model.steps(visit)].map(([action, next], choice) => {
    return { action, visit: next, choice, isIdle: encode(next.state) === before };
  });
}

/** The run of a counterexample. */
export function replayed(run: ProtocolRun, actions: readonly Action[]): ProtocolRun {
  const { network } = normalizeBounds(run.entry.bounds);
  const frames = run.frames.slice(0, 1);
  for (const action of actions) {
    // This model keeps each message of a duplicating network, so its deliveries are all alike.
    const isPlain = action.kind === "duplicate" && network === "unordered-duplicating";
    const text = encode(isPlain ? { ...action, kind: "deliver" } : action);
    const options = optionsAfter(run, frames.at(-1) as Frame);
    const option = options.find((it) => encode(contentOf(it.action)) === text);
    if (option === undefined) throw new Error(`this cannot happen: ${text}`);
    frames.push(option);
  }
  return { ...run, frames };
}

/** `NAME~CHOICE.CHOICE@POSITION`. */
export function addressOf({ run: { name, frames }, at }: Cursor<ProtocolRun>): string {
  const choices = frames.slice(1).map(({ choice }) => choice.toString(36));
  if (choices.length === 0) return name;
  return `${name}~${choices.join(".")}${at === choices.length ? "" : `@${at}`}`;
}

/**
 * Null if the address names no protocol.
 * @throws RangeError if a step is not enabled.
 */
export function parseProtocolAddress(address: string): Cursor<ProtocolRun> | null {
  const [, name = "", steps = "", position] =
    /^([a-z0-9-]+)(?:~([a-z0-9.]+))?(?:@(\d+))?$/.exec(address) ?? [];
  const run = initialRun(name);
  if (run === undefined) return null;
  const frames = [...run.frames];
  for (const choice of steps === "" ? [] : steps.split(".")) {
    const option = optionsAfter(run, frames.at(-1) as Frame)[Number.parseInt(choice, 36)];
    if (option === undefined) throw new RangeError(`step ${frames.length} cannot happen`);
    frames.push(option);
  }
  const last = frames.length - 1;
  return { run: { ...run, frames }, at: Math.min(last, Number(position ?? last)) };
}
