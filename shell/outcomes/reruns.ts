/**
 * A machine in memory may change its state in place and then throw. Its leader cannot undo that,
 * so the other replicas run the failed command too, and drop the result. If it does not throw
 * there, as after a fix, the replica rebuilds its state without that command.
 */
import type { LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { applyCommand, type Restored } from "./apply-entry.ts";
import { savedState } from "./state-copies.ts";

/** What a replica has learnt of its code. It outlives a rebuild, so no cause leads to two. */
export interface Reruns {
  /** The terms with a failure that this code did not repeat. Their reruns begin with a snapshot. */
  guardedTerms: readonly Term[];
  /** The failures that it did not repeat while it gave no snapshot. They do not run again. */
  unrepeated: readonly LogIndex[];
  /** The commands that did not fit into the stack with its margin. */
  wholeStack: readonly LogIndex[];
  /**
   * The leaders of 0.2.0 whose failures were met, and whether to run those. No follower did, so it
   * is done only if a success of that leader cannot be reproduced otherwise.
   */
  readonly rehearsers: Record<ServerId, "skipped" | "rerun">;
}

export function noReruns(): Reruns {
  return { guardedTerms: [], unrepeated: [], wholeStack: [], rehearsers: Object.create(null) };
}

/** Runs the failed command of entry `at.index`. Returns null if the state must be rebuilt. */
export function rerun<S, R>(
  reruns: Reruns,
  machine: StateMachine<S, R>,
  at: Restored<S>,
  command: string,
  isLossless: (state: S) => boolean = () => true,
): Restored<S> | null {
  if (reruns.unrepeated.includes(at.index)) return at;
  const isGuarded = reruns.guardedTerms.includes(at.term);
  const saved = isGuarded && isLossless(at.state) ? savedState(machine, at.state) : null;
  const { outcome, isExhausted } = applyCommand(machine, at, command);
  if (outcome?.failure && !isExhausted) return at;
  if (saved !== null) return saved.isIntact() ? at : { ...at, state: saved.copy(machine) };
  if (isGuarded) reruns.unrepeated = [...reruns.unrepeated, at.index];
  else reruns.guardedTerms = [...reruns.guardedTerms, at.term];
  return null;
}
