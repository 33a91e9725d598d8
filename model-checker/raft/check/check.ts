import type { Message } from "../../../kernel/index.ts";
import { expectedCollisions } from "../../../tables/visited.ts";
import type { AnyProtocol } from "../../engine/auxiliary-state.ts";
import { THROWN } from "../../protocol/reference-model.ts";
import type { Planned } from "../../protocol-check/plan.ts";
import { driven, ProtocolSearch } from "../../protocol-check/protocol-search.ts";
import { CheckpointError } from "../../search/checkpoint.ts";
import { Run } from "../../search/run-search.ts";
import {
  actionProperty,
  CONFORMANCE,
  type Conformance,
  type ConformanceFigures,
} from "../conformance/contract.ts";
import { FairProgressCheck } from "../liveness/fair-progress.ts";
import { ProgressCheck } from "../liveness/progress-check.ts";
import type { Bounds } from "../model/bounds.ts";
import { clusterProtocol, networkBounds, propertyOfKey } from "../model/cluster-protocol.ts";
import { cutOffRules } from "../model/cut-off-rules.ts";
import { KERNEL_INVARIANTS } from "../model/evaluate.ts";
import { realKernel } from "../model/kernel.ts";
import type { PossibleEvent } from "../model/possible-events.ts";
import { type PropertySelection, selectedKernel } from "../model/property-selection.ts";
import { permutations } from "../model/symmetry.ts";
import { type Action, perform, serverActionOf } from "../model/world.ts";
import { type Start, startAfter, startOf } from "../trace/prefix.ts";
import { formatAction } from "../trace/schedule.ts";
import type { Counterexample } from "../trace/trace.ts";
import { optionsOf } from "./check-options.ts";
import { KernelContract } from "./kernel-contract.ts";
import { propertyResults } from "./property-results.ts";
import type { CheckOptions, CheckRequest, CheckResult } from "./result.ts";

/** The kernel takes longer than most protocols, above all where each step is compared. */
const CALLS = { manyStates: 3_000_000, statesPerCall: 100 };

export { validateCheckOptions, validateProperties } from "./check-options.ts";

/**
 * Visits what is within the bounds and evaluates every property of `spec/`. Throws `RangeError` for
 * options that make no sense, or cannot be checked exhaustively, and `ProtocolError` for a kernel
 * that is not deterministic. One that tells servers apart by name is checked without symmetry.
 */
export async function check(request: CheckRequest): Promise<CheckResult> {
  const options = optionsOf(request);
  const { bounds, conform = false } = options;
  const conformance = conform === true ? await conformanceFor(bounds) : conform || null;
  const search = (): Promise<CheckResult> =>
    guardedSearch(begin(options, conformance), options, conformance);
  try {
    return await search();
  } catch (error) {
    if (error instanceof CheckpointError && options.checkpoint?.discard?.()) return search();
    throw error;
  }
}

/** A counterexample is replayed, but `exhausted` is worth only as much as the kernel's contract. */
async function guardedSearch(
  begun: Start,
  options: CheckOptions,
  conformance: Conformance | null,
): Promise<CheckResult> {
  const { checkpoint: _, ...others } = options;
  const contract = begun.world.kernel === realKernel ? null : new KernelContract();
  const result = await searchFrom(begun, options, conformance, contract);
  if (contract === null || result.verdict !== "exhausted") return result;
  const breach = await contract.breach(begun.world, result.symmetry);
  if (breach === null) return result;
  if (!result.symmetry) throw breach;
  return guardedSearch(begun, { ...others, symmetry: false }, conformance);
}

/** Where the exploration starts. Throws `RangeError` where the schedule before it has a fault. */
function begin(options: CheckOptions, conformance: Conformance | null): Start {
  const { bounds, kernel = realKernel, from, properties } = options;
  if (from === undefined) return startOf(bounds, selectedKernel(kernel, properties));
  const begun = startAfter(from, bounds, kernel, conformance, properties);
  if ("fault" in begun) throw new RangeError(`line ${begun.line}: ${begun.fault}`);
  return begun;
}

/** Loaded only if asked for: it reads the specification, with packages of its own. */
async function conformanceFor(bounds: Bounds): Promise<Conformance> {
  const { loadConformance } = await import("../conformance/conformance.ts");
  return loadConformance(bounds);
}

