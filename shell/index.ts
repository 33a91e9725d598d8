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
export type {
  MemberChange,
  Membership,
  PartialReads,
  RunningServer,
  Server,
  Session,
} from "./embed/effect-server.ts";
export { transferLeadership } from "./embed/effect-server.ts";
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
export { makeServer, serverLayer } from "./embed/server-layer.ts";
export { type OptionsWith, startServer } from "./embed/start-server.ts";
export type { LeaderWork } from "./embed/while-leader.ts";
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
} from "./interfaces/errors.ts";
export type {
  AppliedCommand,
  AppliedEvent,
  FailedCommand,
  Gap,
  SubscribeOptions,
} from "./interfaces/events.ts";
export { Journal, Storage, Transport } from "./interfaces/handles.ts";
export type { LogFields, LogFunction, Logger, LogLevel } from "./interfaces/log.ts";
export type { MemberOptions, MembersWanted, Peers } from "./interfaces/membership.ts";
export {
  type Counters,
  type PeerStatus,
  type Protection,
  type ProtectionOff,
  removalText,
  type Status,
  statusOf,
} from "./interfaces/status.ts";
export type { DiskUsage } from "./interfaces/store.ts";
export { defaultTiming, type Timing } from "./interfaces/timers.ts";
export { fileJournal } from "./journal/journal.ts";
export type { JournalOptions } from "./journal/writer.ts";
export type { ErrorCode } from "./participation/codes.ts";
export type { ServerOptions, WithStoredMachine } from "./runtime/server-options.ts";
export { exportSqlite } from "./sqlite-machine/sqlite-export.ts";
export { importSqlite } from "./sqlite-machine/sqlite-import.ts";
export { type SqliteMachineOptions, sqliteMachine } from "./sqlite-machine/sqlite-machine.ts";
export { readBackup, restoreBackup, saveBackup } from "./storage/backup.ts";
export type { DatabaseFormat } from "./storage/database.ts";
export { type ImportOptions, type ImportSource, importStorage } from "./storage/import.ts";
export {
  diskUsage,
  type InspectedSnapshot,
  type Inspection,
  inspectStorage,
} from "./storage/inspect.ts";
export { memoryStorage } from "./storage/memory.ts";
export { migrateStorage } from "./storage/migrate.ts";
export { readStored, type Stored } from "./storage/salvage.ts";
export type { SnapshotFile, SnapshotHeader } from "./storage/snapshot-file.ts";
export { sqliteStorage } from "./storage/sqlite.ts";
export type { StorageOptions } from "./storage/store.ts";
export * from "./transport/index.ts";
