/**
 * The oracle for Progress (AG EF): builds the whole graph of fault-free continuations, then
 * computes backward reachability from the goals. States are stored whole, as text.
 */
import { configurationOf, isMember, isQuorum } from "../../../../kernel/index.ts";
import { recoveryBounds } from "../../../../model-checker/raft/liveness/recovery-protocol.ts";
import type { Bounds } from "../../../../model-checker/raft/model/bounds.ts";
import { viewsOf } from "../../../../model-checker/raft/model/evaluate.ts";
import { realKernel } from "../../../../model-checker/raft/model/kernel.ts";
import { emptyNetwork } from "../../../../model-checker/raft/model/network.ts";
import type { Up } from "../../../../model-checker/raft/model/process.ts";
import { prunedWorld } from "../../../../model-checker/raft/model/pruning.ts";
import {
  type Action,
  enabledActions,
  initialWorld,
  perform,
  type World,
} from "../../../../model-checker/raft/model/world.ts";
import { encode } from "../../../../model-checker/search/canonical.ts";
import { explore } from "../../../../model-checker/search/reference-search.ts";
import {
  type Goal,
  goals,
  NEW_COMMAND,
  quiescence,
  type RunningServer,
} from "../../../../spec/index.ts";
import { clusterModel } from "../model/cluster-model.ts";

/** Actions that need a fault or a client; the new command is proposed separately. */
const FAULTS_AND_REQUESTS: readonly Action["kind"][] = [
  "drop",
  "duplicate",
  "crash",
  "disconnect",
  "snapshot",
  "configure",
  "transfer",
  "read",
  "campaign",
];

/** The oracle's result, in the same form as the engine's statistics. */
export interface OracleAnswer {
  /** States when faults stop, and those with nothing left to do. */
  readonly demanded: number;
  readonly atRest: number;
  /** Actions on the shortest way to a state from which the goals cannot be reached, or null. */
  readonly length: number | null;
}

function keyOf(world: World): string {
  // As in the engine, counts of silence that the kernel ignores make no other state.
  const { processes, network } = prunedWorld(world);
  return encode([processes, network.messages.map(encode).sort()]);
}

/** The treatment of messages that are in flight when faults stop. */
type InFlightPolicy = "is lost" | "arrives";

/** `world` when its faults stop: everybody is up. */
function healed(world: World, policy: InFlightPolicy): World {
  const bounds = {
    ...recoveryBounds(world.bounds),
    messages: Number.POSITIVE_INFINITY,
    proposals: Number.POSITIVE_INFINITY,
  };
  const network = policy === "arrives" ? world.network : emptyNetwork(bounds.network);
  let after: World = { ...world, bounds, network };
  for (const { id, kind } of world.processes) {
    if (kind !== "down") continue;
    const outcome = perform(after, { kind: "restart", server: id });
    if ("refused" in outcome) throw new Error(outcome.refused);
    after = outcome.world;
  }
  return after;
}

function runningIn(world: World): readonly Up[] {
  return world.processes.filter((process) => process.kind === "up");
}

function isMemberFor(leader: Up, id: string): boolean {
  return isMember(configurationOf(leader.state), id);
}

/** The leader of the latest term, if no member of its configuration is in a later one. */
function leaderIn(world: World): Up | undefined {
  const running = runningIn(world);
  const isAhead = (leader: Up): boolean =>
    running.every(
      ({ id, state }) => state.currentTerm <= leader.state.currentTerm || !isMemberFor(leader, id),
    );
  return running
    .filter((up) => up.state.role.kind === "leader" && isAhead(up))
    .sort((x, y) => y.state.currentTerm - x.state.currentTerm)[0];
}

function holds(world: World, demanded: readonly Goal[]): boolean {
  const views = viewsOf(world) as readonly RunningServer[];
  const up = leaderIn(world);
  const leader = views.find(({ id }) => id === up?.id);
  const members = views.filter(({ id }) => up && (id === up.id || isMemberFor(up, id)));
  return demanded.every((goal) =>
    goal.over === "server"
      ? views.every(goal.holds)
      : leader !== undefined && members.every((view) => goal.holds(view, leader)),
  );
}

