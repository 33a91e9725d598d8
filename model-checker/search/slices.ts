/** Long work as a generator, which yields wherever its caller may look at the clock. */

/** The result of `work`, without a pause. */
export function completed<T>(work: Generator<void, T>): T {
  for (;;) {
    const slice = work.next();
    if (slice.done === true) return slice.value;
  }
}

const SLICE_MS = 30;

/** `work`, with its many short slices joined into few longer ones. */
export function* inSlices<T>(work: Generator<void, T>): Generator<void, T> {
  for (let began = performance.now(); ;) {
    const slice = work.next();
    if (slice.done === true) return slice.value;
    if (performance.now() - began < SLICE_MS) continue;
    yield;
    began = performance.now();
  }
}
