/** `compute`, called once for equal arguments. */
export function memo<A extends readonly unknown[], R>(
  compute: (...args: A) => R,
): (...args: A) => R {
  const root = new Map<unknown, unknown>();
  return (...args) => {
    let map = root;
    for (let i = 0; i < args.length - 1; i++) {
      if (!map.has(args[i])) map.set(args[i], new Map());
      map = map.get(args[i]) as Map<unknown, unknown>;
    }
    if (!map.has(args.at(-1))) map.set(args.at(-1), compute(...args));
    return map.get(args.at(-1)) as R;
  };
}
