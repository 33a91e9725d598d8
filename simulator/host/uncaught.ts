/** Keeps the errors of a host's jobs from ending the process, or from reaching a test runner. */
import type { EventEmitter } from "node:events";
import { runInThisContext } from "node:vm";

export type Uncaught = "unhandledRejection" | "uncaughtException";

/** Returns whether it has dealt with the error. */
export type Catcher = (kind: Uncaught, error: unknown) => boolean;

const KINDS: readonly Uncaught[] = ["unhandledRejection", "uncaughtException"];
/** Simulations may run at the same time. */
const catchers = new Set<Catcher>();
let restores: readonly (() => void)[] = [];

/** Gives `catcher` the uncaught errors first, until the returned function is called. */
export function catchUncaught(catcher: Catcher): () => void {
  if (catchers.size === 0) restores = KINDS.map(intercept);
  catchers.add(catcher);
  return () => {
    catchers.delete(catcher);
    if (catchers.size === 0) for (const restore of restores) restore();
  };
}

/** All other errors go where they would have gone. */
function intercept(kind: Uncaught): () => void {
  // Jest gives a test a copy of `process`, which gets no events.
  const emitter: EventEmitter = runInThisContext("process");
  const others = emitter.rawListeners(kind) as ((...details: unknown[]) => void)[];
  const listener = (error: unknown, origin: unknown): void => {
    if ([...catchers].some((catcher) => catcher(kind, error))) return;
    if (others.length === 0 && emitter.listenerCount(kind) === 1) throw error;
    for (const other of others) other.call(emitter, error, origin);
  };
  emitter.removeAllListeners(kind).on(kind, listener);
  return () => {
    emitter.off(kind, listener);
    for (const other of others) emitter.on(kind, other);
  };
}
