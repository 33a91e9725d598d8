/** The actions that a user can take on a server, with their labels and keys. */
import type { ServerId } from "../../kernel/index.ts";
import type { Process } from "../../model-checker/raft/model/process.ts";
import {
  type Action,
  enabledActions,
  type PLAIN_ACTIONS,
  perform,
  type Refusal,
  type ServerAction,
  type World,
} from "../../model-checker/raft/model/world.ts";
import { summarizeStep } from "../../model-checker/raft/trace/render/step-summary.ts";

export interface UserAction {
  readonly kind: ServerAction["kind"] | "partition";
  readonly label: string;
  /** The key that does it to the chosen server. */
  readonly key: string | null;
  readonly action: Action | Refusal;
}

/** Actions on one server, in the order of the menu. */
const PLAIN: Readonly<
  Partial<Record<ServerAction["kind"], readonly [label: string, key: string | null]>>
> = {
  propose: ["store", "s"],
  read: ["read", "r"],
  timeout: ["time out", "t"],
  heartbeat: ["send heartbeats", "h"],
  "minimum-timeout": ["forget the leader", "f"],
  "lease-timeout": ["let its lease end", "l"],
  flush: ["complete its write", "w"],
  snapshot: ["take a snapshot", "p"],
  campaign: ["campaign on request", "g"],
  crash: ["crash", "c"],
  restart: ["restart", "c"],
};

/** Actions that name a peer. */
const WITH_PEER: Readonly<Partial<Record<ServerAction["kind"], string>>> = {
  transfer: "transfer leadership to",
  disconnect: "lose the connection to",
  "snapshot-sent": "report the snapshot sent to",
  "snapshot-failed": "report the snapshot failed to",
};

function processOf(world: World, id: ServerId): Process | undefined {
  return world.processes.find((process) => process.id === id);
}

/** The next command or read that nobody has asked for yet. */
function nextName({ environment }: World, kind: "propose" | "read"): string {
  if (kind === "read") return `r${environment.history.reads.length + 1}`;
  return String.fromCharCode(97 + (environment.budget.proposals % 26));
}

function plainAction(world: World, kind: ServerAction["kind"], server: ServerId): Action {
  if (kind === "propose") return { kind, server, command: nextName(world, kind) };
  if (kind === "read") return { kind, server, read: nextName(world, kind) };
  return { kind: kind as (typeof PLAIN_ACTIONS)[number], server };
}

/** The actions without a peer, enabled or not. */
export function userActionsFor(world: World, id: ServerId): readonly UserAction[] {
  const isDown = processOf(world, id)?.kind === "down";
  return Object.entries(PLAIN).flatMap(([name, [label, key]]) => {
    const kind = name as ServerAction["kind"];
    if (kind === (isDown ? "crash" : "restart")) return [];
    const action = plainAction(world, kind, id);
    const what = kind === "propose" ? `${label} ${nextName(world, kind)}` : label;
    return [{ kind, label: what, key, action }];
  });
}

/** The enabled actions that name a peer. */
export function peerActions(world: World, id: ServerId): readonly UserAction[] {
  return enabledActions(world).flatMap((action) => {
    if (!("peer" in action) || action.server !== id) return [];
    const label = `${WITH_PEER[action.kind]} ${action.peer}`;
    return [{ kind: action.kind, label, key: null, action }];
  });
}

/** The actions that get a button of their own. */
export function primaryActions(world: World, id: ServerId): readonly UserAction[] {
  const process = processOf(world, id);
  const kinds =
    process?.kind === "down"
      ? ["restart"]
      : process?.state.role.kind === "leader"
        ? ["propose"]
        : ["timeout"];
  return userActionsFor(world, id).filter(({ kind }) => kinds.includes(kind));
}

/** Why the action would be refused or ignored, or null. */
export function disabledReason(world: World, action: Action | Refusal): string | null {
  const outcome = "refused" in action ? action : perform(world, action);
  if ("refused" in outcome) return outcome.refused;
  const { phrases, isIgnored } = summarizeStep(world, outcome);
  return isIgnored ? (phrases[0] ?? "").replace("ignores it: ", "") : null;
}

type Groups = readonly (readonly ServerId[])[];

/** The sides of a partition from small to large. Of equal sides, the last counts as the largest. */
function sidesOf({ network, configs }: World): Groups {
  return (
    network.partition?.toSorted((a, b) => a.length - b.length) ?? [configs.map(({ id }) => id)]
  );
}

/** The servers outside the largest side of a partition. */
export function isolatedServers(world: World): readonly ServerId[] {
  return sidesOf(world).slice(0, -1).flat();
}

/** Cuts a server off from all others, or joins it to the largest side. No other server moves. */
export function toggleIsolation(world: World, id: ServerId): Action | Refusal {
  const sides = sidesOf(world).map((side) => side.filter((it) => it !== id));
  const largest = sides.pop() ?? [];
  const isOff = isolatedServers(world).includes(id);
  if (largest.length === 0) return { refused: `${id} reaches nobody anyway`, outOfBounds: false };
  const moved = isOff ? [[...largest, id].sort()] : [[id], largest];
  const groups = [...sides.filter((side) => side.length > 0), ...moved];
  return groups.length === 1 ? { kind: "heal" } : { kind: "partition", groups };
}
