/** When a leader tells its followers of a commit that no later entry carries to them. */
import { lastIndex, type State } from "../kernel/index.ts";
import type { KernelStep } from "./inputs.ts";

/** A client that writes again at once makes the heartbeat needless. */
const LINGER_MS = 2;

/** When the early heartbeat is due after a step; null if none is. */
export function earlyHeartbeatAfter(
  due: number | null,
  before: State,
  { event, state }: KernelStep,
  now: number,
): number | null {
  const { role, commitIndex, log } = state;
  if (role.kind !== "leader" || event.kind === "heartbeat-timeout") return null;
  if (due !== null && due <= now) return due;
  if (role.peers.length === 0 || commitIndex < lastIndex(log)) return null;
  // A heartbeat names no commit beyond what its receiver has acknowledged.
  const hasCaughtUp =
    event.kind === "message" &&
    event.message?.kind === "append-entries-accepted" &&
    event.message.matchIndex === commitIndex;
  return due ?? (hasCaughtUp || commitIndex > before.commitIndex ? now + LINGER_MS : null);
}
