/**
 * Runs the verified kernel with your own state machine. `startServer` works with promises,
 * `makeServer` and `serverLayer` with Effect.
 * @module quorate/shell
 */

export type { OnLeader } from "./driver/announcements.ts";
export type { SnapshotPolicy } from "./driver/snapshot-policy.ts";
export {
  type BackupOptions,
  type BackupSummary,
  backupDirectory,
  backupServer,
  restoreDirectory,
} from "./embed/backup.ts";
export { LocalCluster, type LocalClusterOptions } from "./embed/local-cluster.ts";
export { type LocalMessage, LocalNetwork } from "./embed/local-network.ts";
export type { SimpleOptions, StartOptions } from "./embed/options.ts";
export type {
  Abortable,
  AsyncEvents,
  CallOptions,
  EmbeddedServer,
  PromiseServer,
  PromiseSession,
  Read,
  StaleRead,
} from "./embed/promise-server.ts";
export { type OptionsWith, serverLayer, startServer } from "./embed/start-server.ts";
export { transferLeadership } from "./embed/step-down.ts";
export type { LeaderWork } from "./embed/while-leader.ts";
export { Storage, Transport } from "./interfaces/handles.ts";
export type { LogFields, LogFunction, Logger, LogLevel } from "./interfaces/log.ts";
export * from "./interfaces/server.ts";
export * from "./interfaces/services.ts";
export type { DiskUsage } from "./interfaces/store.ts";
export { defaultTiming, type Timing } from "./interfaces/timers.ts";
export { fileJournal } from "./journal/journal.ts";
export type { JournalOptions } from "./journal/writer.ts";
export type { ErrorCode } from "./participation/codes.ts";
export { makeServer, type ServerOptions, type WithStoredMachine } from "./runtime/make-server.ts";
export { exportSqlite } from "./sqlite-machine/sqlite-export.ts";
export { importSqlite } from "./sqlite-machine/sqlite-import.ts";
export { type SqliteMachineOptions, sqliteMachine } from "./sqlite-machine/sqlite-machine.ts";
export * from "./storage/index.ts";
export type { SnapshotFile, SnapshotHeader } from "./storage/snapshot-file.ts";
export * from "./transport/index.ts";
