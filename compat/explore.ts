/** `explore` also takes a model in its first form, with `actions` and `next` for `steps`. */
import {
  type Exploration,
  explore as exploreSteps,
  type Model,
} from "../model-checker/search/reference-search.ts";

interface ActionModel<S, A> extends Omit<Model<S, A>, "steps"> {
  actions(state: S): readonly A[];
  /** Null if the action is disabled. */
  next(state: S, action: A): S | null;
}

type ActionExploration<S, A> = Exploration<S, A> & {
  readonly violation: { readonly actions: readonly A[] } | null;
};

/** Explores `model` breadth first, up to `maxStates` distinct states. */
export function explore<S, A = string>(model: Model<S, A>, maxStates?: number): Exploration<S, A>;
/** @deprecated Give `steps` in place of `actions` and `next`. */
export function explore<S, A>(
  model: ActionModel<S, A>,
  maxStates?: number,
): ActionExploration<S, A>;
export function explore<S, A>(
  model: Model<S, A> | ActionModel<S, A>,
  maxStates?: number,
): Exploration<S, A> | ActionExploration<S, A> {
  if ("steps" in model || !("actions" in model)) return exploreSteps(model, maxStates);
  const { violation, ...counts } = exploreSteps<S, A>(
    {
      ...model,
      ...(model.encode && { encode: model.encode.bind(model) }),
      initial: model.initial,
      violation: model.violation.bind(model),
      *steps(state) {
        for (const action of model.actions(state)) {
          const next = model.next(state, action);
          if (next !== null) yield [action, next];
        }
      },
    },
    maxStates,
  );
  const actions = violation?.steps.map(({ action }) => action) ?? [];
  return { ...counts, violation: violation && { ...violation, actions } };
}
