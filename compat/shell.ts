/** The package entry `quorate/shell`: its exports, and their deprecated names. */
export * from "../shell/index.ts";
export {
  /** @deprecated Use `LogFunction`. */
  type LogFunction as Tell,
  /** @deprecated Use `PeerRegistry`. */
  type PeerRegistry as Acquaintances,
  /** @deprecated Use `transferLeadership`. */
  transferLeadership as handOver,
} from "../shell/index.ts";
