/**
 * The properties of a cluster, evaluated without a cache. Random runs, scripts, replay and the
 * oracle use this. The engine memoises, and must agree with it.
 */
import type { ServerId } from "../../../kernel/index.ts";
import {
  type AllViews,
  type AlwaysOver,
  committedConfiguration,
  type Invariant,
  isMajorityOfCommitted,
  logViewOf,
  type Reason,
  type ServerView,
  type Sometimes,
  sometimes,
  type Witness,
  witnessOf,
} from "../../../spec/index.ts";
import { selectedProperties } from "./property-selection.ts";
import { viewOf } from "./step-process.ts";
import type { Action, World, WorldStep } from "./world.ts";

/** The name under which a throwing kernel is reported: it contradicted itself. */
export const KERNEL_INVARIANTS = "Kernel Invariants";
/** The name under which a transition that is no step of the specification is reported. */
export const CONFORMANCE = "Conformance To The Specification";

/** What properties see of all servers. */
export function viewsOf(world: World): readonly ServerView[] {
  return world.processes.map((process, position) => {
    const config = world.configs[position];
    if (config === undefined) throw new Error("a world has a configuration for every process");
    return viewOf(config, process);
  });
}

/** Evaluates a property on one view, which is of `servers`. */
type Evaluate = <Over extends keyof AllViews>(
  property: AlwaysOver<Over>,
  servers: readonly ServerId[],
  ...view: AllViews[Over]
) => boolean;

/**
 * Whether `property` holds in the outcome of a step, with `evaluate` applied to each view. It is
 * not applied to a view that is the same in `passed`, a world in which the property holds.
 */
function holdsIn(
  property: Invariant,
  { world, steps, server, restart }: WorldStep,
  evaluate: Evaluate,
  passed?: World,
): boolean {
  const { history } = world.environment;
  const views = property.over === "step" || property.over === "history" ? [] : viewsOf(world);
  const isSame = (at: number): boolean => world.processes[at] === passed?.processes[at];
  const isSameHistory = history === passed?.environment.history;
  switch (property.over) {
    case "step":
      return steps.every((step) => evaluate(property, [step.config.id], step));
    case "restart":
      return restart === undefined || evaluate(property, [restart.config.id], restart);
    case "history": {
      const { withSessions } = world.kernel;
      return isSameHistory || evaluate(property, [server ?? "The cluster"], history, withSessions);
    }
    case "server":
      return views.every((view, at) => isSame(at) || evaluate(property, [view.id], view));
    case "cluster":
      return evaluate(property, [server ?? "The cluster"], views);
    case "pair": {
      const logs = views.map((view) => ({ id: view.id, log: logViewOf(view).log }));
      const isSettled = (i: number, j: number): boolean => i === j || (isSame(i) && isSame(j));
      return logs.every((a, i) =>
        logs.every((b, j) => isSettled(i, j) || evaluate(property, [a.id, b.id], a.log, b.log)),
      );
    }
    case "server-history":
      return views.every(
        (view, at) =>
          (isSameHistory && isSame(at)) || evaluate(property, [view.id], logViewOf(view), history),
      );
    case "quorum-history": {
      const holders = views.filter((view) =>
        evaluate(property, [view.id], logViewOf(view), history),
      );
      return isMajorityOfCommitted(
        history,
        holders.map(({ id }) => id),
      );
    }
  }
}

/**
 * The first property that the step into this world, or the world itself, violates, or null.
 * `passed` is an earlier world that satisfies them all. It only saves time.
 */
export function violationOf(
  outcome: WorldStep,
  properties = selectedProperties("all", outcome.world.kernel),
  passed?: World,
): string | null {
  if (outcome.broken !== null) return KERNEL_INVARIANTS;
  const verdict: Evaluate = (property, _, ...view) => property.holds(...view);
  return properties.find((property) => !holdsIn(property, outcome, verdict, passed))?.name ?? null;
}

/**
 * Why the last step of `run` violates `property`. The run begins at the initial state, so that the
 * explanation can refer to earlier steps.
 */
export function witnessIn(property: Invariant, run: readonly WorldStep[]): Witness | null {
  const outcome = run.at(-1);
  const found: { readonly reason: Reason; readonly servers: readonly ServerId[] }[] = [];
  const explain: Evaluate = (property, servers, ...view) => {
    const reason = property.why(...view);
    if (reason !== null) found.push({ reason, servers });
    return reason === null;
  };
  if (outcome === undefined || holdsIn(property, outcome, explain)) return null;
  const [first] = found;
  if (first === undefined) return null;
  // Where a majority must hold something, the sentence is about all who do not.
  const subjects =
    property.over === "quorum-history"
      ? [
          votersAmong(
            outcome,
            found.flatMap(({ servers }) => servers),
          ),
        ]
      : first.servers.map((id) => [id]);
  return witnessOf(
    first.reason,
    subjects,
    run.map(({ steps }) => steps),
  );
}

function votersAmong({ world }: WorldStep, names: readonly ServerId[]): readonly ServerId[] {
  const { history } = world.environment;
  const { voters } = committedConfiguration(history, history.committed.length);
  return voters.filter((id) => names.includes(id));
}

/** The names of the "sometimes" properties that `action`, with this outcome, reaches. */
export function reachedBy(
  before: World,
  action: Action,
  outcome: WorldStep,
  properties: readonly Sometimes[] = sometimes,
): readonly string[] {
  const server = (world: World): ServerView | undefined =>
    viewsOf(world).find(({ id }) => "server" in action && id === action.server);
  const reaches = (property: Sometimes): boolean => {
    if (property.over === "step") return outcome.steps.some(property.reached);
    if (property.over !== action.kind) return false;
    const view = server(property.over === "crash" ? before : outcome.world);
    return view !== undefined && property.reached(view);
  };
  return properties.filter(reaches).map(({ name }) => name);
}
