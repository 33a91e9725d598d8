/** Visits every state of a cluster of a library's servers, within bounds. */
import type { AnyProtocol } from "../../engine/auxiliary-state.ts";
import { ProtocolSearch, runToEnd, type SearchOptions } from "../../engine/protocol-search.ts";
import { Overrun } from "../../protocol-check/overrun.ts";
import { type Limits, Run } from "../../search/run-search.ts";
import type { Action } from "./actions.ts";
import type { AdapterBounds, Setup } from "./bounds.ts";
import { clusterProtocol, protocolBoundsOf } from "./cluster-protocol.ts";
import { actionText } from "./format.ts";
import { refusingImpossibleViews } from "./impossible-views.ts";
import type { LiveRun } from "./live-run.ts";
import { LocalStates } from "./local-states.ts";
import { assertReproducible, clusterAfter } from "./replay.ts";
import { type AdapterResult, checkedProperties, coverageOf } from "./result.ts";
import { tryAdapter, withTrial } from "./trial-run.ts";
import { validateDigest } from "./validation-walks.ts";
import { type Adapter, AdapterError } from "./wire.ts";

/** @throws AdapterError in place of any verdict, if the adapter misbehaves. */
export async function checkExhaustively(
  given: Adapter,
  setup: Setup,
  bounds: AdapterBounds,
  options: Limits & Pick<SearchOptions, "symmetry" | "exact" | "spill"> = {},
): Promise<AdapterResult> {
  const run = new Run(options);
  const adapter = refusingImpossibleViews(given);
  const trial = tryAdapter(adapter, setup, true);
  const overrun = new Overrun(run, options);
  const symmetry =
    options.symmetry !== false &&
    setup.supports.includes("symmetry") &&
    !setup.hasChanges &&
    setup.joining === 0;
  const table = new LocalStates(adapter, setup, symmetry);
  const cluster = clusterProtocol(table, setup, bounds);
  // The engine takes an exception in a step for a violation, and stops.
  const errors: unknown[] = [];
  const step: typeof cluster.step = (...parts) => {
    overrun.onCall("step");
    try {
      return cluster.step(...parts);
    } catch (error) {
      errors.push(error);
      throw error;
    }
  };
  const protocol = { ...cluster, step } as unknown as AnyProtocol;
  // The bisimulation quotient and threads need all local transitions in advance, also unreachable
  // ones. Through an adapter these cost more than they save.
  const tuned = { ...options, symmetry, reduce: false, threads: 1 };
  const search = new ProtocolSearch(protocol, protocolBoundsOf(bounds), tuned);
  const stoppedBy = await overrun
    .during(() => runToEnd(search, run))
    .catch((error: unknown) => {
      errors.push(error);
      return null;
    });
  if (errors.length > 0) {
    // An incomplete digest may show first as a lack of symmetry. The walks tell the two apart.
    validateDigest(table);
    throw errors[0];
  }
  const actions = overrun.hasHappened ? undefined : search.found()?.path.map((it) => it.action);
  const counterexample = actions ? confirmed(table, setup, actions as Action[]) : null;
  const validationWalks = actions || stoppedBy === "interrupted" ? 0 : validateDigest(table);
  const { distinct: states, depth, mostUnsent } = search;
  const unreached = search.unreached();
  const gap = `a step that sends ${mostUnsent} messages cannot happen (--messages)`;
  const result: AdapterResult = {
    verdict: actions ? "violated" : stoppedBy === null ? "exhausted" : "limit",
    stoppedBy: actions ? null : stoppedBy,
    counterexample,
    ...{ bounds, drawn: [], properties: checkedProperties([{ bounds, setup }], false) },
    ...coverageOf([{ bounds, setup }], (name) => !unreached.includes(name)),
    gaps: mostUnsent > bounds.messages ? [gap] : [],
    seconds: run.seconds,
    figures: {
      states,
      depth,
      localStates: table.states.length,
      validationWalks,
      symmetry,
      assumesSymmetry: table.assumesSymmetry,
    },
  };
  return withTrial(result, adapter, trial);
}

/** The counterexample on live servers, where no digest and no symmetry can falsify it. */
function confirmed(table: LocalStates, setup: Setup, actions: readonly Action[]): LiveRun {
  const { run } = clusterAfter(table.adapter, setup, actions, "exact");
  assertReproducible(table.adapter, run);
  if (run.violation !== null) return run;
  validateDigest(table);
  throw new AdapterError(
    "the search found a violation that live servers do not repeat. Its digest omits state, or " +
      `its servers share some.\n  ${actions.map((action) => actionText(action)).join("\n  ")}`,
  );
}
