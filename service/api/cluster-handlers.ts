/** Operations on the cluster itself: its members (thesis §4), leadership, snapshots. */
import * as Effect from "effect/Effect";
import { type Configuration, isMember, isVoter, type ServerId } from "../../kernel/index.ts";
import { effectOf } from "../../shell/api/effect-server.ts";
import type { Refused, RequestError } from "../../shell/base/errors.ts";
import { returningNames } from "../../shell/base/names.ts";
import { successorOf } from "../../shell/driver/successors.ts";
import type { MemberOptions } from "../../shell/interfaces/membership.ts";
import { inDoubt } from "../../shell/members/member-attempt.ts";
import { parseAddress } from "../../shell/transport/options.ts";
import { VERSION } from "../../shell/version.ts";
import { backupOf } from "../backup.ts";
import { type Address, addressCommand, validateAddress } from "../machines/cluster.ts";
import { withCommands } from "./advice.ts";
import type { DataUsage } from "./data-limit.ts";
import type { ApiServer } from "./handler.ts";
import {
  type Answer,
  type ApiContext,
  type ApiRequest,
  done,
  type Handlers,
  leaderHint,
  malformed,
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
      const member = yield* memberOf(request);
      const { id, peer, client } = member;
      const { voters, outgoingVoters } = yield* leaderConfiguration(server);
      if (outgoingVoters.includes(id) && !voters.includes(id))
        return yield* new Problem({ code: "change-in-progress", detail: leavingText(id) });
      const listed = server.stale().addresses.get(id);
      // Unless it moves a voter, the call says that this server serves.
      if (voters.includes(id) && listed?.peer === peer && listed.client === client)
        yield* effectOf(
          server.addMember(id, peer, { ...ONCE, force, waitMs: request.progressAfter }),
        );
      yield* enter(server, member, force);
      return done;
    }),
  promoteMember: ofMember("promoteMember", "learner"),
  removeMember: ofMember("removeMember", "member"),
  replaceMember,
  transfer,
  snapshot,
  backup: ({ server, cluster }) =>
    Effect.map(effectOf(server.read), () =>
      server.backupSource.pace(backupOf(cluster, server.stale(), server.status())),
    ),
};

function status(context: ApiContext): Answer<AnswerTo<Cluster["status"]>> {
  const disk = context.disk();
  const expiry = context.expiry();
  const { leaderId, ...fields } = context.server.status();
  return Effect.sync(() => ({
    ...fields,
    ...(fields.trouble !== undefined && { trouble: withCommands(fields.trouble) }),
    ...(fields.alarms !== undefined && { alarms: fields.alarms.map(withCommands) }),
    version: VERSION,
    leader: leaderHint(context, leaderId),
    ...(disk === null ? {} : { disk }),
    data: inWholeBytes(context.dataLimit.usageIn(context.server.stale())),
    ...(expiry === null ? {} : { certificateExpires: new Date(expiry).toISOString() }),
  }));
}

/** A limit may be a fraction or infinite, and clients accept only whole numbers. */
function inWholeBytes({ bytes, maxBytes }: DataUsage): DataUsage {
  return { bytes, maxBytes: Math.min(Math.floor(maxBytes), Number.MAX_SAFE_INTEGER) };
}

/** Until a server has the address book, it lists its configured addresses. */
function members({ server, knownAddresses }: ApiContext): Answer<AnswerTo<Cluster["members"]>> {
  return Effect.sync(() => {
    const [{ addresses: book }, { configuration, leaderId }] = [server.stale(), server.status()];
    const returning = returningNames(server.route().configuration);
    const isStale = leaderId === null || server.whyNot("ready") !== null;
    const isNew = configuration.voters.length === 0;
    const addresses = [...new Map([...knownAddresses, ...book])]
      .filter(([id]) => isNew || isMember(configuration, id))
      .map(([id, address]) => ({ id, ...address }));
    return {
      ...configuration,
      addresses,
      ...(returning.length > 0 && { returning }),
      ...(isStale && { isStale }),
    };
  });
}

