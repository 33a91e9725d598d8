/** Progress: once faults have ended, a leader commits a new command, and every voter applies it. */
import { counted } from "../../../lib/text/format.ts";
import type { LiveCluster } from "./live-cluster.ts";
import type { LiveStep } from "./live-run.ts";
import type { Violation } from "./properties.ts";
import { indexedEntries, lastIndexOf } from "./views.ts";
import type { View } from "./wire.ts";

export const PROGRESS = "Progress";
/** The number of the first command of an ending. The bounds allow no proposal of that number. */
export const FIRST_PROBE = 1001;

/** No check can tell which of the two is at fault. */
const UNAPPLIED =
  "The new command is committed: either the library does not apply it, " +
  "or the adapter leaves it out of `applied`";

type Cluster = Pick<LiveCluster, "views" | "setup" | "steps">;

/** The leader of the highest term that has one. */
export function leaderOf(views: ReadonlyMap<string, View>): string | null {
  const leaders = [...views].filter(([, { role }]) => role === "leader");
  return leaders.sort(([, a], [, b]) => b.term - a.term)[0]?.[0] ?? null;
}

/** The leader and those of its voters that have applied no command of the ending. */
export function laggardsOf({ views, setup }: Cluster, leader: string): readonly string[] {
  const founders = [...views.keys()].slice(0, setup.servers);
  const voters = setup.hasChanges ? (views.get(leader)?.voters ?? []) : founders;
  return [...views]
    .filter(([name]) => name === leader || voters.includes(name))
    .filter(([, { applied }]) => !applied.some(isProbe))
    .map(([name]) => name);
}

/** Why the cluster has not recovered in the steps from `endingAt`, or null. */
export function stuckIn(cluster: Cluster, endingAt: number): Violation | null {
  const { views, steps } = cluster;
  const ending = steps.slice(endingAt);
  const count = (kind: string): number =>
    ending.filter(({ action }) => action.kind === "input" && action.input.kind === kind).length;
  const state = (name: string): string => `${name} ${stateText(views.get(name) as View)}`;
  const leader = leaderOf(views);
  const laggards = leader === null ? [...views.keys()] : laggardsOf(cluster, leader);
  const [first] = laggards;
  if (first === undefined) return null;
  const isAtLeader = leader === null || laggards.includes(leader);
  const what =
    leader === null
      ? "no leader lasts"
      : isAtLeader
        ? `the leader ${leader} applies no new command`
        : `${first} does not catch up with the leader ${leader}`;
  const shown = isAtLeader ? [...views.keys()] : [first, leader];
  const timers = ["timeout", "heartbeat"].map((kind) => counted(count(kind), kind)).join(" and ");
  const explanation = [
    `${what}, after ${timers} without a fault`,
    shown.map(state).join("; "),
    ...(laggards.some((it) => hasCommittedProbe(views.get(it) as View)) ? [UNAPPLIED] : []),
    repeatsIn(ending, isAtLeader ? null : first),
  ].join(". ");
  return { property: PROGRESS, explanation };
}

function isProbe(command: string | null): boolean {
  return Number(command?.slice(1)) >= FIRST_PROBE;
}

function hasCommittedProbe(view: View): boolean {
  return indexedEntries(view).some(([index, it]) => index <= view.commit && isProbe(it.command));
}

function stateText(view: View): string {
  const { role, term, commit, applied } = view;
  return (
    `is ${role} in term ${term}, with last index ${lastIndexOf(view)}, commit index ${commit} ` +
    `and ${counted(applied.length, "applied command")}`
  );
}

/** The messages that come again and again in the second half of `ending`: all, or of `server`. */
function repeatsIn(ending: readonly LiveStep[], server: string | null): string {
  const late = ending.slice(ending.length >> 1).flatMap(({ action }) => {
    const isShown = action.kind !== "input" && [null, action.from, action.to].includes(server);
    return isShown ? [action] : [];
  });
  const repeated = [...Map.groupBy(late, ({ message }) => message.body.kind)]
    .filter(([, all]) => all.length > 1)
    .map(([kind, all]) => {
      const [senders, receivers] = (["from", "to"] as const).map((end) =>
        [...new Set(all.map((it) => it[end]))].sort().join(", "),
      );
      return `${kind} from ${senders} to ${receivers}`;
    });
  return repeated.length === 0 ? "No message repeats" : `These repeat: ${repeated.join("; ")}`;
}
