/** The text from which a server of the service makes its seals. */
import { snapshotParts } from "../state-machine/index.ts";
import { type ClusterState, clusterMachine } from "./machines/cluster.ts";
import { type KeyValueState, keyValueMachine } from "./machines/key-value.ts";

/** Only seals of the same scheme are compared. Raise it if the same keys get another summary. */
const SCHEME = 1;

function summaryOf({ revision, items }: KeyValueState): string {
  return `keys/${SCHEME} ${revision} ${items.size} ${items.bytes} ${items.checksum}`;
}

/** It gets no command, so its limit on sessions has no effect. */
const summarizing = clusterMachine(
  { ...keyValueMachine(), snapshot: summaryOf, snapshotParts: (state) => [summaryOf(state)] },
  { maxSessions: 1 },
);

/**
 * The text of a snapshot, with a summary in the place of the keys. Each write keeps that summary
 * current, so a seal takes no longer for a million keys than for none.
 */
export function serviceDigest(state: ClusterState<KeyValueState>): Iterable<string> {
  return snapshotParts(summarizing, state);
}
