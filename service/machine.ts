/** The state machine of the service: keys and values, client sessions, and an address book. */
import type { StateMachine } from "../state-machine/index.ts";
import { withChecksums } from "./machines/checksums.ts";
import { type ClusterResponse, type ClusterState, clusterMachine } from "./machines/cluster.ts";
import {
  type KeyValueResponse,
  type KeyValueState,
  keyValueMachine,
} from "./machines/key-value.ts";

/** The maximum number of open sessions. It must never change: old logs depend on it. */
const MAX_SESSIONS = 10_000;

export function serviceMachine(): StateMachine<
  ClusterState<KeyValueState>,
  ClusterResponse<KeyValueResponse>
> {
  return withChecksums(clusterMachine(keyValueMachine(), { maxSessions: MAX_SESSIONS }));
}
