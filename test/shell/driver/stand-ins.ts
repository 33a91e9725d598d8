/** Whole options and I/O for a driver whose test cares about only a few of them. */
import type { ServerId } from "../../../kernel/index.ts";
import { Subscriptions } from "../../../shell/machine/subscriptions.ts";
import { memoryRegistry } from "../../../shell/testing/memory-storage.ts";
import { identityOf, instantIoOf } from "../../../simulator/drivers/stand-ins.ts";

export function standIns<S, R>(id: ServerId, state: S, index = 0) {
  const server = { id, peerRegistry: memoryRegistry(id), snapshots: new Map(), next: [] };
  const options = {
    ...identityOf<S, R>(server),
    maxCommandChars: 1 << 20,
    maxMessageBytes: Infinity,
    sealer: null,
    switchedOff: [],
    subscriptions: new Subscriptions<S, R>({ index, state }, "immutable"),
  };
  // Reports may be lost. Followers then learn each outcome from the log.
  return { options, io: { ...instantIoOf(server), report: () => {} } };
}
