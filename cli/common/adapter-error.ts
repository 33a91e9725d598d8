/** An adapter's mistakes are bad input, with exit code 2: never a verdict on the library. */
import { AdapterError } from "../../model-checker/raft/adapter/wire.ts";
import { UsageError } from "./exit-codes.ts";

export const ADAPTER_ERROR = "adapter error, so there is no verdict on the library: ";

/** Does `work`. @throws UsageError for an AdapterError, with `prefix` before its message. */
export async function asUsageError<T>(prefix: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof AdapterError ? new UsageError(prefix + error.message) : error;
  }
}
