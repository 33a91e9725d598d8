/** Waits until a server has caught up, and says why if that takes long. */
import * as Effect from "effect/Effect";
import { internals } from "../interfaces/internals.ts";
import { type Logger, logFunctionOf, warningLogger } from "../interfaces/log.ts";
import type { Server, Stopped } from "../interfaces/server.ts";

const POLL_INTERVAL = "10 millis";
/** Servers that are started together find each other sooner. */
const PATIENCE_MS = 5000;

/** A read is answered only when all that was committed before is applied. */
export function ready<S, R>(
  server: Server<S, R>,
  logger: Logger = warningLogger,
): Effect.Effect<void, Stopped> {
  const log = logFunctionOf(server.id, logger);
  let warnAt = performance.now() + PATIENCE_MS;
  const retry = (): Effect.Effect<void, Stopped> => {
    if (performance.now() >= warnAt) {
      warnAt = Number.POSITIVE_INFINITY;
      log("warn", "not-ready", reasonOf(server));
    }
    return Effect.andThen(Effect.sleep(POLL_INTERVAL), attempt);
  };
  const attempt: Effect.Effect<void, Stopped> = server.read.pipe(
    Effect.asVoid,
    Effect.catchIf((error) => error._tag !== "Stopped", retry),
  );
  return attempt;
}

function reasonOf<S, R>(server: Server<S, R>): string {
  const { awaits = [], leaderId } = Effect.runSync(server.status);
  if (awaits.length > 0) return `waits for ${awaits.join(", ")}: a first start needs all members`;
  const why = internals.get(server.read)?.whyNot("ready");
  if (why) return `is not ready: ${why}`;
  if (leaderId === null) return "waits for a leader, which needs a majority of the voters";
  return `waits to catch up with the leader ${leaderId}`;
}
