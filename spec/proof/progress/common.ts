/** What the proofs of all claims with rounds share, such as the events in which no kernel runs. */
import {
  type Event,
  type KernelConfig,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import type { Clauses } from "../../contract/terms.ts";
import { hasCounts } from "../../contract/values.ts";
import type { Deeds } from "../../progress/duties/deeds.ts";
// The interpreter reads a file of duties only if a proof imports it.
import "../../progress/duties/elections.ts";
import "../../progress/duties/flow.ts";
import "../../progress/duties/leadership.ts";
import { hasSoundLists } from "../../progress/duties/messages.ts";
import "../../progress/duties/reads.ts";
import "../../progress/duties/replication.ts";
import { at, first } from "../../statement/logic.ts";
import type { Run } from "../../statement/progress/index.ts";
import type { Due, Step } from "../../statement/progress/rounds.ts";
import { probeOf } from "../cluster/ghost.ts";
import {
  EventIsValid,
  messageAt,
  ServerInvariant,
  sendsAt,
  ValidSettings,
} from "../cluster/predicates.ts";
import { type Inner, take } from "../system/inner.ts";
import { any, type Model, predicate, unfold, value } from "../tactics.ts";
import { type Place, sameCluster } from "./same-cluster.ts";
import { deedAt } from "./tactics.ts";

/** The ghost has the cluster of the run, and whatever is overdue has been noted as late. */
export function ofRounds(run: Run, inner: Inner, place: Place): Clauses {
  const { round, heartbeat } = run;
  const { message } = place;
  const isNear = (due: Due): boolean =>
    due === 0 || (due > 0 && due <= round + 1 && (due >= round || run.wasLate(message)));
  return {
    ...sameCluster(run.cluster, inner.state, place),
    heartbeatIsNear: round >= 0 && heartbeat >= 0 && heartbeat <= round + 1,
    duesAreNear: isNear(run.arrival(message)) && isNear(run.report(message)),
  };
}

/** Learns the invariants of progress and of safety for the last turn of `id`, and for `message`. */
export function recallTurn(
  { cluster }: Run,
  inner: Inner,
  before: (place: Place) => void,
  id: ServerId,
  message: Message,
): void {
  const turn = cluster.lastTurn(id);
  const { config, state } = cluster.turn(id, turn);
  before({ id, turn, position: 0, message });
  inner.before(probeOf({ id, turnNumber: turn, laterTurn: turn, config, state }));
}

/** The proofs of the events in which no kernel runs. `probeAt` completes a probe. */
export function eventsWithoutAKernel<Ghost extends { inner: Inner }, Probe>(
  probeAt: (place: Place) => Probe,
) {
  type Hypothesis = (probe: Probe) => void;
  type Before = readonly [Run, Ghost, Hypothesis];

  /** The event reads the effect of `id` at this turn and position. */
  function follow(
    [run, ghost, before]: Before,
    [id, turn, position]: readonly [ServerId, number, number],
    taken: () => Inner,
  ) {
    const message = any("Message");
    before(probeAt({ id, turn, position, message }));
    recallTurn(run, ghost.inner, (place) => before(probeAt(place)), id, message);
    return { ghost: { ...ghost, inner: taken() }, check: before };
  }

  return {
    watchEntry: (_run: Run, ghost: Ghost, before: Hypothesis) => ({ ghost, check: before }),

    write: (run: Run, ghost: Ghost, before: Hypothesis, id: ServerId) =>
      follow([run, ghost, before], [id, run.cluster.lastDurable(id) + 1, 0], () =>
        take(ghost.inner, "write", id),
      ),

    send: (run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, turn: number, at: number) =>
      follow([run, ghost, before], [id, turn, at], () => take(ghost.inner, "send", id, turn, at)),

    feed(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId) {
      const { turn, position } = run.cluster.machine(id);
      return follow([run, ghost, before], [id, turn, position], () =>
        take(ghost.inner, "feed", id),
      );
    },

    tick: (run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, time: number) =>
      follow([run, ghost, before], [id, 0, 0], () => take(ghost.inner, "tick", id, time)),

    crash: (run: Run, ghost: Ghost, before: Hypothesis, id: ServerId) =>
      follow([run, ghost, before], [id, 0, 0], () => take(ghost.inner, "crash", id)),
  };
}

/** The step that the server `id` takes at `event`. */
export function stepAt({ cluster }: Run, id: ServerId, event: Event): Step {
  const { config, state } = cluster.turn(id, cluster.lastTurn(id));
  const { state: next, effects } = step(config, state, event);
  return { id, event, config, state, next, effects };
}

/** The first of `names` for which `holds` is true, or else `other`. */
export const firstOf = (
  names: readonly ServerId[],
  other: ServerId,
  holds: (id: ServerId) => boolean,
): ServerId =>
  value(() => {
    const place = first(0, names.length, (it) => holds(at(names, it)));
    return place < names.length ? at(names, place) : other;
  });

/** No receiver takes the message for malformed. */
export const IsSound = predicate({
  takes: "Message",
  body: (it) => hasCounts(it) && hasSoundLists(it) && it.from !== "",
});

export const isBetween = (it: Message, from: ServerId, to: ServerId, term: number): boolean =>
  it.from === from && it.to === to && it.term === term;

/** Whether the step has this deed, and it is a message for which `holds` is true. */
export function does(
  kind: keyof Deeds,
  [config, state, event]: readonly [KernelConfig, State, Event],
  [peer, index]: readonly [ServerId, number],
  holds: (it: Message) => boolean,
): boolean {
  const { effects } = step(config, state, event);
  const position = deedAt(kind, config, state, event, peer, index);
  return sendsAt(effects, position) && holds(messageAt(effects, position));
}

export function knowPremises(model: Model, config: KernelConfig, state: State, event: Event): void {
  unfold(ValidSettings, config);
  unfold(ServerInvariant, model, config, state);
  unfold(EventIsValid, model, config, state, event);
}
