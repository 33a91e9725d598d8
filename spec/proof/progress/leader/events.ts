/** The first run, each event, and the property. */

import {
  type Configuration,
  type Event,
  type KernelConfig,
  type Message,
  recover,
  type ServerId,
} from "../../../../kernel/index.ts";
import type { Founding } from "../../../statement/cluster.ts";
import type { Run } from "../../../statement/progress/index.ts";
import { stateOf } from "../../../statement/progress/rounds.ts";
import { ServerInvariant } from "../../cluster/predicates.ts";
import { type Inner, take } from "../../system/inner.ts";
import { any, byRecover, fold, unfold } from "../../tactics.ts";
import { eventsWithoutAKernel, recallTurn } from "../common.ts";
import type { Place } from "../same-cluster.ts";
import { knowAdvance, knowPace } from "./chase.ts";
import { CommitsInTime, leaderAcceptsWhatFits, stepCommitsInTime } from "./commits.ts";
import { type Ghost, type Probe, pairOf, REPORT, TIMER } from "./invariant.ts";
import { heartbeatTimerRuns, NO_PEER, Tracks } from "./steps.ts";

type Hypothesis = (probe: Probe) => void;
type Choice = { readonly ghost: Ghost; readonly check: Hypothesis };

const probeAt = (place: Place): Probe => ({ ...place, quorum: any("Members"), index: 0 });

export function atFirst(
  _: Founding,
  _leader: ServerId,
  _follower: ServerId,
  _up: Configuration,
  inner: Inner,
): Choice {
  const none = any("Message");
  return {
    ghost: { inner, pace: NO_PEER, stage: TIMER, token: none, transfer: none },
    check: () => {},
  };
}

function recall(run: Run, { inner, token }: Ghost, before: Hypothesis, id: ServerId): void {
  recallTurn(run, inner, (place) => before(probeAt(place)), id, token);
}

export const KEEPS = {
  ...eventsWithoutAKernel<Ghost, Probe>(probeAt),

  mark(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    recall(run, ghost, before, run.server);
    knowPace(pairOf(run), ghost.inner, ghost);
    const stage = ghost.pace.tier === 3 ? REPORT : TIMER;
    return { ghost: { ...ghost, stage, token: ghost.transfer }, check: before };
  },

  nextRound: (_run: Run, ghost: Ghost, before: Hypothesis): Choice => ({ ghost, check: before }),

  step(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, event: Event, reported: number) {
    const { cluster, server: leader, catchUp: wait } = run;
    const message = event.kind === "message" ? event.message : any("Message");
    const { config, state } = cluster.turn(id, cluster.lastTurn(id));
    const { model } = ghost.inner.ghost;
    before(probeAt({ id, turn: reported, position: 0, message }));
    recall(run, ghost, before, id);
    recall(run, ghost, before, leader);
    const inner = take(ghost.inner, "step", id, event, reported);
    if (id === leader) heartbeatTimerRuns(model, config, state, event);
    if (id === leader) leaderAcceptsWhatFits(model, config, state, event);
    const isInTime = wait.isOn && cluster.history.areFirstMembersSound && !run.wasLate(ghost.token);
    const chase = knowAdvance(pairOf(run), ghost, [id, event, isInTime], ghost.inner, inner);
    const check = (probe: Probe): void => {
      before(probe);
      before({ ...probe, message: chase.token });
      before({ ...probe, message: chase.transfer });
      if (id === leader) stepCommitsInTime(model, config, state, event, probe.quorum, probe.index);
    };
    return { ghost: { inner, ...chase }, check };
  },

  start(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, config: KernelConfig): Choice {
    recall(run, ghost, before, id);
    const inner = take(ghost.inner, "start", id, config);
    const disk = run.cluster.disk(id);
    byRecover(inner.ghost.model, config, disk);
    const { state } = recover(config, disk);
    fold(Tracks, state, run.other, -1, 0, 0);
    const pace = id === run.server ? NO_PEER : ghost.pace;
    const check = (probe: Probe): void => {
      before(probe);
      fold(CommitsInTime, id, state, probe.quorum, probe.index);
    };
    return { ghost: { ...ghost, inner, pace }, check };
  },
};

export const witness = (_run: Run, { token }: Ghost): Message => token;

export function concludes(
  run: Run,
  ghost: Ghost,
  before: Hypothesis,
  up: Configuration,
  index: number,
): void {
  const { cluster, server: leader } = run;
  recall(run, ghost, before, leader);
  knowPace(pairOf(run), ghost.inner, ghost);
  before({ id: leader, turn: 0, position: 0, message: ghost.token, quorum: up, index });
  if (!cluster.isUp(leader)) return;
  const { config } = cluster.turn(leader, cluster.lastTurn(leader));
  unfold(ServerInvariant, ghost.inner.ghost.model, config, stateOf(cluster, leader));
  unfold(CommitsInTime, leader, stateOf(cluster, leader), up, index);
}
