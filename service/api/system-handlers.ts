/** Operational endpoints: health and readiness probes, metrics, and the API description. */
import * as Effect from "effect/Effect";
import { removalText, type Status } from "../../shell/interfaces/server.ts";
import { PROTOCOL_VERSION } from "../../shell/transport/frames.ts";
import { VERSION } from "../../shell/version.ts";
import { clusterPage } from "./cluster-page.ts";
import { documentPage, openApi } from "./document.ts";
import {
  type Answer,
  type ApiContext,
  awaitingBootstrapText,
  done,
  type Handlers,
  type KeyValueServer,
} from "./handler.ts";
import { metricsText } from "./metrics.ts";
import type { operations } from "./operations.ts";
import { Problem } from "./problem.ts";

export const systemHandlers: Handlers<typeof operations.system> = {
  health,
  ready: (context) =>
    Effect.flatMap(Effect.andThen(health(context), context.server.status), (status) => {
      const detail = unreadyReason(status);
      if (detail !== null) return Effect.fail(new Problem({ code: "not-ready", detail }));
      return Effect.as(context.upToDate, done);
    }),
  version: () => Effect.succeed({ version: VERSION, protocol: PROTOCOL_VERSION }),
  metrics: ({ server, disk, http, writes, expiry }) =>
    Effect.map(Effect.zip(server.status, server.counters), ([status, counters]) =>
      metricsText({ status, counters, disk: disk(), http, writes, expiry: expiry() }),
    ),
  page: () => Effect.succeed(clusterPage),
  openapi: () => Effect.succeed(openApi),
  docs: () => Effect.succeed(documentPage),
};

function health({ server, stopped }: ApiContext): Answer<typeof done> {
  return Effect.flatMap(server.status, (status) => {
    const detail = stopped() ?? unavailableReasonOf(status);
    if (detail === null) return Effect.succeed(done);
    return Effect.fail(new Problem({ code: "stopped", detail }));
  });
}

/** Why a server needs an operator; null if it is healthy. */
function unavailableReasonOf(status: Status): string | null {
  if (status.trouble !== undefined) return status.trouble;
  return status.removedAt === null ? null : `${status.id} ${removalText(status)}`;
}

/** Why a server cannot serve clients yet; null if it can. */
function unreadyReason({ id, leaderId, configuration, awaits }: Status): string | null {
  const { voters, outgoingVoters, learners } = configuration;
  if (awaits !== undefined) return awaitingBootstrapText(id, awaits);
  if (voters.length === 0) {
    const advice = "add it with quorate members add, or mount its disk if it had one";
    return `${id} has not joined yet: ${advice}`;
  }
  if (![...voters, ...outgoingVoters, ...learners].includes(id)) {
    return `${id} is not a member of the cluster that it knows, which is ${voters.join(", ")}`;
  }
  return leaderId === null ? "no leader is known" : null;
}

/** How long a read may take for /ready, in milliseconds. Most probes wait no longer. */
const TIMEOUT_MS = 1000;

/**
 * Succeeds once a ReadIndex round shows that this server is up to date. Concurrent probes share one
 * round.
 */
export function makeUpToDate(server: KeyValueServer): Effect.Effect<void, Problem> {
  const late = Effect.map(server.status, ({ appliedIndex }) => {
    const lag = `it has applied entry ${appliedIndex}, and lacks later ones`;
    return `${lag}, or the leader does not answer`;
  });
  const error = server.read.pipe(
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
