/** The order of effects that the theorem assumes. It shares no code with the hosts under test. */
import type { Durable, Effect, PersistEffect } from "../kernel/index.ts";

/**
 * How many of `writes` must be durable before a host sends, applies or installs `effect`. The
 * kernel asked for them before `effect`, and the first of them goes to `disk`.
 */
export function awaitedWrites(
  disk: Durable,
  writes: readonly PersistEffect[],
  effect: Effect,
): number {
  if (effect.kind === "send-snapshot" || (effect.kind === "send" && effect.early)) return 0;
  const isHeartbeat = effect.kind === "send" && effect.message.kind === "heartbeat-response";
  if (!isHeartbeat && effect.kind !== "apply") return writes.length;
  const applied = effect.kind === "apply" ? (effect.entries.at(-1)?.index ?? 0) : 0;
  const stored = { ...disk, lastIndex: disk.snapshot.lastIndex + disk.entries.length };
  const isAwaited = (write: PersistEffect, k: number): boolean => {
    const before = writes[k - 1] ?? stored;
    return (
      write.currentTerm !== before.currentTerm ||
      write.votedFor !== before.votedFor ||
      write.leasePromise !== before.leasePromise ||
      write.snapshot !== null ||
      write.replaceFrom <= Math.max(before.lastIndex, applied)
    );
  };
  return writes.findLastIndex(isAwaited) + 1;
}
