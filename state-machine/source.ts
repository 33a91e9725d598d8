/** A program's own `apply`, behind the wrappers of quorate. */

interface Applying {
  readonly apply: unknown;
}

const wrapped = new WeakMap<object, unknown>();

export function innermostApply({ apply }: Applying): unknown {
  return wrapped.get(apply as object) ?? apply;
}

/** The text by which servers see that they may run different code. */
export function sourceOf(machine: Applying): string {
  return String(innermostApply(machine));
}

/** Notes that the `apply` of `outer` only wraps that of `inner`. */
export function inheritSource<M extends Applying>(outer: M, inner: Applying): M {
  if (typeof outer.apply === "function") wrapped.set(outer.apply, innermostApply(inner));
  return outer;
}
