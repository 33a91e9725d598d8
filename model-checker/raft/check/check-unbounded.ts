/** Safety of a cluster for any number of messages, duplicates, losses and crashes. */
import type { Message } from "../../../kernel/index.ts";
import type { AnyProtocol } from "../../engine/auxiliary-state.ts";
import { planOf } from "../../engine/plan.ts";
import { encode } from "../../search/canonical.ts";
import { Run } from "../../search/run-search.ts";
import { decide, type UnboundedOutcome } from "../../unbounded/decide.ts";
import type { Partitioning } from "../../unbounded/partitioning.ts";
import type { AnyAction } from "../../unbounded/shrink-run.ts";
import { CONFORMANCE, firstNonconformance } from "../conformance/contract.ts";
import type { Bounds } from "../model/bounds.ts";
import { violationOf } from "../model/evaluate.ts";
import { featuresOff } from "../model/omissions.ts";
import type { PossibleEvent } from "../model/possible-events.ts";
import { type PropertySelection, selectedProperties } from "../model/property-selection.ts";
import { type Action, perform, serverActionOf, type WorldStep } from "../model/world.ts";
import { formatAction } from "../trace/schedule.ts";
import type { Counterexample } from "../trace/trace.ts";
import { KERNEL_THROWS, propertyOfKey, violatedProperty } from "./cluster-protocol.ts";
import { type PassedCalls, ReductionError } from "./kernel-contract.ts";
import { BEYOND_A_THROW } from "./property-results.ts";
import type { CheckRequest } from "./result.ts";
import { type Claim, claimOf } from "./unbounded-claim.ts";
import { isHeld, lifted, raftPartitioning, unboundedCluster } from "./unbounded-cluster.ts";

/** The outcome of `checkUnbounded`. */
export interface UnboundedResult extends UnboundedOutcome {
  /** What the verdict covers: a lifted bound is `Infinity`. */
  readonly bounds: Bounds;
  /** Actions of the schedule that the search started from. */
  readonly prefix: number;
  readonly selection: PropertySelection;
  /** Whether every local transition was compared with `tla/Raft.tla`. */
  readonly conformance: boolean;
  readonly symmetry: boolean;
  /** Present if symmetry was turned off for the kernel: a call that depends on server names. */
  readonly asymmetry?: string;
  /** Present if pruning was turned off for the kernel: a call that reads what it leaves out. */
  readonly unpruned?: string;
  /** The features that the bounds turn off, such as `snapshots`. Every check sets it. */
  readonly featuresOff?: readonly string[];
  /** The situations that had to be reached by a concrete run. */
  readonly witnesses: readonly string[];
  /** After `violated`: a run within finite bounds, which `replay` accepts. */
  readonly trace: Counterexample | null;
}

/**
 * As `check`, without the bounds on messages and duplications, and without that on crashes if it
 * allows one. Servers, terms, log and clients' requests stay bounded. `maxStates` counts boxes.
 * @throws RangeError for options that make no sense, or that need the bounded search.
 */
export function checkUnbounded(request: CheckRequest): Promise<UnboundedResult> {
  return checkUnboundedWith(new Map(), request);
}

/** As `checkUnbounded`. It notes in `passed` the calls of the kernel that it has tested. */
export async function checkUnboundedWith(
  passed: PassedCalls,
  request: CheckRequest,
): Promise<UnboundedResult> {
  const claim = await claimOf(request, request?.symmetry ?? true, passed);
  const withoutReduction = async (breach: Error): Promise<UnboundedResult> => {
    if (!(breach instanceof ReductionError)) throw breach;
    const result = await checkUnboundedWith(passed, { ...request, ...breach.without });
    return { ...result, ...breach.note };
  };
  const { contract, options } = claim;
  let result: UnboundedResult;
  try {
    result = await search(claim);
  } catch (error) {
    return withoutReduction((await contract.test(options)).breach ?? (error as Error));
  }
  // A violation is confirmed by a run. A false alarm may come from a breach, too.
  if (result.verdict === "violated" || result.verdict === "limit") return result;
  const { breach, stoppedBy, seconds } = await contract.test(options, result.seconds);
  if (breach !== null) return withoutReduction(breach);
  const stopped = stoppedBy && ({ verdict: "limit", stoppedBy, certificate: null } as const);
  return { ...result, ...stopped, seconds: result.seconds + seconds };
}

