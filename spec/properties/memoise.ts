/** Memoisation by object identity. */

/**
 * `make`, called once for each object. Kernel data is immutable, so the result stays valid. It is
 * frozen, so that it can be a memoisation key in turn.
 */
export function once<From extends object, To extends object>(
  make: (from: From) => To,
): (from: From) => Readonly<To> {
  const made = new WeakMap<From, Readonly<To>>();
  return (from) => {
    let result = made.get(from);
    if (result === undefined) {
      result = Object.freeze(make(from));
      made.set(from, result);
    }
    return result;
  };
}
