/** From the moves of a concrete run to few actions with the same finding. */
import { ARRIVES, IMPOSSIBLE, MOVER, NONE } from "../engine/layout.ts";
import type { ProtocolAction } from "../protocol/protocol.ts";
import { encode } from "../search/canonical.ts";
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
const MOST_EFFORT = 50_000;

/** Leaves out one or two moves at a time, as long as the run still violates `property`. */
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
  let best = rerun(model, run, property, nameOf) ?? run;
  let effort = 0;
  for (let before = Number.POSITIVE_INFINITY; best.length < before; ) {
    before = best.length;
    for (let at = best.length - 1; at >= 0; at = Math.min(at, best.length) - 1) {
      effort += best.length;
      if (effort > MOST_EFFORT) return best;
      const without = (count: number): readonly number[] | null =>
        rerun(model, best.toSpliced(at, count), property, nameOf);
      best = without(1) ?? without(2) ?? best;
    }
  }
  return best;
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
    const i = model.cell(wanted, MOVER);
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
