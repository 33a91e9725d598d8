/** All servers of the cluster, as one of them sees them now. */

import * as Effect from "effect/Effect";
import { askPeer } from "./forwarding.ts";
import { type Answer, type ApiContext, leaderHint } from "./handler.ts";
import type { AnswerTo, operations } from "./operations.ts";

type Cluster = typeof operations.cluster;
type Overview = AnswerTo<Cluster["overview"]>;

const MAX_EVENTS = 50;

/** Asks every member for its status and its latest events. `own` is this server's status. */
export function overviewOf(
  context: ApiContext,
  own: Answer<AnswerTo<Cluster["status"]>>,
): Answer<Overview> {
  return Effect.gen(function* () {
    const { id: self, configuration } = context.server.status();
    const { voters, outgoingVoters, learners } = configuration;
    const members = [...new Set([...voters, ...outgoingVoters, ...learners, self])].sort();
    const ownStatus = yield* own;
    const ask = (id: string, name: string) => askPeer(context.peers, id, `cluster.${name}`);
    const answersOf = (id: string): Effect.Effect<unknown[]> =>
      id === self
        ? Effect.succeed([ownStatus, { events: context.events() }])
        : Effect.all([ask(id, "status"), ask(id, "events")], { concurrency: 2 });
    const all = yield* Effect.forEach(members, answersOf, { concurrency: "unbounded" });
    const answers = all as [typeof ownStatus | null, AnswerTo<Cluster["events"]> | null][];
    const events = answers.flatMap(([, it]) => it?.events ?? []);
    return {
      servers: members.map((id, at) => {
        const url = leaderHint(context, id)?.url ?? null;
        return { id, url, status: answers[at]?.[0] ?? null };
      }),
      events: events.toSorted((a, b) => (a.time < b.time ? -1 : 1)).slice(-MAX_EVENTS),
    };
  });
}