function snapshot({ server }: ApiContext): Answer<AnswerTo<Cluster["snapshot"]>> {
  return Effect.gen(function* () {
    const { id, configuration } = server.status();
    if (configuration.voters.length === 0)
      return yield* new Problem({ code: "not-ready", detail: `${id} has not joined yet` });
    const { lastIndex, lastTerm } = yield* effectOf(server.takeSnapshot);
    return { lastIndex, lastTerm };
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
const leaderConfiguration = (server: ApiServer): Effect.Effect<Configuration, RequestError> =>
  Effect.map(effectOf(server.read), () => server.status().configuration);

const leavingText = (id: ServerId): string => `${id} is leaving the voters`;

function notFound(detail: string): Effect.Effect<never, Problem> {
  return Effect.fail(new Problem({ code: "not-found", detail }));
}

/** A route makes one attempt, because the client repeats it. */
const ONCE: MemberOptions = { waitMs: 0, mayShareAddress: true };

/**
 * Adds a learner, or moves a member. The state machine's book gets both addresses too: clients need
 * the URL.
 */
export const enter = Effect.fnUntraced(function* (
  server: ApiServer,
  { id, ...place }: Member,
  force = false,
): Effect.fn.Return<void, RequestError> {
  const members = yield* leaderConfiguration(server);
  const listed = server.stale().addresses.get(id);
  const hasMoved = listed && listed.peer !== place.peer && parseAddress(place.peer) !== null;
  if (!isMember(members, id))
    yield* effectOf(server.addMember(id, place.peer, { ...ONCE, force, learner: true }));
  else if (hasMoved || members.learners.includes(id))
    yield* effectOf(server.moveMember(id, place.peer, ONCE));
  // A learner that has lost its disk needs a new id.
  if (members.learners.includes(id))
    yield* effectOf(server.addMember(id, place.peer, { ...ONCE, force, learner: true }));
  if (listed?.peer === place.peer && listed.client === place.client) return;
  const proposed = effectOf(server.propose(addressCommand(id, place)));
  const response = yield* Effect.mapError(proposed, inDoubt(`${id} is a member`));
  if (response.kind === "refused")
    return yield* inDoubt(`${id} is a member`)({ message: response.detail });
});

/** The handler that makes `change` to a member. `what` says what any other server is not. */
function ofMember(change: "promoteMember" | "removeMember", what: string) {
  return Effect.fnUntraced(function* ({ server }: ApiContext, request: OfMember) {
    const { id } = request.params;
    const force = yield* forceOf(request);
    const members = yield* leaderConfiguration(server);
    if (!isMember(members, id)) return yield* notFound(`${id} is not a ${what}`);
    const waitMs = change === "promoteMember" ? request.progressAfter : 0;
    return yield* Effect.as(effectOf(server[change](id, { ...ONCE, force, waitMs })), done);
  });
}

function replaceMember({ server }: ApiContext, request: OfMember): Answer<typeof done> {
  const old = request.params.id;
  return Effect.gen(function* () {
    const giveUpAt = performance.now() + request.progressAfter;
    const force = yield* forceOf(request);
    const member = yield* memberOf(request);
    const { id, peer } = member;
    if (id === old) {
      yield* effectOf(
        server.replaceMember(id, id, peer, { ...ONCE, force, waitMs: request.progressAfter }),
      );
      yield* Effect.mapError(enter(server, member, force), inDoubt(`${id} is back`));
      return done;
    }
    const members = yield* leaderConfiguration(server);
    if (!isVoter(members, old)) return yield* notFound(`${old} is not a voter`);
    yield* enter(server, member, force);
    const options = { ...ONCE, force, waitMs: Math.max(0, giveUpAt - performance.now()) };
    const replaced = members.voters.includes(id)
      ? Effect.andThen(
          effectOf(server.promoteMember(id, options)),
          effectOf(server.removeMember(old, options)),
        )
      : effectOf(server.replaceMember(old, id, peer, options));
    return yield* Effect.mapError(
      Effect.as(replaced, done),
      inDoubt(`${id} was added as a learner`),
    );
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
  if (members.outgoingVoters.includes(to))
    return new Problem({ code: reason, detail: leavingText(to) });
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
    const status = server.status();
    const to = asked ?? successorOf(status);
    if (to === null) {
      const detail = "there is no other voter";
      return yield* new Problem({ code: "not-a-voter", detail });
    }
    yield* effectOf(server.transfer(to)).pipe(
      Effect.catchTag("Refused", (error) => {
        return Effect.fail(transferProblem(error, to, status.configuration) ?? error);
      }),
    );
    return { leader: to };
  });
}
