/** Operations on the cluster itself: its members (thesis §4), leadership, snapshots. */
import * as Effect from "effect/Effect";
import * as Schedule from "effect/Schedule";
import { type Configuration, isMember, type ServerId } from "../../kernel/index.ts";
import { successorOf } from "../../shell/driver/leadership-transfer.ts";
import { OutcomeUnknown, type Refused, type RequestError } from "../../shell/interfaces/server.ts";
import { VERSION } from "../../shell/version.ts";
import { backupOf } from "../backup.ts";
import { type Address, addressCommand, validateAddress } from "../machines/cluster.ts";
import {
  type Answer,
  type ApiContext,
  type ApiRequest,
  done,
  type Handlers,
  type KeyValueServer,
  leaderHint,
  malformed,
  stateAndStatus,
} from "./handler.ts";
import type { AnswerTo, operations } from "./operations.ts";
import { overviewOf } from "./overview.ts";
import { Problem } from "./problem.ts";

type Cluster = typeof operations.cluster;
type OfMember = ApiRequest<Cluster["promoteMember"]>;

export const clusterHandlers: Handlers<Cluster> = {
  status,
  overview: (context) => overviewOf(context, status(context)),
  events: ({ events }) => Effect.succeed({ events: events() }),
  members,
  addMember: ({ server }, request) =>
    Effect.gen(function* () {
      const force = yield* forceOf(request);
      yield* addLearner(server, yield* memberOf(request), force);
      return done;
    }),
  promoteMember,
  removeMember,
  replaceMember,
  transfer,
  snapshot: ({ server }) =>
    Effect.map(server.takeSnapshot, ({ lastIndex, lastTerm }) => ({ lastIndex, lastTerm })),
  backup: ({ server, cluster }) =>
    Effect.map(Effect.andThen(server.read, stateAndStatus(server)), ([state, at]) =>
      backupOf(cluster, state, at),
    ),
};

function status(context: ApiContext): Answer<AnswerTo<Cluster["status"]>> {
  const disk = context.disk();
  const expiry = context.expiry();
  return Effect.map(stateAndStatus(context.server), ([state, { leaderId, ...fields }]) => ({
    ...fields,
    version: VERSION,
    leader: leaderHint(context, state, leaderId),
    ...(disk === null ? {} : { disk }),
    ...(expiry === null ? {} : { certificateExpires: new Date(expiry).toISOString() }),
  }));
}

/** Until a server has the address book, it lists its configured addresses. */
function members({ server, knownAddresses }: ApiContext): Answer<AnswerTo<Cluster["members"]>> {
  return Effect.map(stateAndStatus(server), ([{ addresses: book }, { configuration }]) => {
    const isNew = configuration.voters.length === 0;
    const configured = [...knownAddresses].filter(([id]) => isNew || isMember(configuration, id));
    const addresses = [...new Map([...configured, ...book])].map(([id, address]) => ({
      id,
      ...address,
    }));
    return { ...configuration, addresses };
  });
}

function forceOf({ query }: Pick<ApiRequest, "query">): Effect.Effect<boolean, Problem> {
  const force = query.get("force") ?? "false";
  if (force === "true" || force === "false") return Effect.succeed(force === "true");
  return malformed("force: expected true or false");
}

interface Member extends Address {
  readonly id: ServerId;
}

function memberOf({ body }: ApiRequest): Effect.Effect<Member, Problem> {
  const missing = ["id", "peer", "client"].find((name) => body[name] === undefined);
  const error = missing === undefined ? validateAddress(body) : `${missing}: missing`;
  return error === null ? Effect.succeed(body as unknown as Member) : malformed(error);
}

/** The present members. Fails if this server is not the leader. */
const leaderConfiguration = (server: KeyValueServer): Effect.Effect<Configuration, RequestError> =>
  Effect.map(Effect.andThen(server.read, server.status), ({ configuration }) => configuration);

function address(
  server: KeyValueServer,
  id: ServerId,
  to: Address | null,
): Effect.Effect<void, Problem | RequestError> {
  return Effect.flatMap(server.propose(addressCommand(id, to)), (response) =>
    response.kind === "refused" ? malformed(response.detail) : Effect.void,
  );
}

function notFound(detail: string): Effect.Effect<never, Problem> {
  return Effect.fail(new Problem({ code: "not-found", detail }));
}

/** Adds a learner. Its address comes first, because the leader needs it to send the log. */
function addLearner(server: KeyValueServer, { id, ...place }: Member, force: boolean) {
  return Effect.gen(function* () {
    const { voters, learners } = yield* leaderConfiguration(server);
    const listed = (yield* server.stale).addresses.get(id);
    const isListed = listed?.peer === place.peer && listed.client === place.client;
    if (!isListed) yield* address(server, id, place);
    // An earlier attempt, whose outcome was unknown, may have added it.
    if (voters.includes(id) || learners.includes(id)) return;
    yield* server.changeMembers({ voters, learners: [...learners, id], force });
  });
}

