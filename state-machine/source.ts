/** The text of a program's `apply`, by which servers see that they run different code. */

interface Applying {
  readonly apply: unknown;
}

const texts = new WeakMap<object, string>();

export function sourceOf({ apply }: Applying): string {
  return texts.get(apply as object) ?? String(apply);
}

/** Makes `outer`, whose `apply` only wraps that of `inner`, show the text of the latter. */
export function inheritSource<M extends Applying>(outer: M, inner: Applying): M {
  if (typeof outer.apply === "function") texts.set(outer.apply, sourceOf(inner));
  return outer;
}
