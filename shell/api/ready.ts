/** Waits until a server can serve, and says for whom it waits if that takes long. */

import type { Logger } from "../base/log.ts";
import { logFunctionOf, warningLogger } from "../base/log.ts";
import type { Task } from "../base/task.ts";
import { DONE } from "../base/task.ts";
import type { CallHost } from "../calls/call.ts";
import { repeated } from "../calls/call.ts";
import { whyNotBack } from "../participation/messages.ts";
import type { PlainServer } from "../server/plain-server.ts";

/** Servers that are started together find each other sooner. */
const PATIENCE_MS = 5000;

type Server = Pick<
  PlainServer<unknown, unknown>,
  keyof CallHost | "id" | "read" | "status" | "whyNot"
>;

/** A read is answered only when all that was committed before is applied. */
export function ready(server: Server, logger: Logger = warningLogger): Task<void> {
  const log = logFunctionOf(server.id, logger);
  return repeated(server, () => {
    let warnAt = server.clock.now() + PATIENCE_MS;
    return (call) =>
      call.await(server.read, (read) => {
        if ("error" in read && read.error._tag === "Stopped") return call.end(read);
        const { id, configuration } = server.route();
        const why = whyNotBack(id, configuration);
        if ("value" in read && why === null) return call.end(DONE);
        if (server.clock.now() >= warnAt) {
          warnAt = Number.POSITIVE_INFINITY;
          const text = why === null ? reasonOf(server) : `is not ready: ${why}`;
          log("warn", "not-ready", text, { code: server.whyNot("ready")?.code });
        }
        call.retry();
      });
  });
}

function reasonOf(server: Server): string {
  const { awaits = [], leaderId } = server.status();
  if (awaits.length > 0) return `waits for ${awaits.join(", ")}: a first start needs all members`;
  const why = server.whyNot("ready");
  if (why) return `is not ready: ${why.message}`;
  if (leaderId === null) return "waits for a leader, which needs a majority of the voters";
  return `waits to catch up with the leader ${leaderId}`;
}
