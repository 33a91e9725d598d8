/**
 * A machine in memory may change its state in place and then throw. Its leader cannot undo that,
 * so the other replicas run the failed command too, and drop the result. If it does not throw
 * there, as after a fix, the replica rebuilds its state without that command.
 */
import type { LogIndex, ServerId, Term } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { applyCommand, type Restored } from "./apply-entry.ts";
import { savedState } from "./state-copies.ts";

/**
 * What a replica has learnt about how its code runs the log. It outlives a rebuild, so that the
 * same command does not cause one rebuild after another.
 */
export interface Reruns {
  /**
   * The terms with a failure that this code did not repeat. Before it reruns another failure of
   * such a term, the replica takes a snapshot, to which it can go back without a rebuild.
   */
  guardedTerms: readonly Term[];
  /**
   * The failed commands that this code did not repeat, and before which no usable snapshot could be
   * taken. The rebuild does not run them again.
   */
  unrepeated: readonly LogIndex[];
  /** The commands that overflowed the stack with its margin. They run with the whole stack. */
  wholeStack: readonly LogIndex[];
  /** For each leader whose `failure` records were met: see `afterRehearsedFailure`. */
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