/** Visits what can follow from `begun`. */
async function searchFrom(
  begun: Start,
  options: CheckOptions,
  conformance: Conformance | null,
  contract: KernelContract | null,
): Promise<CheckResult> {
  const { bounds, symmetry = true, exact = false, progress = false, fair = false } = options;
  if ((progress !== false || fair) && options.checkpoint !== undefined) {
    throw new CheckpointError("a search for progress cannot be kept");
  }
  const recovery = progress === false ? null : recoveryOf(begun, options);
  const { world } = begun;
  const inevitable = fair ? new FairProgressCheck(world.kernel, bounds, options.maxStates) : null;
  const { properties: selection = "all", witnesses = [] } = options;
  const demands = { ...options, conformance, recovery, inevitable, safety: progress !== "only" };
  const cluster = clusterProtocol(world, demands) as AnyProtocol;
  const protocol = contract?.recording(cluster) ?? cluster;
  const tuned = { ...options, ...CALLS, isGenerous: true };
  const search = new ProtocolSearch(protocol, networkBounds(bounds), tuned, cutOffRules(world));
  const run = new Run(options);
  const isFull = (): boolean => (recovery?.isFull || inevitable?.isFull) ?? false;
  if (begun.violation !== null) await search.end();
  const reason = begun.violation === null ? await driven(search, run, isFull) : null;
  const stoppedBy = isFull() ? "recovery" : reason;
  const found = begun.violation === null ? search.found() : { property: begun.violation, path: [] };
  const trace = found && counterexample(begun, found, selection);
  if (found !== null && trace === null) {
    if (!search.isReduced) throw new Error("engine and world differ on a violation");
    // It needs more room in the network than there is. Only a search of every state can tell.
    const { checkpoint: _, ...others } = options;
    return searchFrom(begun, { ...others, reduce: false }, conformance, contract);
  }
  const missed = new Set(search.unreached());
  const reached = Object.keys(protocol.sometimes ?? {}).filter((name) => !missed.has(name));
  const strays = trace?.property === CONFORMANCE ? 1 : 0;
  const figures = conformance && figuresOf(conformance, missed, search.looksAhead ? strays : null);
  const properties = propertyResults(
    options,
    new Set([...begun.reached.filter((name) => !witnesses.includes(name)), ...reached]),
    trace?.property ?? null,
    figures,
  );
  return {
    verdict: trace !== null ? "violated" : stoppedBy === null ? "exhausted" : "limit",
    stoppedBy: trace === null ? stoppedBy : null,
    distinct: search.distinct,
    generated: search.generated,
    depth: search.depth,
    kernelCalls: search.calls,
    localStates: search.localStates,
    localTransitions: search.localTransitions,
    seconds: run.seconds,
    expectedCollisions: exact ? 0 : expectedCollisions(search.distinct),
    peakMemoryBytes: run.peakMemoryBytes,
    exact,
    symmetry,
    isReduced: search.isReduced,
    bounds,
    prefix: begun.schedule.length,
    selection,
    properties,
    witnesses,
    cutOff: trace === null && stoppedBy === null ? search.cutOff : null,
    unreached: properties.filter((it) => it.result === "unreached").map(({ name }) => name),
    conformance: figures,
    progress: recovery?.figures ?? null,
    trace,
  };
}

function recoveryOf(
  { world }: Start,
  { symmetry = true, exact = false, maxStates }: CheckOptions,
): ProgressCheck {
  const group = permutations(world.bounds).slice(0, symmetry ? undefined : 1);
  return new ProgressCheck(world.kernel, world.bounds, group, exact, maxStates);
}

/**
 * What was compared with the specification, where the actions `missed` were never taken. If steps
 * were compared that may be in no run, then only `strays` of those that do not conform count.
 */
function figuresOf(
  { figures }: Conformance,
  missed: ReadonlySet<string>,
  strays: number | null,
): ConformanceFigures {
  const isTaken = (name: string): boolean => !missed.has(actionProperty(name));
  return {
    ...figures,
    transitions: strays === null ? figures.transitions : figures.conforming + strays,
    actionsExercised: figures.actionsExercised.filter(isTaken),
    actionsNeverExercised: [
      ...figures.actionsNeverExercised,
      ...figures.actionsExercised.filter((name) => !isTaken(name)),
    ],
  };
}

/** The path as a schedule: every action runs once more, in the plain world. Null: it cannot. */
function counterexample(
  begun: Start,
  { property, path }: NonNullable<ReturnType<ProtocolSearch["found"]>>,
  properties: PropertySelection,
): Counterexample | null {
  let { world } = begun;
  const schedule = [...begun.schedule];
  for (const { action } of path) {
    const inWorld = actionOf(action);
    const outcome = perform(world, inWorld);
    if ("refused" in outcome) return null;
    schedule.push(formatAction(world, inWorld));
    world = outcome.world;
  }
  return {
    bounds: begun.replayBounds,
    property: property.startsWith(THROWN) ? KERNEL_INVARIANTS : propertyOfKey(property),
    ...(properties === "all" ? {} : { properties }),
    schedule,
  };
}

function actionOf(action: Planned["action"]): Action {
  switch (action.kind) {
    case "input":
      return serverActionOf((action.input as PossibleEvent).event, action.name);
    case "lose":
      return { kind: "drop", message: action.message as Message };
    case "deliver":
    case "duplicate":
      return { kind: action.kind, message: action.message as Message };
    default:
      throw new Error(`a cluster does not ${action.kind}`);
  }
}