function promoteMember({ server }: ApiContext, request: OfMember): Answer<typeof done> {
  const { id } = request.params;
  return Effect.gen(function* () {
    const force = yield* forceOf(request);
    const { voters, learners } = yield* leaderConfiguration(server);
    if (voters.includes(id)) return done;
    if (!learners.includes(id)) return yield* notFound(`${id} is not a learner`);
    yield* server.changeMembers({
      voters: [...voters, id],
      learners: learners.filter((other) => other !== id),
      force,
    });
    return done;
  });
}

function removeMember({ server }: ApiContext, request: OfMember): Answer<typeof done> {
  const { id } = request.params;
  return Effect.gen(function* () {
    const force = yield* forceOf(request);
    const { voters, learners } = yield* leaderConfiguration(server);
    const others = (ids: readonly ServerId[]) => ids.filter((other) => other !== id);
    if (!voters.includes(id) && !learners.includes(id)) {
      return yield* notFound(`${id} is not a member`);
    }
    if (voters.length === 1 && voters[0] === id) {
      return yield* malformed(`${id} is the only voter: it cannot be removed`);
    }
    yield* server.changeMembers({ voters: others(voters), learners: others(learners), force });
    yield* forget(server, id);
    return done;
  });
}

/** Removes an address. It may fail, because a leader that removed itself leads no longer. */
function forget(server: KeyValueServer, id: ServerId): Effect.Effect<void> {
  return id === server.id ? Effect.void : Effect.ignore(address(server, id, null));
}

/** A new server has not answered yet, or lacks entries. */
const isBehind = (error: RequestError): boolean =>
  error._tag === "Refused" && (error.reason === "not-caught-up" || error.reason === "silent");

/** The progress of a learner that did not catch up, with advice. */
function behind(server: KeyValueServer, { id, peer }: Member, old: ServerId) {
  return Effect.map(server.status, ({ peers, lastIndex }) => {
    const entries = peers.find((it) => it.id === id)?.matchIndex ?? 0;
    const has = `has ${entries} of ${lastIndex} entries so far`;
    const stays = `it stays a learner, which is sent the log, and ${old} a voter`;
    const look = `see that ${id} runs, is reached at ${peer} and reaches the others`;
    return `it ${has} and did not catch up in time: ${stays}; ${look}, then ask again or remove it`;
  });
}

/** Adds the new server as a learner. Once it has the log, it replaces the old one in one change. */
function replaceMember({ server }: ApiContext, request: OfMember): Answer<typeof done> {
  const old = request.params.id;
  return Effect.gen(function* () {
    const giveUpAt = performance.now() + request.progressAfter;
    const force = yield* forceOf(request);
    const member = yield* memberOf(request);
    if (member.id === old) return yield* malformed(`id: ${old} cannot replace itself`);
    const before = yield* leaderConfiguration(server);
    if (!before.voters.includes(old)) return yield* notFound(`${old} is not a voter`);
    yield* addLearner(server, member, force);
    const { voters, learners } = yield* leaderConfiguration(server);
    yield* server
      .changeMembers({
        voters: [...new Set([...voters.filter((id) => id !== old), member.id])],
        learners: learners.filter((id) => id !== member.id),
        force,
      })
      .pipe(
        Effect.retry({
          // It ends only between attempts: one that was accepted is waited for.
          schedule: Schedule.spaced("50 millis"),
          while: (error) => isBehind(error) && performance.now() < giveUpAt,
        }),
        // This is not a definite failure, because the learner was added.
        Effect.catch((error) =>
          Effect.gen(function* () {
            const why = isBehind(error) ? yield* behind(server, member, old) : error.message;
            const message = `${member.id} was added as a learner, then: ${why}`;
            return yield* new OutcomeUnknown({ message });
          }),
        ),
      );
    yield* forget(server, old);
    return done;
  });
}

/** Why `to` itself cannot lead next; null if the refusal has another reason. */
function transferProblem(
  { reason }: Refused,
  to: ServerId,
  members: Configuration,
): Problem | null {
  if (reason === "already-leader")
    return new Problem({ code: reason, detail: `${to} is the leader already` });
  if (reason !== "not-a-voter") return null;
  const isLearner = members.learners.includes(to);
  const detail = isLearner ? `${to} is a learner, not a voter` : `${to} is not a member`;
  return new Problem({ code: reason, detail });
}

function transfer(
  { server }: ApiContext,
  { body }: ApiRequest,
): Answer<AnswerTo<Cluster["transfer"]>> {
  return Effect.gen(function* () {
    const asked = body["to"];
    if (asked !== undefined && typeof asked !== "string") {
      return yield* malformed("to: expected the name of a server");
    }
    yield* leaderConfiguration(server);
    const status = yield* server.status;
    const to = asked ?? successorOf(status);
    if (to === null) {
      const detail = "there is no other voter";
      return yield* new Problem({ code: "not-a-voter", detail });
    }
    yield* server.transfer(to).pipe(
      Effect.catchTag("Refused", (error) => {
        return Effect.fail(transferProblem(error, to, status.configuration) ?? error);
      }),
    );
    return { leader: to };
  });
}
