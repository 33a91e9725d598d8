/** The first run, each event, and the claim. */

import {
  type Configuration,
  type Event,
  type KernelConfig,
  type Message,
  recover,
  type ServerId,
  step,
} from "../../../../kernel/index.ts";
import { last, leads } from "../../../contract/terms.ts";
import type { Founding } from "../../../statement/cluster.ts";
import { first } from "../../../statement/logic.ts";
import { isSame } from "../../../statement/primitives.ts";
import { commitAtWatch, endsALap } from "../../../statement/progress/commit.ts";
import type { Run } from "../../../statement/progress/index.ts";
import { isExcused, officeAtMark } from "../../../statement/progress/office.ts";
import { isOutdated, isRival, isThreat, preVotesOf } from "../../../statement/progress/rivals.ts";
import { stateOf } from "../../../statement/progress/rounds.ts";
import { probeOf } from "../../cluster/ghost.ts";
import { messageAt, ServerInvariant, sendsAt } from "../../cluster/predicates.ts";
import { byProperties, type Inner, take } from "../../system/inner.ts";
import { any, byRecover, fold, unfold, value } from "../../tactics.ts";
import { eventsWithoutAKernel, firstOf, recallTurn, stepAt } from "../common.ts";
import { advance, knowAdvance, knowPace } from "../leader/chase.ts";
import { type Chase, REPORT } from "../leader/invariant.ts";
import { heartbeatTimerRuns, NO_PEER, Tracks } from "../leader/steps.ts";
import type { Place } from "../same-cluster.ts";
import { byFlow, deedAt } from "../tactics.ts";
import {
  Awaits,
  laggardOf,
  lastServerCommits,
  leaderStoresItsEntry,
  newEntryIsWritten,
} from "./commits.ts";
import {
  BEAT,
  dueOf,
  ECHO,
  excuses,
  type Ghost,
  isChased,
  isWaiting,
  pairWith,
  TIMER,
} from "./invariant.ts";
import { isBetter, outsiderBecomesNoRival } from "./rivals.ts";
import {
  commitNeverFalls,
  followerKeepsItsLeader,
  HasHeard,
  heartbeatRestartsTimers,
  IsBacked,
  leaderHearsItsFollower,
  leaderKeepsOffice,
  stepSendsNoThreat,
} from "./steps.ts";

type Hypothesis = (probe: Place) => void;
type Choice = { readonly ghost: Ghost; readonly check: Hypothesis };

/** A lap begins. */
const anew = (chase: Chase): Chase => ({
  ...chase,
  stage: chase.pace.tier === 3 ? REPORT : TIMER,
  token: chase.transfer,
});

export function atFirst(
  _: Founding,
  _id: ServerId,
  _other: ServerId,
  _up: Configuration,
  inner: Inner,
): Choice {
  const none = any("Message");
  const chase = () => ({ pace: NO_PEER, stage: TIMER, token: none, transfer: none });
  const ghost = { inner, stage: () => TIMER, token: () => none, excuse: none, delay: none, chase };
  return { ghost, check: () => {} };
}

function recall(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId): void {
  recallTurn(run, ghost.inner, before, id, ghost.token(id));
}

/** Learns that the entry is committed, if the last lap has ended. */
function knowCommit(run: Run, ghost: Ghost, before: Hypothesis): void {
  const { cluster, server: leader, up, commit } = run;
  if (!isWaiting(run, ghost)) return;
  const { config, state } = cluster.turn(leader, cluster.lastTurn(leader));
  const laggard = laggardOf(state, up.voters, commit.index, leader);
  const { pace } = ghost.chase(laggard);
  recall(run, ghost, before, laggard);
  unfold(ServerInvariant, ghost.inner.ghost.model, config, state);
  unfold(Awaits, state, up, commit.index);
  unfold(Tracks, state, laggard, pace.tier, pace.match, pace.next);
  byFlow(config, state, laggard, up);
}

/** Learns that a step of `id`, after which the claim goes on, keeps the peace. */
function knowPeace(
  run: Run,
  ghost: Ghost,
  before: Hypothesis,
  inner: Inner,
  [id, event]: readonly [ServerId, Event],
): void {
  const [{ cluster, server: leader, up }, { model }] = [run, ghost.inner.ghost];
  const { term } = run.office;
  const turn = cluster.lastTurn(id);
  const { config, state } = cluster.turn(id, turn);
  const { effects } = step(config, state, event);
  const own = cluster.turn(leader, cluster.lastTurn(leader));
  if (!up.voters.includes(id)) {
    const hasCause =
      isRival(state, up.voters, term) ||
      (event.kind === "message" && isThreat(event.message, up.voters, term)) ||
      !config.preVote ||
      isOutdated(run, state, event);
    if (hasCause) return;
    const better = firstOf(preVotesOf(state), id, (it) => isBetter(model, it, id));
    recall(run, ghost, before, better);
    if (event.kind === "message") recall(run, ghost, before, event.message.from);
    // No log is worse than that of a server which has never started.
    unfold(ServerInvariant, model, config, state);
    outsiderBecomesNoRival(model, config, state, event, own.config, own.state, up);
    // Only the leader can lead its term.
    byProperties(inner, id, own.config, own.state);
  }
  const threatens = (it: number): boolean =>
    sendsAt(effects, it) && isThreat(messageAt(effects, it), up.voters, term);
  const position = value(() => first(0, effects.length, threatens));
  stepSendsNoThreat(model, config, state, event, up, term, position);
}