async function search(claim: Claim): Promise<UnboundedResult> {
  const { options, bounds, start, contract, protocol } = claim;
  const { symmetry = true, properties: selection = "all", witnesses = [] } = options;
  const cluster = unboundedCluster(protocol, contract.world.kernel, bounds) as AnyProtocol;
  const task = planOf(cluster, { network: "unordered-duplicating" }, { symmetry });
  // As in the bounded search, a start after a prefix sees too little to demand every situation.
  const situations = options.from === undefined ? Object.keys(protocol.sometimes ?? {}) : witnesses;
  const about = { bounds: lifted(bounds), prefix: start.schedule.length, selection, witnesses };
  const common = {
    ...about,
    conformance: claim.conformance !== null,
    symmetry,
    featuresOff: featuresOff(about.bounds),
  };
  if (start.violation !== null) return { ...violatedAtOnce(claim, start.violation), ...common };
  const outcome = await decide(
    {
      task,
      partitioning: raftPartitioning(bounds) as Partitioning<unknown, unknown>,
      witnesses: situations.filter((name) => name !== KERNEL_THROWS),
      confirm: (actions) => counterexampleOf(claim, actions),
      isRun: (actions) => performed(claim, actions) !== null,
    },
    new Run(options),
    options,
  );
  const result = { ...outcome, ...common, alarm: outcome.alarm && violatedProperty(outcome.alarm) };
  if (outcome.verdict !== "verified") return result;
  const mayThrow =
    selection === "end-to-end" && !task.transitions.evaluator.unreached().includes(KERNEL_THROWS);
  const unreached = [...new Set(outcome.unreached.map(propertyOfKey))];
  return { ...result, unreached: mayThrow ? [...unreached, BEYOND_A_THROW] : unreached };
}

function violatedAtOnce(
  { start, options: { properties = "all" } }: Claim,
  property: string,
): UnboundedOutcome & { readonly trace: Counterexample } {
  const { replayBounds: bounds, schedule } = start;
  const trace = { bounds, property, schedule, ...(properties === "all" ? {} : { properties }) };
  const counts = { boxes: 0, localStates: 0, localTransitions: 0, seconds: 0, peakMemoryBytes: 0 };
  const nothing = { stoppedBy: null, unreached: [], certificate: null };
  return { verdict: "violated", alarm: property, ...counts, ...nothing, trace };
}

/** A step of the world with its line of the schedule. */
type Performed = WorldStep & { readonly line: string };

/** The run in the reference semantics, or null if it is none there. */
function performed({ start }: Claim, run: readonly AnyAction[]): readonly Performed[] | null {
  let world = { ...start.world, bounds: lifted(start.world.bounds) };
  const steps: Performed[] = [];
  for (const action of worldActions(run)) {
    const outcome = perform(world, action);
    if ("refused" in outcome) return null;
    steps.push({ ...outcome, line: formatAction(world, action) });
    world = outcome.world;
  }
  return steps;
}

/** A message that arrives again later is duplicated. The world releases held sends by itself. */
function worldActions(run: readonly AnyAction[]): readonly Action[] {
  const texts = run.map(encode);
  return run.flatMap((action, at): readonly Action[] => {
    if (action.kind === "input") {
      return [serverActionOf((action.input as PossibleEvent).event, action.name)];
    }
    if (action.kind !== "deliver") throw new Error(`a cluster does not ${action.kind}`);
    if (isHeld(action.message)) return [];
    const kind = texts.includes(texts[at] as string, at + 1) ? "duplicate" : "deliver";
    return [{ kind, message: action.message as Message }];
  });
}

/**
 * The run up to its first violation in the reference semantics, within the bounds that it needs.
 */
function counterexampleOf(claim: Claim, run: readonly AnyAction[]): Counterexample | null {
  const { start, conformance, options } = claim;
  const { properties = "all" } = options;
  const steps = performed(claim, run) ?? [];
  for (const [at, step] of steps.entries()) {
    const conforms = firstNonconformance(conformance, step.serverSteps) === null;
    const property =
      violationOf(step, selectedProperties(properties, step.world.kernel)) ??
      (conforms ? null : CONFORMANCE);
    if (property === null) continue;
    const taken = steps.slice(0, at + 1);
    const { budget } = step.world.environment;
    const inFlight = taken.map(({ world }) => world.network.messages.length);
    const { replayBounds: usual } = start;
    const bounds = {
      ...usual,
      messages: Math.max(usual.messages, ...inFlight),
      duplications: Math.max(usual.duplications, budget.duplications),
      crashes: Math.max(usual.crashes, budget.crashes),
    };
    const schedule = [...start.schedule, ...taken.map(({ line }) => line)];
    return { bounds, property, schedule, ...(properties === "all" ? {} : { properties }) };
  }
  return null;
}
