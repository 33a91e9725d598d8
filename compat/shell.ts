/** The package entry `quorate/shell`: its exports, and their deprecated names. */

export {
  /** @deprecated Import it from `quorate/kernel`. */
  durableAfter,
} from "../kernel/index.ts";
export {
  /** @deprecated Moved to `quorate/service`. */
  type Address,
  /** @deprecated Moved to `quorate/service`. */
  addressCommand,
  /** @deprecated Moved to `quorate/service`. */
  bareCommand,
  /** @deprecated Moved to `quorate/service`. */
  type ClusterResponse,
  /** @deprecated Moved to `quorate/service`. */
  type ClusterState,
  /** @deprecated Moved to `quorate/service`. */
  clusterMachine,
  /** @deprecated Moved to `quorate/service`. */
  maxAddresses,
  /** @deprecated Moved to `quorate/service`. */
  validateAddress as addressFault,
} from "../service/machines/cluster.ts";
export {
  /** @deprecated Moved to `quorate/service`. */
  getKey,
  /** @deprecated Moved to `quorate/service`. */
  type Item,
  /** @deprecated Moved to `quorate/service`. */
  type KeyValueResponse,
  /** @deprecated Moved to `quorate/service`. */
  type KeyValueState,
  /** @deprecated Moved to `quorate/service`. */
  keyValueMachine,
  /** @deprecated Moved to `quorate/service`. */
  type ListOptions,
  /** @deprecated Moved to `quorate/service`. */
  listKeys,
} from "../service/machines/key-value.ts";
export {
  /** @deprecated Moved to `quorate/service`. */
  type KeyValueCommand,
  /** @deprecated Moved to `quorate/service`. */
  type KeyValueLimits,
  /** @deprecated Moved to `quorate/service`. */
  keyValueLimits,
  /** @deprecated Moved to `quorate/service`. */
  type ParsedCommand,
  /** @deprecated Moved to `quorate/service`. */
  parseKeyValueCommand,
  /** @deprecated Moved to `quorate/service`. */
  validateCommand as commandFault,
} from "../service/machines/key-value-command.ts";
export * from "../shell/index.ts";
export {
  /** @deprecated Use `conformanceConfiguration`. */
  conformanceConfiguration as conformanceFounding,
  /** @deprecated Use `LogFunction`. */
  type LogFunction as Tell,
  /** @deprecated Use `PeerRegistry`. */
  type PeerRegistry as Acquaintances,
  /** @deprecated Use `transferLeadership`. */
  transferLeadership as handOver,
} from "../shell/index.ts";
