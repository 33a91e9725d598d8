/** Lets a model's `step` change its state in place. The search returns to old states. */
import { BUILT_IN } from "./derived-models.ts";
import type { Model } from "./model.ts";
import { StateCopy } from "./state-copy.ts";

/** `model` with a `step` that leaves its state as it is. */
export function onCopies<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  if (BUILT_IN.some((it) => Object.is(it.step, model.step))) return model;
  let previousRepeats = (): boolean => true;
  const step: Model<S, I, O>["step"] = (state, input, output) => {
    const call = (it: S): readonly S[] => listOfStates(model.name, model.step(it, input, output));
    if (Object(state) !== state) return call(state);
    const stepOn = (copy: StateCopy<S>): readonly S[] => stepOnCopy(model.name, call, state, copy);
    const copy = new StateCopy(state);
    if (!copy.hasOpaquePart) return stepOn(copy);
    // A change of what cannot be read shows only if a step has another outcome the next time.
    const before = new StateCopy(state);
    const { length } = attempt(() => call(copy.value));
    const repeats = (): boolean =>
      attempt(() => call(new StateCopy(state).value)).length === length;
    if (!before.matchesOriginal() || !repeats() || !previousRepeats()) {
      throw new TypeError(
        `${model.name} changes a #private field or a closure in its state, which cannot be ` +
          "copied: use ordinary fields and methods, or return a new object",
      );
    }
    previousRepeats = repeats;
    return stepOn(before);
  };
  return Object.setPrototypeOf({ ...model, step }, model);
}

function listOfStates<S>(name: string, states: readonly S[]): readonly S[] {
  if (Array.isArray(states)) return states;
  throw new TypeError(`the step of ${name} must return a list: [state], or [] for a wrong output`);
}

/** A pure step gets the state itself in the end, because it may look objects up by identity. */
function stepOnCopy<S>(
  name: string,
  call: (state: S) => readonly S[],
  state: S,
  copy: StateCopy<S>,
): readonly S[] {
  try {
    const states = call(copy.value);
    if (!copy.matchesOriginal()) return states;
  } catch (error) {
    if (!copy.matchesOriginal()) throw error;
  }
  const states = call(state);
  if (copy.matchesOriginal()) return states;
  throw new TypeError(`${name} changes its state, so it must not compare objects with ===`);
}

/** `stepOnCopy` reports the exception, unless only a copy causes it. */
function attempt<S>(call: () => readonly S[]): readonly S[] {
  try {
    return call();
  } catch {
    return [];
  }
}
