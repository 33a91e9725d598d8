/** Makes a state from a snapshot and a log: for a server that does not run, and for a rebuild. */

import type { Durable, Entry, LogIndex, Snapshot } from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { ReplayCheck } from "../../state-machine/seals/replay-check.ts";
import type { MachineFailed } from "../base/errors.ts";
import { mayChangeState, type Restored, responseOf, type Step } from "./apply-entry.ts";
import type { Ledger } from "./ledger.ts";
import { Replica } from "./replica.ts";
import { type ReplicaSettings, replicaStateAt } from "./replica-state.ts";
import { noReruns, type Reruns } from "./reruns.ts";
import { withStackMargin } from "./stack-margin.ts";

/** The entries between two yields. */
const STRIDE = 16;

interface Counts {
  /** How many commands the machine was given, and why those failed that did. */
  commands: number;
  readonly failures: MachineFailed[];
  /** How many further commands the log has recorded as failures. */
  recorded: number;
}

export interface Replayed<S> extends Readonly<Counts> {
  readonly state: S;
  readonly fields?: Restored<S>["fields"];
  /** What the records have fixed at the end. */
  readonly ledger: Ledger;
  /** The end of the log, with the configuration in force there. */
  readonly snapshot: Snapshot;
}

export interface ReplayPlan<S, R> {
  readonly machine: StateMachine<S, R>;
  readonly settings: ReplicaSettings;
  /** Makes the state from which to begin, each time anew. */
  readonly begin: () => Restored<S>;
  /** Takes each throw for a failure, also if the log has a success. */
  readonly skipsThrowing?: boolean;
  /** Gets the responses, and the state at its seal. */
  readonly check?: ReplayCheck<S> | undefined;
}

/** Applies the entries after the plan's beginning. Throws if the machine cannot follow them. */
export function replayLog<S, R>(
  plan: ReplayPlan<S, R>,
  { snapshot, entries }: Pick<Durable, "snapshot" | "entries">,
): Replayed<S> {
  const steps = replaying(plan, entries, entries.at(-1)?.index ?? 0, noReruns());
  let next = steps.next();
  while (!next.done) next = steps.next();
  if (typeof next.value === "string") throw new Error(next.value);
  let { configuration } = snapshot;
  for (const { payload } of entries) {
    if (payload.kind === "configuration") configuration = payload.configuration;
  }
  const { index: lastIndex, term: lastTerm, ...rest } = next.value;
  return { ...rest, snapshot: { lastIndex, lastTerm, configuration } };
}

/**
 * Applies `entries` up to `end`, and yields now and then. The entries after `end` are only read,
 * because they may hold outcome records on earlier commands. Returns the reason, as a text, if the
 * machine cannot follow the log.
 */
export function* replaying<S, R>(
  plan: ReplayPlan<S, R>,
  entries: readonly Entry[],
  end: LogIndex,
  reruns: Reruns,
): Generator<void, (Restored<S> & Counts) | string> {
  const from = plan.begin();
  const replica = new Replica(plan.machine, plan.settings, from);
  replica.state = replicaStateAt(from, reruns);
  const rest = entries.filter(({ index }) => index > from.index);
  for (const entry of rest) replica.committed(entry);
  // A replay has no leader to decide the commands that are still open, so its own results stand.
  replica.state.outcomes.closedUpTo = end;
  const nobody = { term: 0, isOwn: false, appliedByPeers: 0 };
  const counts: Counts = { commands: 0, failures: [], recorded: 0 };
  const { check } = plan;
  let until = end;
  const next = (): Entry | undefined => {
    const entry = rest[replica.next - from.index - 1];
    return replica.isPaused || replica.next > until ? undefined : entry;
  };
  const run = (hasMargin: boolean): void => {
    for (let left = STRIDE, entry = next(); entry && left > 0; left--, entry = next()) {
      if (replica.needsMargin(entry) !== hasMargin) return;
      replica.try(entry, nobody);
      const passed =
        replica.release(nobody) ?? (plan.skipsThrowing ? replica.releaseFailure() : null);
      if (passed !== null) count(counts, passed.step);
      if (passed !== null && mayChangeState(entry))
        check?.responses.add(entry.index, responseOf(passed.step));
    }
  };
  const runUpTo = function* (index: LogIndex): Generator<void> {
    until = Math.min(index, end);
    for (let entry = next(); entry !== undefined; entry = next()) {
      if (replica.needsMargin(entry)) withStackMargin(() => run(true));
      else run(false);
      yield;
    }
  };
  if (check !== undefined) {
    yield* runUpTo(check.seal.at);
    if (!replica.isPaused && replica.at.index === check.seal.at) yield* check.compare(replica.at);
  }
  yield* runUpTo(end);
  if (replica.state.needsRebuild) return yield* replaying(plan, entries, end, reruns);
  return replica.halt ?? { ...replica.at, ...counts };
}

function count(counts: Counts, { outcome, mark }: Step<unknown, unknown>): void {
  if (outcome?.failure && mark !== "unrecorded") counts.recorded += 1;
  else if (outcome !== undefined) counts.commands += 1;
  if (outcome?.failure && mark === "unrecorded") counts.failures.push(outcome.failure);
}