/** Everything that can happen without faults while messages and disks are faster than timers. */
function waysOn(world: World): readonly World[] {
  const actions = enabledActions(world).flatMap((action): readonly Action[] => {
    return FAULTS_AND_REQUESTS.includes(action.kind) ? [] : [action];
  });
  const isBusy = ({ kind }: Action): boolean => kind === "deliver" || kind === "flush";
  const busy = actions.filter(isBusy);
  const chosen = busy.length > 0 ? busy : actions.flatMap((action) => timersOf(world, action));
  return chosen.flatMap((action) => {
    const outcome = perform(world, action);
    if ("refused" in outcome || outcome.broken !== null) return [];
    return isHeldBack(world, action, outcome.world) ? [] : [outcome.world];
  });
}

function timersOf(world: World, action: Action): readonly Action[] {
  if (action.kind === "propose") {
    const { state } = runningIn(world).find(({ id }) => id === action.server) as Up;
    const isDue = holds(world, quiescence) && !hasNew(state);
    return isDue ? [{ ...action, command: NEW_COMMAND }] : [];
  }
  return [action];
}

function hasNew({ log, currentTerm }: Up["state"]): boolean {
  const command = encode({ kind: "command", command: NEW_COMMAND });
  return encode(log).includes(`"payload":${command},"term":${currentTerm}`);
}

/** Whether heartbeats, or the answers to them, keep this timeout from happening. */
function isHeldBack(before: World, action: Action, after: World): boolean {
  if (action.kind !== "timeout" && action.kind !== "minimum-timeout") return false;
  const leadersIn = (world: World) =>
    runningIn(world).filter((it) => it.state.role.kind === "leader");
  const leads = (world: World) => leadersIn(world).some(({ id }) => id === action.server);
  if (leads(before) && leads(after)) return false;
  return leadersIn(before).some((leader) => {
    const { id, state } = leader;
    const reached = runningIn(before).flatMap((it) =>
      it.state.currentTerm > state.currentTerm ? [] : [it.id],
    );
    if (id === action.server) return isQuorum(configurationOf(state), reached);
    return reached.includes(action.server) && isMemberFor(leader, action.server);
  });
}

/** The starts from which no way leads to the goals. */
function stuckAmong(starts: ReadonlyMap<string, World>): ReadonlySet<string> {
  const worlds = new Map(starts);
  const into = new Map<string, string[]>();
  const reaching: string[] = [];
  // A map visits what is added to it on the way.
  for (const [key, world] of worlds) {
    if (holds(world, goals)) reaching.push(key);
    for (const next of waysOn(world)) {
      const nextKey = keyOf(next);
      into.set(nextKey, [...(into.get(nextKey) ?? []), key]);
      if (!worlds.has(nextKey)) worlds.set(nextKey, next);
    }
  }
  const reach = new Set<string>();
  for (let key = reaching.pop(); key !== undefined; key = reaching.pop()) {
    if (reach.has(key)) continue;
    reach.add(key);
    reaching.push(...(into.get(key) ?? []));
  }
  return new Set([...starts.keys()].filter((key) => !reach.has(key)));
}

/** Decides Progress for all states within `bounds`, whatever else is violated. */
export function decideByReference(
  bounds: Bounds,
  policy: InFlightPolicy = "is lost",
  kernel = realKernel,
): OracleAnswer {
  const model = clusterModel(bounds, false, initialWorld(bounds, kernel));
  const starts = new Map<string, World>();
  explore({
    ...model,
    violation: ({ world }) => {
      const start = healed(world, policy);
      starts.set(keyOf(start), start);
      return null;
    },
  });
  const stuck = stuckAmong(starts);
  const isStuck = ({ world }: { readonly world: World }): boolean => {
    return stuck.has(keyOf(healed(world, policy)));
  };
  const { violation } = explore({
    ...model,
    violation: (visit) => (isStuck(visit) ? "Progress" : null),
  });
  return {
    demanded: starts.size,
    atRest: [...starts.values()].filter((world) => holds(world, quiescence)).length,
    length: violation?.steps.length ?? null,
  };
}