/** Learns what a step of the leader does, after which the claim goes on. */
function knowOffice(run: Run, ghost: Ghost, before: Hypothesis, event: Event): void {
  const [{ cluster, server: leader, up }, { model }] = [run, ghost.inner.ghost];
  const { config, state } = cluster.turn(leader, cluster.lastTurn(leader));
  const result = step(config, state, event);
  const { isOn, index } = run.commit;
  const silent = firstOf(up.voters, leader, (it) => it !== leader && !HasHeard(state, it));
  recall(run, ghost, before, silent);
  leaderKeepsOffice(model, config, state, event, up);
  fold(IsBacked, leader, result.state, up);
  leaderStoresItsEntry(model, config, state, event, index);
  if (isOn && cluster.history.areFirstMembersSound && !run.wasLate(ghost.delay))
    lastServerCommits(model, config, state, event, up, index);
}

/** Learns what the follower `id` does with the leader's heartbeat, which is `message`. */
function knowHeartbeat(run: Run, inner: Inner, id: ServerId, event: Event, message: Message): void {
  const { cluster, server: leader, office } = run;
  const turnNumber = cluster.lastTurn(id);
  const { config, state } = cluster.turn(id, turnNumber);
  const knowLeader = (origin: ServerId, term: number): void =>
    inner.before(probeOf({ part: "leaders", id, turnNumber, message, origin, term }));
  knowLeader(leader, office.term);
  knowLeader(state.leaderId ?? "", state.currentTerm);
  heartbeatRestartsTimers(inner.ghost.model, config, state, event, leader, office.term);
}

