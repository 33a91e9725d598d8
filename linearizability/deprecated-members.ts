/** Keeps `Model.outlook`, the deprecated name of `Model.lookahead`, working. */
import type { Model } from "./model.ts";

/** The lookahead of a built-in model. A model derived with `{ ...model }` copies this key. */
const ORIGINAL = Symbol("original");

/** `model`, with its lookahead under both names. */
export function withAlias<S, I, O>(
  model: NoInfer<Omit<Model<S, I, O>, "outlook">>,
): Model<S, I, O> {
  const { lookahead } = model;
  return { ...model, ...(lookahead && { outlook: lookahead, [ORIGINAL]: lookahead }) };
}

/** The lookahead under either name. If a derived model changed or removed one, that one counts. */
export function lookaheadOf<S, I, O>(
  model: Model<S, I, O> & { readonly [ORIGINAL]?: unknown },
): Model<S, I, O>["lookahead"] {
  return model.lookahead === model[ORIGINAL] ? model.outlook : model.lookahead;
}
