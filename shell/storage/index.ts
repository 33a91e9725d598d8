/** Durable storage of a server: in a directory, or in memory for a test. */

export { readBackup, restoreBackup, saveBackup } from "./backup.ts";
export type { DatabaseFormat } from "./database.ts";
export { type ImportOptions, type ImportSource, importStorage } from "./import.ts";
export {
  diskUsage,
  type InspectedSnapshot,
  type Inspection,
  inspectStorage,
} from "./inspect.ts";
export { memoryStorage } from "./memory.ts";
export { migrateStorage } from "./migrate.ts";
export { readStored, type Stored } from "./salvage.ts";
export { sqliteStorage } from "./sqlite.ts";
export type { StorageOptions } from "./store.ts";
