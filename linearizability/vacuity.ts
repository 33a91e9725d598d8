/** Finds out whether a history is linearizable only because nothing in it could be wrong. */
import { blindSpotOf, type Explained, mayChange, OTHER_OUTPUTS } from "./blind-spots.ts";
import { type History, type Model, unknown } from "./model.ts";

/** If each call lasts so many times longer than all starts and all ends take, clocks differ. */
const CLOCKS_APART = 1e6;

/** Why the verdict says nothing, with the cure; or null. */
export function vacuityOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  const all = objects.flatMap(({ history }) => history);
  const answered = all.filter(({ response }) => response !== null);
  if (answered.length === 0) return "no operation has succeeded: see why the clients get no answer";
  const isChecked = ({ order }: Explained<Input, Output>): boolean => canRefuse(model, order);
  const isShared = ({ history }: Explained<Input, Output>): boolean =>
    objects.length === 1 || (history.length > 1 && history.some((it) => mayChange(model, it)));
  if (objects.some((it) => isShared(it) && isChecked(it)))
    return lackOfOrder(answered) ?? blindSpotOf(model, objects);
  if (objects.some(isChecked))
    return "no object is both changed and read: give a read and its writes the same key";
  return (
    `the model ${model.name} would accept any answer of these operations: record a read that ` +
    "succeeds, and let a model of your own return [] for each output but the right ones"
  );
}

/** Whether the model would refuse an operation of `order` with another output, or elsewhere. */
export function canRefuse<State, Input, Output>(
  model: Model<State, Input, Output>,
  order: History<Input, Output>,
): boolean {
  const refuses = (state: State, input: Input, output: unknown): boolean => {
    try {
      return model.step(state, input, output as Output).length === 0;
    } catch {
      // It looks at the output.
      return true;
    }
  };
  let state = model.initial;
  for (const { input, response } of order) {
    const output = response === null ? unknown : response.output;
    const [before, states] = [state, model.step(state, input, output)];
    if (states.length === 0) return true;
    state = states[0] as State;
    if (response === null) continue;
    if (refuses(model.initial, input, output) || refuses(state, input, output)) return true;
    if (output !== unknown && OTHER_OUTPUTS.some((it) => refuses(before, input, it))) return true;
  }
  return false;
}

/** Times of two clocks, or of one that stands still, make all operations concurrent. */
function lackOfOrder<Input, Output>(answered: History<Input, Output>): string | null {
  const lastStart = answered.reduce((most, it) => Math.max(most, it.invoked), -Infinity);
  const firstEnd = answered.reduce((least, it) => Math.min(least, it.response?.at ?? 0), Infinity);
  const isOneMoment = answered.every(
    (it) => it.invoked === firstEnd && it.response?.at === firstEnd,
  );
  const hasOneEach = new Set(answered.map(({ process }) => process)).size === answered.length;
  const firstStart = answered.reduce((least, it) => Math.min(least, it.invoked), Infinity);
  const lastEnd = answered.reduce((most, it) => Math.max(most, it.response?.at ?? 0), -Infinity);
  const spread = lastStart - firstStart + (lastEnd - firstEnd);
  const isFarApart = firstEnd - lastStart > CLOCKS_APART * (spread + 1);
  const isTwoClocks = isFarApart || (lastStart < firstEnd && !hasOneEach);
  if (answered.length === 1 || !(isOneMoment || isTwoClocks)) return null;
  return `no operation ends before another begins, so any order would do: ${FINER_CLOCK}`;
}

export const FINER_CLOCK = "take both times of each call from one fine clock, or from a counter";
