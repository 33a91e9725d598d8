/** Whose error it is if a kernel breaks its contract. Workers load this without the flags. */
import { ProtocolError } from "../../model-checker/protocol/plain-data.ts";
import { PropertyError } from "../../model-checker/raft/model/own-properties.ts";
import { UsageError } from "../common/exit-codes.ts";

/**
 * Rethrows `error`. A kernel that is not pure is the user's error, also one in `kernel/`. So is a
 * faulty property from `withFile`.
 */
export function blameKernelFile(
  file: string | undefined,
  error: unknown,
  withFile?: string,
): never {
  if (error instanceof PropertyError) throw new UsageError(`${withFile}: ${error.message}`);
  if (file !== undefined && error instanceof TypeError) {
    const advice = "A kernel must keep the types State, Durable and Effect, as plain data";
    throw new UsageError(`${file}: ${advice}. If yours does, please report this: ${error.stack}`);
  }
  throw error instanceof ProtocolError
    ? new UsageError(`${file ?? "kernel/"}: ${error.message}`)
    : error;
}
