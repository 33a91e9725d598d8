/**
 * Followers learn of a commit from the leader's next message. If no further entry follows, they
 * would wait for the periodic heartbeat before they apply it. So the leader sends one early.
 */
import { lastIndex, type State } from "../kernel/index.ts";
import type { KernelStep } from "./inputs.ts";

/**
 * How long the early heartbeat waits. If a client writes again within that time, the new entry
 * carries the commit index, and no heartbeat is needed.
 */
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
  // A heartbeat names no commit beyond what its receiver has acknowledged. So a follower that
  // acknowledges the last entry after its commit needs another heartbeat.
  const hasCaughtUp =
    event.kind === "message" &&
    event.message?.kind === "append-entries-accepted" &&
    event.message.matchIndex === commitIndex;
  return due ?? (hasCaughtUp || commitIndex > before.commitIndex ? now + LINGER_MS : null);
}
