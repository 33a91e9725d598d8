/**
 * The start of a server. It begins as a follower with what is stored. The commit index is not: it
 * starts at the snapshot, and the next leader tells the rest. Thesis §3.8, §4.4 (bootstrapping).
 * TLA+: Init, Restart.
 */
import { assert } from "./assert.ts";
import { configurationsAfter, configurationsOfSnapshot } from "./configuration.ts";
import type { Effect, StepResult } from "./events.ts";
import { usesLeases } from "./lease.ts";
import { promiseOf } from "./lease-promise.ts";
import { appendEntries, logAfter } from "./log.ts";
import { checkSettings } from "./settings.ts";
import { assertState, type State } from "./state.ts";
import { timerEffect } from "./transition.ts";
import type { Configuration, Durable, KernelConfig } from "./types.ts";
import { validateDurable } from "./validate-durable.ts";

/** The configuration of a new server that a running cluster will add. */
export const noConfiguration: Configuration = { voters: [], outgoingVoters: [], learners: [] };

/**
 * What a new server has stored. All first members of a cluster start with the same configuration. A
 * server that joins later starts with `noConfiguration`, and does nothing until a leader finds it.
 */
export function initialDurable(bootstrap: Configuration): Durable {
  const snapshot = { lastIndex: 0, lastTerm: 0, configuration: bootstrap };
  return { currentTerm: 0, votedFor: null, snapshot, entries: [] };
}

/**
 * The first state of a server that starts with `durable`, and its first effects. O(log).
 * Throws RangeError for a bad setting, and `InvariantError` for stored state that no kernel can
 * have left: a host must not start a server on damaged storage. Each error names the field.
 */
export function recover(config: KernelConfig, durable: Durable): StepResult<State> {
  checkSettings(config);
  const error = validateDurable(durable);
  assert(error === null, `${error}`);
  const { currentTerm, votedFor, entries, snapshot, leasePromise } = durable;
  const state: State = {
    currentTerm,
    votedFor,
    log: appendEntries(logAfter(snapshot.lastIndex, snapshot.lastTerm), entries),
    commitIndex: snapshot.lastIndex,
    configurations: configurationsAfter(configurationsOfSnapshot(snapshot), entries),
    leaderId: null,
    // Before the restart this server may have acknowledged a lease, which still binds it (§6.4.1).
    // A stored state may lack the promise although the server has acknowledged a lease.
    leaderContact: leasePromise !== undefined || usesLeases(config),
    role: { kind: "follower", reads: [] },
    ...promiseOf(durable),
  };
  assertState(state);
  const effects: Effect[] = [timerEffect("election", leasePromise)];
  if (snapshot.lastIndex > 0) effects.unshift({ kind: "install-snapshot", snapshot });
  if (state.leaderContact) effects.push(timerEffect("minimum-election", leasePromise));
  return { state, effects };
}
