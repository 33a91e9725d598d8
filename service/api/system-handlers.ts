/** Operational endpoints: health and readiness probes, metrics, and the API description. */
import * as Effect from "effect/Effect";
import { effectOf } from "../../shell/api/effect-server.ts";
import type { Route } from "../../shell/base/status.ts";
import { whyNotBack } from "../../shell/participation/messages.ts";
import { PROTOCOL_VERSION } from "../../shell/transport/frames.ts";
import { VERSION } from "../../shell/version.ts";
import { clusterPage } from "./cluster-page.ts";
import { documentPage, openApi } from "./document.ts";
import type { ApiServer } from "./handler.ts";
import { type Answer, type ApiContext, done, type Handlers } from "./handler.ts";
import { serviceMetrics } from "./metrics.ts";
import type { operations } from "./operations.ts";
import { Problem } from "./problem.ts";

export const systemHandlers: Handlers<typeof operations.system> = {
  health,
  ready: (context) =>
    Effect.flatMap(health(context), () => {
      const leaderless = context.server.route().leaderId === null ? "no leader is known" : null;
      const detail = context.server.whyNot("ready")?.message ?? leaderless;
      if (detail !== null) return Effect.fail(new Problem({ code: "not-ready", detail }));
      return Effect.flatMap(context.upToDate, () => isBack(context.server.route()));
    }),
  version: () => Effect.succeed({ version: VERSION, protocol: PROTOCOL_VERSION }),
  metrics: (context) =>
    Effect.sync(() => {
      const { server, dataLimit } = context;
      const data = dataLimit.usageIn(server.stale());
      return serviceMetrics({ ...context, data }, server.metrics());
    }),
  page: () => Effect.succeed(clusterPage),
  openapi: () => Effect.sync(openApi),
  docs: () => Effect.sync(documentPage),
};

function isBack({ id, configuration }: Route): Answer<typeof done> {
  const detail = whyNotBack(id, configuration);
  if (detail === null) return Effect.succeed(done);
  return Effect.fail(new Problem({ code: "not-ready", detail }));
}

function health({ server, stopped }: ApiContext): Answer<typeof done> {
  return Effect.suspend(() => {
    const detail = stopped() ?? server.whyNot("health")?.message ?? null;
    if (detail === null) return Effect.succeed(done);
    return Effect.fail(new Problem({ code: "stopped", detail }));
  });
}

/** How long a read may take for /ready, in milliseconds. Most probes wait no longer. */
const TIMEOUT_MS = 1000;

/**
 * Succeeds once a ReadIndex round shows that this server is up to date. Concurrent probes share one
 * round.
 */
export function makeUpToDate(server: ApiServer): Effect.Effect<void, Problem> {
  const late = Effect.sync(() => {
    const lag = `it has applied entry ${server.route().appliedIndex}, and lacks later ones`;
    return `${lag}, or the leader does not answer`;
  });
  const error = effectOf(server.read).pipe(
    Effect.as(null),
    Effect.catch(({ message }) => Effect.succeed(message)),
    Effect.timeoutOrElse({ duration: TIMEOUT_MS, orElse: () => late }),
  );
  let asked: Promise<string | null> | null = null;
  const ask = (): Promise<string | null> => {
    // Detached from the request, which may be cancelled while others still wait.
    asked ??= Effect.runPromise(error).finally(() => {
      asked = null;
    });
    return asked;
  };
  return Effect.flatMap(Effect.promise(ask), (detail) =>
    detail === null ? Effect.void : Effect.fail(new Problem({ code: "not-ready", detail })),
  );
}
