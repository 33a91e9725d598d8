/**
 * Commands that a function makes. A *draft* is a plan in which such a command is still a function.
 * It is called once, when its client sends the command, with a recent state. Running a draft gives
 * a plain plan with the texts that were sent, so a replay token needs no generator.
 */

import type { ObservedSystem } from "./observed-system.ts";
import type { ClientOperation, DraftOperation, Plan } from "./plan.ts";
import type { Run } from "./result.ts";
import { isAccepted, runPlan, runWithCluster, runWithoutCluster } from "./run.ts";

/** One operation in so many gets an older state, as a client does that has been slow. */
const OPERATIONS_PER_STALE = 4;
/** By how many commands that state may lag. */
const MAX_AGE = 6;

export interface Finished {
  readonly draft: Plan;
  readonly run: Run;
  /** The plain plan that repeats `run`. A command that was refused or never made is a read. */
  readonly plan: Plan;
}

/** As `runClusterFirst`. A plain plan is spared the cluster if it fails without one. */
export function runDraft<S, R>(system: ObservedSystem<S, R>, draft: Plan): Finished {
  if (draft.orders.some((it: DraftOperation) => it.draw)) return runClusterFirst(system, draft);
  return { draft, run: runPlan(system, draft), plan: draft };
}

/** Runs a draft or a plain plan. If it fails, `runPlan` finds the same in the plain plan. */
export function runClusterFirst<S, R>(system: ObservedSystem<S, R>, draft: Plan): Finished {
  const operations: readonly DraftOperation[] = draft.orders;
  const sent = operations.map((it): ClientOperation => {
    return it.draw ? { at: it.at, client: it.client, command: null } : it;
  });
  const snapshots: string[] = [];
  const errors: unknown[] = [];
  const orders = operations.map((operation, position): DraftOperation => {
    const { at, client, draw } = operation;
    if (!draw) return operation;
    const commandNow = (): string | null => {
      try {
        const texts = draw(system.machine.restore(recent(snapshots, at)));
        if (isAccepted(system, texts.command)) sent[position] = { at, client, ...texts };
      } catch (error) {
        // Thrown here, it would pass for a failure of a server.
        errors.push(error);
      }
      return (sent[position] as ClientOperation).command;
    };
    return { at, client, command: null, commandNow };
  });
  let inCluster: Run | undefined;
  try {
    inCluster = runWithCluster(
      { ...system, onState: (it) => snapshots.push(it) },
      { ...draft, orders },
    );
  } catch (error) {
    // The checks without a cluster may know the cause.
    errors.push(error);
  }
  const plan = { ...draft, orders: sent };
  // The log has been checked, but it lacks the old shapes.
  const isDone = inCluster?.finding === null && sent.every((it) => it.oldShape === undefined);
  const run = isDone ? inCluster : (runWithoutCluster(system, plan) ?? inCluster);
  if (run === undefined || (errors.length > 0 && run.finding === null)) throw errors[0];
  return { draft, run, plan };
}

/** The snapshot that an operation gets which is planned for the time `at`. */
function recent(snapshots: readonly string[], at: number): string {
  const isStale = at % OPERATIONS_PER_STALE === 0;
  const age = isStale ? 1 + ((at / OPERATIONS_PER_STALE) % MAX_AGE) : 0;
  return snapshots[Math.max(0, snapshots.length - 1 - age)] as string;
}

/** An argument in the place of a state where there is none. Each use of it throws `complaint`. */
export function noState(complaint: string): never {
  const refuse = (): never => {
    throw new RangeError(`commands: ${complaint}`);
  };
  return new Proxy({}, { get: refuse, has: refuse, ownKeys: refuse }) as never;
}
