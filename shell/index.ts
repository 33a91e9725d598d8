/**
 * Runs the verified kernel with your own state machine. `startServer` works with promises,
 * `makeServer` and `serverLayer` with Effect.
 * @module quorate/shell
 */

export type {
  MemberChange,
  Membership,
  PartialReads,
  RunningServer,
  Server,
  Session,
} from "./api/effect-server.ts";
export { transferLeadership } from "./api/effect-server.ts";
export type { SimpleOptions, StartOptions } from "./api/options.ts";
export type {
  Abortable,
  AsyncEvents,
  CallOptions,
  EmbeddedServer,
  PromiseServer,
  PromiseSession,
  Read,
  StaleRead,
} from "./api/promise-server.ts";
export { makeServer, serverLayer } from "./api/server-layer.ts";
export { type OptionsWith, startServer } from "./api/start-server.ts";
export type { LeaderWork } from "./api/while-leader.ts";
export {
  type BackupOptions,
  type BackupSummary,
  backupDirectory,
  backupServer,
  restoreDirectory,
} from "./backups/backup.ts";
export { readBackup, restoreBackup, saveBackup } from "./backups/backup-file.ts";
export { readStored, type Stored } from "./backups/salvage.ts";
export type { ErrorCode } from "./base/codes.ts";
export {
  JournalError,
  MachineFailed,
  NotLeader,
  OutcomeUnknown,
  Refused,
  type RequestError,
  Stopped,
  StorageError,
  TransportError,
} from "./base/errors.ts";
export type {
  AppliedCommand,
  AppliedEvent,
  FailedCommand,
  Gap,
  SubscribeOptions,
} from "./base/events.ts";
export type { LogFields, LogFunction, Logger, LogLevel } from "./base/log.ts";
export {
  type Counters,
  type PeerStatus,
  type Protection,
  type ProtectionOff,
  removalText,
  type Status,
  statusOf,
} from "./base/status.ts";
export { defaultTiming, type Timing } from "./base/timers.ts";
export type { OnLeader } from "./driver/announcements.ts";
export { Journal, Storage, Transport } from "./interfaces/handles.ts";
export type { MemberOptions, MembersWanted, Peers } from "./interfaces/membership.ts";
export type { DiskUsage } from "./interfaces/store.ts";
export { fileJournal } from "./journal/journal.ts";
export type { JournalOptions } from "./journal/writer.ts";
export type { ServerOptions, WithStoredMachine } from "./server/server-options.ts";
export type { SnapshotPolicy } from "./snapshots/snapshot-policy.ts";
export { exportSqlite } from "./sqlite-machine/sqlite-export.ts";
export { importSqlite } from "./sqlite-machine/sqlite-import.ts";
export { type SqliteMachineOptions, sqliteMachine } from "./sqlite-machine/sqlite-machine.ts";
export type { DatabaseFormat } from "./storage/database.ts";
export { type ImportOptions, type ImportSource, importStorage } from "./storage/import.ts";
export {
  diskUsage,
  type InspectedSnapshot,
  type Inspection,
  inspectStorage,
} from "./storage/inspect.ts";
export { migrateStorage } from "./storage/migrate.ts";
export type { SnapshotFile, SnapshotHeader } from "./storage/snapshot-file.ts";
export { sqliteStorage } from "./storage/sqlite.ts";
export type { StorageOptions } from "./storage/store.ts";
export { LocalCluster, type LocalClusterOptions } from "./testing/local-cluster.ts";
export { type LocalMessage, LocalNetwork } from "./testing/local-network.ts";
export { memoryStorage } from "./testing/memory-storage.ts";
export * from "./transport/index.ts";
