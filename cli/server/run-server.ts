/** Runs a server as a process: it prints events and handles signals. */

import { isIPv6 } from "node:net";
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Scope from "effect/Scope";
import { runService, type Service } from "../../service/service.ts";
import { tagged } from "../../shell/base/codes.ts";
import { type LogFunction, type Logger, logFunctionOf } from "../../shell/base/log.ts";
import { successorOf } from "../../shell/driver/successors.ts";
import { diagnose } from "../../shell/storage/errors.ts";
import { EXIT } from "../common/exit-codes.ts";
import { onInterruption } from "../common/interrupt.ts";
import { keepRequestsYoung } from "../common/v8-flags.ts";
import type { ServeSettings } from "./serve-settings.ts";
import { onHangUp } from "./sighup.ts";

/**
 * Runs a server until a signal comes, its parent process ends, or it fails. Returns the exit code,
 * which tells a failure from the rest.
 */
export async function runServer(settings: ServeSettings, logger: Logger): Promise<number> {
  keepRequestsYoung();
  const { options } = settings;
  const log = logFunctionOf(options.id, logger);
  const interruption = onInterruption();
  let service: Service | null = null;
  const hasFiles = options.peerTls !== null || options.api.tls || options.api.tokens?.length;
  // Without certificates and tokens there is nothing to read again, and SIGHUP ends the server.
  const hangUp = !hasFiles
    ? null
    : onHangUp(() => service !== null && reloadCredentials(settings, service, log));
  const ending = Promise.withResolvers<string>();
  interruption.signal.addEventListener("abort", () => ending.resolve("it received a signal"));
  // A server that `quorate cluster` started ends with it.
  process.once("disconnect", () => ending.resolve("its cluster was stopped"));
  const scope = await Effect.runPromise(Scope.make());
  const started = await Effect.runPromiseExit(
    Scope.provide(runService({ ...options, logger }), scope),
  );
  if (Exit.isFailure(started)) {
    await Effect.runPromise(Scope.close(scope, Exit.void));
    const error = Cause.squash(started.cause);
    const { message: reason, code } = tagged(diagnose(error), "cannot-start");
    log("error", "failed", `cannot serve: ${reason}`, { reason, code });
    done(interruption, hangUp);
    // While a machine starts, its name or address may not be there yet. A port may be busy briefly.
    const { systemCode = "" } = Object(error) as { systemCode?: string };
    const isPassing = /^(EADDRNOTAVAIL|EADDRINUSE|ENOTFOUND|EAI_[A-Z]+)$/.test(systemCode);
    return isPassing ? EXIT.violated : EXIT.failed;
  }
  service = started.value;
  const { api, failed } = service;
  const { host, port } = options.peerListen;
  const peer = isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
  const { url } = api;
  log("info", "serving", `serves clients at ${url} and listens for peers at ${peer}`, {
    url,
    peer,
  });
  process.send?.("ready");
  hangUp?.begin();
  const end = await Promise.race([Effect.runPromise(failed), ending.promise]);
  if (typeof end === "string") {
    const successor = successorOf(await Effect.runPromise(service.server.status));
    const next = successor === null ? "" : `; ${successor} should lead next`;
    log("info", "stopping", `is stopping: ${end}${next}`, { reason: end, successor });
  }
  await Effect.runPromise(Scope.close(scope, Exit.void));
  if (typeof end === "string") log("info", "stopped", "has stopped");
  done(interruption, hangUp);
  return typeof end === "string" ? EXIT.ok : EXIT.failed;
}

/** Reads certificates and tokens again. If one cannot be used, all old ones stay. */
function reloadCredentials(settings: ServeSettings, service: Service, log: LogFunction): void {
  try {
    const tokens = settings.tokens();
    Effect.runSync(service.replaceCertificates(settings.certificates()));
    if (tokens.length > 0) service.replaceTokens(tokens);
    log("info", "certificates", "has read its certificates and tokens again");
  } catch (error) {
    const reason = (error as Error).message;
    const text = `keeps its old certificates and tokens: ${reason}`;
    log("error", "certificates-refused", text, { reason });
  }
}

function done(...listeners: readonly ({ readonly dispose: () => void } | null)[]): void {
  for (const listener of listeners) listener?.dispose();
  if (process.connected) process.disconnect?.();
}