export const KEEPS = {
  ...eventsWithoutAKernel<Ghost, Place>((place) => place),

  mark(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    const { cluster, server: leader, up } = run;
    recall(run, ghost, before, leader);
    if (value(() => officeAtMark(run).isOn)) fold(IsBacked, leader, stateOf(cluster, leader), up);
    return { ghost: { ...ghost, stage: () => TIMER }, check: before };
  },

  watchEntry(run: Run, ghost: Ghost, before: Hypothesis, stored: number): Choice {
    const { cluster, server: leader, up } = run;
    const { config, state } = cluster.turn(leader, cluster.lastTurn(leader));
    const { isOn, index } = value(() => commitAtWatch(run, run.commit, stored));
    const isInOffice = run.office.isOn && !excuses(run, ghost.excuse);
    recall(run, ghost, before, leader);
    if (isOn && isInOffice) {
      unfold(ServerInvariant, ghost.inner.ghost.model, config, state);
      fold(Awaits, state, up, index);
    }
    const check = (probe: Place): void => {
      const it = ghost.chase(probe.id);
      before(probe);
      before({ ...probe, message: it.transfer });
      knowPace(pairWith(run, probe.id), ghost.inner, it);
      if (isInOffice) unfold(IsBacked, leader, state, up);
    };
    return { ghost: { ...ghost, chase: (id) => anew(ghost.chase(id)) }, check };
  },

  nextRound(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    const { server: leader, up, commit: wait } = run;
    const isMissed = (id: ServerId): boolean =>
      id !== run.server && dueOf(run, ghost, id) <= run.round;
    const late = firstOf(run.up.voters, run.server, isMissed);
    recall(run, ghost, before, late);
    recall(run, ghost, before, run.server);
    // A follower that has stored nothing in a whole lap shows that a host was late.
    const isLapOver = endsALap(run, wait);
    const isSlow = (id: ServerId): boolean =>
      isLapOver &&
      isWaiting(run, ghost) &&
      id !== leader &&
      ghost.chase(id).pace.match <= wait.stored &&
      wait.stored < wait.index;
    const slow = firstOf(up.voters, leader, isSlow);
    const know = (probe: Place): void => {
      const it = ghost.chase(probe.id);
      before(probe);
      before({ ...probe, message: it.token });
      before({ ...probe, message: it.transfer });
      knowPace(pairWith(run, probe.id), ghost.inner, it);
    };
    know({ id: slow, turn: 0, position: 0, message: ghost.excuse });
    const excuse = excuses(run, ghost.excuse) ? ghost.excuse : ghost.token(late);
    const delay = run.wasLate(ghost.delay) ? ghost.delay : ghost.chase(slow).token;
    const chase = (id: ServerId): Chase => (isLapOver ? anew(ghost.chase(id)) : ghost.chase(id));
    const check = (probe: Place): void => {
      know(probe);
      before({ ...probe, message: ghost.token(probe.id) });
      if (run.office.isOn && !excuses(run, ghost.excuse))
        unfold(IsBacked, leader, stateOf(run.cluster, leader), up);
    };
    return { ghost: { ...ghost, excuse, delay, chase }, check };
  },

  step(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, event: Event, reported: number) {
    const [{ cluster, server: leader, up }, { model }] = [run, ghost.inner.ghost];
    const { hasJoined } = run.office;
    const message = event.kind === "message" ? event.message : any("Message");
    const { config, state, next, effects } = stepAt(run, id, event);
    before({ id, turn: reported, position: 0, message });
    recall(run, ghost, before, id);
    recall(run, ghost, before, leader);
    const inner = take(ghost.inner, "step", id, event, reported);
    if (id === leader) heartbeatTimerRuns(model, config, state, event);
    if (leads(next) && (!leads(state) || last(next) > last(state)))
      newEntryIsWritten(model, config, state, event);

    const isOn = value(
      () =>
        run.office.isOn &&
        !excuses(run, ghost.excuse) &&
        !(up.voters.includes(id) && isExcused(run, run.office, stepAt(run, id, event))),
    );
    const arrives = (it: ServerId, stage: number): boolean =>
      event.kind === "message" && isSame(message, ghost.token(it)) && ghost.stage(it) === stage;
    const isFollower = isOn && id !== leader && up.voters.includes(id);
    const answers = isFollower && arrives(id, BEAT);
    if (isOn && id === leader) knowOffice(run, ghost, before, event);
    if (isFollower && hasJoined(id)) followerKeepsItsLeader(model, config, state, event);
    commitNeverFalls(model, config, state, event);
    if (answers) knowHeartbeat(run, ghost.inner, id, event, message);
    if (isOn && !(isFollower && !hasJoined(id))) knowPeace(run, ghost, before, inner, [id, event]);
    knowCommit(run, ghost, before);

    const beats = (it: ServerId): boolean =>
      id === leader && event.kind === "heartbeat-timeout" && ghost.stage(it) === TIMER;
    const stage = (it: ServerId): number => {
      if (id === leader && arrives(it, ECHO)) return TIMER;
      return ghost.stage(it) + (beats(it) || (answers && it === id) ? 1 : 0);
    };
    const token = (it: ServerId): Message => {
      const position = beats(it)
        ? deedAt("beat", config, state, event, it, 0)
        : deedAt("echo", config, state, event, "", 0);
      const isNew = (beats(it) || (answers && it === id)) && sendsAt(effects, position);
      return isNew ? messageAt(effects, position) : ghost.token(it);
    };
    // A message that is asked for again may be overdue already.
    const late = firstOf(up.voters, id, (it) => excuses(run, token(it)));
    const excuse = excuses(run, ghost.excuse) ? ghost.excuse : value(() => token(late));
    const turnOf = (it: ServerId) =>
      [id, event, isOn && isChased(run, ghost, it, ghost.chase(it))] as const;
    const chase = (it: ServerId): Chase => {
      const { pace, stage, token, transfer } = advance(
        pairWith(run, it),
        ghost.chase(it),
        turnOf(it),
      );
      return { pace, stage, token, transfer };
    };
    const check = (probe: Place): void => {
      const [one, old] = [pairWith(run, probe.id), ghost.chase(probe.id)];
      before(probe);
      before({ ...probe, message: old.token });
      if (isOn) unfold(IsBacked, leader, stateOf(cluster, leader), up);
      const chased = knowAdvance(one, old, turnOf(probe.id), ghost.inner, inner);
      before({ ...probe, message: chased.token });
      before({ ...probe, message: chased.transfer });
      before({ ...probe, message: ghost.token(probe.id) });
      before({ ...probe, message: value(() => token(probe.id)) });
      if (isOn && id === leader && probe.id !== id && up.voters.includes(probe.id))
        leaderHearsItsFollower(model, config, state, event, up, probe.id);
    };
    return { ghost: { ...ghost, inner, stage, token, excuse, chase }, check };
  },

  start(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, config: KernelConfig): Choice {
    recall(run, ghost, before, id);
    const inner = take(ghost.inner, "start", id, config);
    const disk = run.cluster.disk(id);
    byRecover(inner.ghost.model, config, disk);
    const chase = (it: ServerId): Chase =>
      id === run.server ? { ...ghost.chase(it), pace: NO_PEER } : ghost.chase(it);
    const check = (probe: Place): void => {
      before(probe);
      fold(Tracks, recover(config, disk).state, probe.id, -1, 0, 0);
    };
    return { ghost: { ...ghost, inner, chase }, check };
  },
};

export const witness = (run: Run, { excuse, delay }: Ghost): Message =>
  excuses(run, excuse) ? excuse : delay;

export function concludes(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId): void {
  recall(run, ghost, before, id);
  recall(run, ghost, before, run.server);
  knowCommit(run, ghost, before);
}
