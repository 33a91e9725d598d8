/** From the moves of a concrete run to few actions with the same finding. */
import { ACTOR, ARRIVES, IMPOSSIBLE, NONE } from "../engine/layout.ts";
import type { ProtocolAction } from "../protocol/protocol.ts";
import { encode } from "../search/canonical.ts";
import { minimised, type Rerun } from "../search/delta-debugging.ts";
import type { MonotonicModel } from "./monotonic-model.ts";

export type AnyAction = ProtocolAction<unknown, unknown>;

/** The action that takes a move. */
export function actionOf(model: MonotonicModel, slot: number): AnyAction {
  const { actions, network } = model.transitions;
  const packet = model.cell(slot, ARRIVES);
  if (packet === NONE) return actions[slot] as AnyAction;
  const { from, to, message } = network.components.valueOf(packet);
  return { kind: "deliver", from, to, message };
}

/** Moves to take again, in all: shrinking is quadratic, and cannot be interrupted. */
const MOST_EFFORT = 100_000;

/** Leaves out moves, as long as the run still violates `property`. */
export function shrinkRun(
  model: MonotonicModel,
  run: readonly number[],
  property: string,
): readonly number[] {
  const names = new Map<number, string>();
  const nameOf = (slot: number): string => {
    if (!names.has(slot)) names.set(slot, encode(actionOf(model, slot)));
    return names.get(slot) as string;
  };
  const again: Rerun<number> = (slots) => rerun(model, slots, property, nameOf);
  let effort = 0;
  return minimised(again(run) ?? run, again, ({ length }) => {
    effort += length;
    return effort > MOST_EFFORT;
  });
}

/** Takes the actions of `run` that are enabled. Null unless the first violation is `property`. */
function rerun(
  model: MonotonicModel,
  run: readonly number[],
  property: string,
  nameOf: (slot: number) => string,
): readonly number[] | null {
  const { auxiliary: table, evaluator } = model.transitions;
  let [auxiliary, states, inboxes] = [table.initial(), model.initial, model.initialInboxes];
  let violated = evaluator.onState(states, auxiliary);
  const taken: number[] = [];
  for (const wanted of run) {
    if (violated !== null) break;
    const i = model.cell(wanted, ACTOR);
    let slot = NONE;
    model.forEachMove(
      states[i] as number,
      inboxes[i] as number,
      model.signaturesIn(inboxes),
      (it) => {
        if (nameOf(it) === nameOf(wanted)) slot = it;
      },
    );
    const next = slot === NONE ? IMPOSSIBLE : table.after(auxiliary, model.changeOf(slot));
    if (next === IMPOSSIBLE) continue;
    auxiliary = next;
    states = states.with(i, model.targetOf(slot));
    inboxes = model.sets.unionEach(inboxes, model.sentBy(slot));
    taken.push(slot);
    violated = evaluator.violations[model.findingsOf(slot)] ?? evaluator.onState(states, auxiliary);
  }
  return violated === property ? taken : null;
}
