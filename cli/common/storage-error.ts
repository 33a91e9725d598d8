/** A damaged data directory or backup is bad input, and no internal error. */
import { StorageError } from "../../shell/base/errors.ts";
import { UsageError } from "./exit-codes.ts";

export function asUsageError(error: unknown): never {
  throw error instanceof StorageError ? new UsageError(error.message) : error;
}
