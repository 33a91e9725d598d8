/**
 * Runs the verified kernel with your own state machine. `startServer` works with promises,
 * `makeServer` and `serverLayer` with Effect.
 * @module quorate/shell
 */

export type { FailureVote, ReplicaReport } from "./divergence/report.ts";
export type { OnLeader } from "./driver/announcements.ts";
export type * from "./driver/applied-event.ts";
export { transferLeadership } from "./driver/leadership-transfer.ts";
export type { LogFields, LogFunction, Logger, LogLevel } from "./driver/log.ts";
export { makeServer, type ServerOptions } from "./driver/make-server.ts";
export * from "./driver/server.ts";
export * from "./driver/services.ts";
export type { SnapshotPolicy } from "./driver/snapshots.ts";
export { defaultTiming, type Timing } from "./driver/timers.ts";
export type { AsyncEvents } from "./embed/async-iterable.ts";
export { LocalCluster, type LocalClusterOptions } from "./embed/local-cluster.ts";
export { LocalNetwork } from "./embed/local-network.ts";
export type { SimpleOptions, StartOptions } from "./embed/options.ts";
export {
  type PromiseServer,
  serverLayer,
  startServer,
} from "./embed/start-server.ts";
export type {
  ClusterIdentity,
  Credentials,
  Introduction,
  PeerRefusal,
  StoredIdentity,
} from "./identity/identity.ts";
export { fileJournal } from "./journal/journal.ts";
export type { JournalOptions } from "./journal/writer.ts";
export * from "./storage/index.ts";
export type { SnapshotFile, SnapshotHeader } from "./storage/snapshot-file.ts";
export * from "./transport/index.ts";
