/** One run of a protocol, and the text that stands for it in an address. */

import type { Visit } from "../../model-checker/protocol/evaluate-properties.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { referenceModel } from "../../model-checker/protocol/reference-model.ts";
import { encode } from "../../model-checker/search/canonical.ts";
import type { Model } from "../../model-checker/search/reference-search.ts";
import { type ProtocolEntry, protocolNamed } from "./catalog.ts";

export type Action = ProtocolAction<unknown, unknown>;
type AnyVisit = Visit<unknown, unknown, unknown>;

/** A state, and the action that led to it. */
export interface Moment {
  readonly visit: AnyVisit;
  readonly action: Action | null;
  /** Which of the possible steps it was. */
  readonly choice: number;
}

/** A protocol and what happened so far, and what will if nobody interferes. */
export interface Game {
  readonly name: string;
  readonly guest: ProtocolEntry;
  readonly model: Model<AnyVisit, Action>;
  readonly moments: readonly Moment[];
}

/** Something that may happen now. */
export interface Option extends Moment {
  readonly action: Action;
  /** Nothing would be different after it. */
  readonly isIdle: boolean;
}

/** A game in which nothing happened yet; undefined if there is no such protocol. */
export function begin(name: string): Game | undefined {
  const guest = protocolNamed(name);
  if (guest === undefined) return undefined;
  const model = referenceModel(guest.protocol, guest.bounds, false);
  const [visit] = model.initial as [AnyVisit];
  return { name, guest, model, moments: [{ visit, action: null, choice: 0 }] };
}

/** All that may happen after `moment`, always in the same order. */
export function optionsAfter({ model }: Game, { visit }: Moment): readonly Option[] {
  const before = encode(visit.state);
  return [...model.steps(visit)].map(([action, next], choice) => {
    return { action, visit: next, choice, isIdle: encode(next.state) === before };
  });
}

/** `game` after the actions of a counterexample. */
export function replayed(game: Game, actions: readonly Action[]): Game {
  const moments = game.moments.slice(0, 1);
  for (const action of actions) {
    const text = encode(action);
    const options = optionsAfter(game, moments.at(-1) as Moment);
    const option = options.find((it) => encode(it.action) === text);
    if (option === undefined) throw new Error(`this cannot happen: ${text}`);
    moments.push(option);
  }
  return { ...game, moments };
}

/** `NAME~CHOICE.CHOICE@POSITION`: what the address of the page ends with. */
export function addressOf({ name, moments }: Game, at: number): string {
  const choices = moments.slice(1).map(({ choice }) => choice.toString(36));
  if (choices.length === 0) return name;
  return `${name}~${choices.join(".")}${at === choices.length ? "" : `@${at}`}`;
}

/**
 * What `address` stands for, or null if it names no protocol.
 * @throws RangeError where a step is impossible.
 */
export function gameAt(address: string): { readonly game: Game; readonly at: number } | null {
  const [, name = "", steps = "", position] =
    /^([a-z0-9-]+)(?:~([a-z0-9.]+))?(?:@(\d+))?$/.exec(address) ?? [];
  const game = begin(name);
  if (game === undefined) return null;
  const moments = [...game.moments];
  for (const choice of steps === "" ? [] : steps.split(".")) {
    const option = optionsAfter(game, moments.at(-1) as Moment)[Number.parseInt(choice, 36)];
    if (option === undefined) throw new RangeError(`step ${moments.length} cannot happen`);
    moments.push(option);
  }
  const last = moments.length - 1;
  return { game: { ...game, moments }, at: Math.min(last, Number(position ?? last)) };
}
