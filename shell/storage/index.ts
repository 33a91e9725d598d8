/** Durable storage of a server: in a directory, in memory, and the checks that any must pass. */

export { readBackup, restoreBackup, saveBackup } from "./backup.ts";
export {
  conformanceConfiguration,
  type StorageCheck,
  type StoragePlace,
  storageChecks,
} from "./conformance.ts";
export type { DatabaseFormat } from "./database.ts";
export { type ImportOptions, type ImportSource, importStorage } from "./import.ts";
export {
  type DiskUsage,
  diskUsage,
  type InspectedSnapshot,
  type Inspection,
  inspectStorage,
} from "./inspect.ts";
export * from "./memory.ts";
export { migrateStorage } from "./migrate.ts";
export { readStored, type Stored } from "./salvage.ts";
export * from "./sqlite.ts";
