/** All servers of the cluster, as one of them sees them now. */
import * as Effect from "effect/Effect";
import { askOther } from "./forwarding.ts";
import { type Answer, type ApiContext, stateAndStatus } from "./handler.ts";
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
    const [{ addresses }, { id: self, configuration }] = yield* stateAndStatus(context.server);
    const { voters, outgoingVoters, learners } = configuration;
    const members = [...new Set([...voters, ...outgoingVoters, ...learners, self])].sort();
    const ownStatus = yield* own;
    const answers = yield* Effect.forEach(
      members,
      (id) => {
        const url = (addresses.get(id) ?? context.knownAddresses.get(id))?.client ?? null;
        if (id === self) {
          return Effect.succeed({ id, url, status: ownStatus, events: context.events() });
        }
        return Effect.map(
          Effect.all(
            [
              askOther(context, id, "cluster.status") as Effect.Effect<typeof ownStatus | null>,
              askOther(context, id, "cluster.events") as Effect.Effect<Events | null>,
            ],
            { concurrency: 2 },
          ),
          ([status, events]) => ({ id, url, status, events: events?.events ?? [] }),
        );
      },
      { concurrency: "unbounded" },
    );
    const events = answers.flatMap((answer) => answer.events);
    return {
      servers: answers.map(({ id, url, status }) => ({ id, url, status })),
      events: events.toSorted((a, b) => (a.time < b.time ? -1 : 1)).slice(-MAX_EVENTS),
    };
  });
}

type Events = AnswerTo<Cluster["events"]>;
