/** When a message leaves a host that lets it overtake all that the theorem allows. */
import type { PersistEffect, SendEffect } from "../../../kernel/index.ts";
import {
  onlyAppends,
  passesAppends,
  type Summary,
} from "../../../spec/contract/host/overtaking.ts";

/** For how many of the earlier `writes` a send waits. The first of them goes to `disk`. */
export function awaitedWrites(
  disk: Summary,
  writes: readonly PersistEffect[],
  send: SendEffect,
): number {
  if (!passesAppends(send)) return send.early ? 0 : writes.length;
  return writes.findLastIndex((write, k) => !onlyAppends(writes[k - 1] ?? disk, write)) + 1;
}
