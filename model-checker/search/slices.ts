/** Long work as a generator, which yields wherever its caller may look at the clock. */

/** The result of `work`, without a pause. */
export function completed<T>(work: Generator<void, T>): T {
  for (;;) {
    const slice = work.next();
    if (slice.done === true) return slice.value;
  }
}
