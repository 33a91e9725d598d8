/** Calls with one signal share a listener, because a signal takes quadratic time to add many. */
import { addAbortListener } from "node:events";

interface Watch {
  readonly acts: Set<() => void>;
  readonly listener: Disposable;
}

const watches = new WeakMap<AbortSignal, Watch>();

function watchOf(signal: AbortSignal): Watch {
  const acts = new Set<() => void>();
  const listener = addAbortListener(signal, () => {
    watches.delete(signal);
    for (const act of acts) act();
  });
  return { acts, listener };
}

/** Calls `act` when `signal` aborts, unless the returned function was called before. */
export function onAbort(signal: AbortSignal, act: () => void): () => void {
  const watch = watches.get(signal) ?? watchOf(signal);
  watches.set(signal, watch);
  watch.acts.add(act);
  return () => {
    if (!watch.acts.delete(act) || watch.acts.size > 0) return;
    watch.listener[Symbol.dispose]();
    watches.delete(signal);
  };
}
