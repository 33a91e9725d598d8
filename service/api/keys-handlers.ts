/** Operations on keys, and sessions for them. */

import * as Effect from "effect/Effect";
import { effectOf } from "../../shell/api/effect-server.ts";
import { readAcrossHandover } from "../../shell/calls/handover.ts";
import { openSession } from "../../state-machine/index.ts";
import type { ClusterState } from "../machines/cluster.ts";
import { getKey, type KeyValueState, listKeys } from "../machines/key-value.ts";
import { validateCommand } from "../machines/key-value-command.ts";
import { batch } from "./batch.ts";
import type { ApiServer } from "./handler.ts";
import {
  type Answer,
  type ApiContext,
  type ApiRequest,
  type Handlers,
  malformed,
} from "./handler.ts";
import { patienceOf } from "./handover.ts";
import type { AnswerTo, operations } from "./operations.ts";
import { Problem } from "./problem.ts";
import { proposalOf, putOperation, unexpected, type Written, writtenIn } from "./writes.ts";

type Keys = typeof operations.keys;

export const keysHandlers: Handlers<Keys> = {
  get,
  list,
  batch,
  put: (context, request) =>
    write(context, request, { op: putOperation(request.body), ...request.params, ...request.body }),
  delete: (context, request) => write(context, request, { op: "delete", ...request.params }),
  increment: (context, request) =>
    write(context, request, { op: "increment", ...request.params, ...request.body }),
  openSession: ({ server }) =>
    Effect.flatMap(effectOf(server.propose(openSession)), (response) =>
      response.kind === "opened"
        ? Effect.succeed({ client: response.client })
        : Effect.fail(unexpected(response)),
    ),
};

function get(context: ApiContext, request: ApiRequest<Keys["get"]>): Answer<AnswerTo<Keys["get"]>> {
  const { key } = request.params;
  const error = validateCommand({ op: "get", key }, context.keyValueLimits);
  if (error !== null) return malformed(error);
  return Effect.flatMap(stateFor(context, request), ({ sessions }) => {
    const item = getKey(sessions.machine, key);
    if (item === undefined) {
      return Effect.fail(new Problem({ code: "not-found", detail: "the key is absent" }));
    }
    return Effect.succeed({ key, value: item.value, revision: item.revision });
  });
}

/** Servers that have learnt the commit index since their start. */
const caughtUp = new WeakSet<ApiServer>();

/**
 * The state of this server, which may be old. After a start a server does not know which entries of
 * its log are committed. Until it hears that, its state may lack everything.
 */
function staleOf({ server }: ApiContext): Answer<ClusterState<KeyValueState>> {
  const { appliedIndex, lastIndex } = server.route();
  const { entries_applied: applied = 0 } = server.counters();
  // Its state may be wrong, not only old.
  const trouble = server.whyNot("forward")?.message ?? null;
  if (trouble !== null) return Effect.fail(new Problem({ code: "stopped", detail: trouble }));
  if (applied === 0 && (lastIndex === 0 || appliedIndex < lastIndex) && !caughtUp.has(server)) {
    const { id } = server;
    const detail = `${id} has heard no leader since its start, so its keys are not loaded yet`;
    return Effect.fail(new Problem({ code: "not-ready", detail }));
  }
  caughtUp.add(server);
  return Effect.succeed(server.stale());
}

function stateFor(context: ApiContext, request: ApiRequest): Answer<ClusterState<KeyValueState>> {
  const consistency = request.query.get("consistency") ?? "linearizable";
  if (consistency === "linearizable" || (consistency === "lease" && context.leases))
    return effectOf(
      readAcrossHandover(context.server, patienceOf(context, request), context.server.read),
    );
  if (consistency === "stale") return staleOf(context);
  if (consistency !== "lease") {
    return malformed("consistency: expected linearizable, lease or stale");
  }
  const detail = "this server runs without leaseReads: ask for linearizable";
  return Effect.fail(new Problem({ code: "lease-unavailable", detail }));
}

/** The most keys and characters in one answer. */
const maxItems = 1000;
const maxChars = 1 << 20;

function list(context: ApiContext, request: ApiRequest): Answer<AnswerTo<Keys["list"]>> {
  const { query } = request;
  const prefix = query.get("prefix") ?? "";
  const after = query.get("after") ?? undefined;
  const limitText = query.get("limit") ?? "100";
  const limit = /^[0-9]{1,4}$/.test(limitText) ? Number(limitText) : 0;
  if (limit < 1 || limit > maxItems) {
    return malformed(`limit: ${limitText} is not a whole number from 1 to ${maxItems}`);
  }
  return Effect.map(stateFor(context, request), ({ sessions }) => {
    // A value may have to be unpacked, so those that will not fit are not even read.
    const found = listKeys(sessions.machine, { prefix, after, limit: limit + 1, maxChars });
    const items: { key: string; value: string; revision: number }[] = [];
    let chars = 0;
    for (const [key, { value, revision }] of found.slice(0, limit)) {
      chars += key.length + value.length;
      // One key always fits, so that a client can continue.
      if (chars > maxChars && items.length > 0) break;
      items.push({ key, value, revision });
    }
    return { items, next: found.length > items.length ? (items.at(-1)?.key ?? null) : null };
  });
}

/** Proposes a command, in the session that the request names, if it names one. */
function write(context: ApiContext, request: ApiRequest, command: unknown): Answer<Written> {
  const { server, dataLimit, keyValueLimits } = context;
  const proposal = proposalOf(command, request.idempotencyKey, keyValueLimits);
  if (proposal instanceof Problem) return Effect.fail(proposal);
  return Effect.flatMap(dataLimit.propose(server, proposal), (response) => {
    const outcome = writtenIn(response);
    return outcome instanceof Problem ? Effect.fail(outcome) : Effect.succeed(outcome);
  });
}
