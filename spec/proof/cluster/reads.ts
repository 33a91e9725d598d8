/**
 * Reads are linearizable. The probe names one read, the *watched* one, and `watch.ts` has the
 * formulas about it. `f` is the state of the model just before that read was asked.
 */

import {
  type Effect,
  type Event,
  type KernelConfig,
  type Message,
  type ReadName,
  recover,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { hasLease, roundOf, sameRead } from "../../contract/reads.ts";
import { type Clauses, has, isQuorum, last, latest, leads } from "../../contract/terms.ts";
import { isTimely } from "../../statement/clocks.ts";
import { type Cluster, isFreshAnswer, keepsRulesOfReads } from "../../statement/cluster.ts";
import { at, first } from "../../statement/logic.ts";
import { canRecover } from "../../statement/primitives.ts";
import { coversUpTo, isLatest, readIsCovered } from "../model/reads.ts";
import {
  any,
  byRecover,
  have,
  lemma,
  type Model,
  type Relation,
  unfold,
  value,
} from "../tactics.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { byTransitivity, growsAt, inForce, know, recallServer, stands } from "./growth.ts";
import { type Change, knowLease } from "./lease-events.ts";
import {
  after,
  Grows,
  isSend,
  LatestInForce,
  mayStep,
  messageAt,
  precedes,
  ready,
  within,
} from "./predicates.ts";
import { knowQuorums } from "./stages.ts";
import { knowContract } from "./steps.ts";
import {
  areReadsLinked,
  hasBegun,
  isTrueOfReads,
  mayHappenToReads,
  sendsTheTruthOfReads,
  type Watch,
  watchAfter,
} from "./watch.ts";

/** A `Watch` as arguments of a lemma. `asked` ignores its third name. */
type Watched = [f: Model, origin: ServerId, read: string, asked: Relation, early: Relation];

function watchOf(...[f, origin, read, asked, early]: Watched): Watch {
  const wasAsked = (name: ReadName): boolean => asked(name.origin, name.read, "");
  return {
    read: { origin, read },
    moment: {
      termOnDisk: f.termOnDisk,
      coversUpTo: (t, i) => coversUpTo(f, t, i),
      lastCommitted: Math.max(0, f.lastCommitted),
    },
    wasAsked,
    isEarly: (leader, name) =>
      early(leader, name.origin, name.read) && wasAsked(name) && !sameRead(name, { origin, read }),
  };
}

function watchedIn({ requests }: Cluster, ghost: Ghost, origin: ServerId, read: string): Watched {
  const asked: Relation = (id, name) => requests.wasAsked(id, name);
  return [ghost.moment(origin, read), origin, read, asked, ghost.early(origin, read)];
}

/** The watched read after the server `id` has taken the event `e`, and gone to the state `n`. */
function watchedAfter(watched: Watched, id: ServerId, e: Event, n: State): Watched {
  const { wasAsked, isEarly } = watchAfter(watchOf(...watched), id, e, n);
  const asked: Relation = (origin, read) => wasAsked({ origin, read });
  const early: Relation = (leader, origin, read) => isEarly(leader, { origin, read });
  return [watched[0], watched[1], watched[2], asked, early];
}

/** The effect `j` of the server `id` tells the truth about the watched read. */
function tellsOfReads(watch: Watch, id: ServerId, effects: readonly Effect[], j: number): Clauses {
  if (!within(j, effects)) return {};
  const it = at(effects, j);
  // One clause for each kind of message keeps the conditions small.
  const tells = (kind: Message["kind"]): boolean =>
    !isSend(it) || messageAt(effects, j).kind !== kind || sendsTheTruthOfReads(watch, it);
  const isAnswer = it.kind === "read-ready" && sameRead(watch.read, { origin: id, read: it.read });
  return {
    heartbeat: tells("heartbeat-request"),
    response: tells("heartbeat-response"),
    forwards: tells("read-index-request"),
    confirms: tells("read-index-response"),
    refusal:
      it.kind !== "reject" || it.read === null || watch.wasAsked({ origin: id, read: it.read }),
    answer: !isAnswer || (hasBegun(watch) && it.index >= watch.moment.lastCommitted),
  };
}

export function ofReads(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, k, j, message, origin, text } = probe;
  const { hadLeases, committedBefore } = cluster.requests;
  if (!keepsRulesOfReads(cluster)) return {};
  const watch = watchOf(...watchedIn(cluster, ghost, origin, text));
  const now = cluster.lastTurn(id);
  const { config, state } = cluster.turn(id, now);
  return {
    moment: precedes(ghost.moment(origin, text), ghost.g),
    noted: !hasBegun(watch) || committedBefore(origin, text) <= watch.moment.lastCommitted,
    hadLeases: !cluster.isUp(id) || !config.leaseReads || hadLeases,
    sentOfReads: !cluster.wasSent(message) || isTrueOfReads(watch, message),
    ...(cluster.isUp(id) ? areReadsLinked(watch, id, state) : {}),
    ...(k >= 0 && k <= now ? tellsOfReads(watch, id, cluster.turn(id, k).effects, j) : {}),
  };
}

/** Learns what the model says of a read, for a server with the state `s` in memory. */
function recallReads(f: Model, g: Model, c: KernelConfig, s: State, index: number): void {
  know(g, c, s);
  inForce(g, c, s);
  unfold(LatestInForce, g, s);
  recallServer(g, c, s, s.currentTerm);
  readIsCovered(f, g, c.id, s.currentTerm, index);
}

/** What the model says about a read that a step answers, or puts into a round, at index `i`. */
export const indexIsFresh = lemma({
  takes: "Model Model Model Config State Event Int",
  given: (f, g, h, c, s, e) =>
    mayStep(g, c, s, e) &&
    ready(g, c, s) &&
    ready(h, c, after(c, s, e)) &&
    precedes(f, g) &&
    Grows(g, h),
  shows: (f, _g, _h, c, s, e, i) => {
    const n = after(c, s, e);
    const wasNotBeyond = (id: ServerId): boolean => f.termOnDisk(id) <= s.currentTerm;
    const covers = i >= 0 && coversUpTo(f, s.currentTerm, i);
    const isFreshBy = (it: State): boolean =>
      !leads(it) ||
      !isQuorum(latest(it).configuration, wasNotBeyond) ||
      !covers ||
      i >= f.lastCommitted;
    return {
      term: wasNotBeyond(c.id) && (!leads(n) || n.currentTerm === s.currentTerm),
      covers:
        !leads(n) || i < s.commitIndex || i > n.commitIndex || !has(n, i, n.currentTerm) || covers,
      byOldQuorum: isFreshBy(s),
      byNewQuorum: isFreshBy(n),
    };
  },
  proof: (f, g, h, c, s, e, i) => {
    const n = after(c, s, e);
    knowContract(g, c, s, e, -1, "rules");
    growsAt(g, h, s.currentTerm);
    byTransitivity(f, g, h);
    recallReads(f, g, c, s, i);
    knowQuorums(g, s.currentTerm);
    have(() => !leads(n) || (n.commitIndex <= last(s) && n.currentTerm === s.currentTerm));
    recallReads(f, h, c, n, i);
  },
});

/** The index at which the effect `j` answers a read, or 0. */
function answeredAt(effects: readonly Effect[], j: number): number {
  if (!within(j, effects)) return 0;
  const it = at(effects, j);
  if (it.kind === "read-ready") return it.index;
  return it.kind === "send" && it.message.kind === "read-index-response" ? it.message.index : 0;
}

export const stepKeepsReads = lemma({
  takes: "Model Model Config State Event Int Model Name Name Relation Relation",
  given: (g, h, c, s, e, _j, ...watched) => ({
    steps: mayStep(g, c, s, e) && ready(g, c, s) && ready(h, c, after(c, s, e)),
    lease: !hasLease(after(c, s, e)) || isLatest(watched[0], s.currentTerm),
    order: precedes(watched[0], g) && Grows(g, h),
    arrives: mayHappenToReads(watchOf(...watched), c.id, e),
    ...areReadsLinked(watchOf(...watched), c.id, s),
  }),
  shows: (_g, _h, c, s, e, j, ...watched) => {
    const { state: n, effects } = step(c, s, e);
    const watch = watchOf(...watchedAfter(watched, c.id, e, n));
    return { ...areReadsLinked(watch, c.id, n), ...tellsOfReads(watch, c.id, effects, j) };
  },
  proof: (g, h, c, s, e, j, f) => {
    const { state: n, effects } = step(c, s, e);
    const answered = value(() => answeredAt(effects, j));
    indexIsFresh(f, g, h, c, s, e, answered);
    indexIsFresh(f, g, h, c, s, e, roundOf(n)?.index ?? 0);
    knowContract(g, c, s, e, j, "readRules effectRules readEffectRules noticeRules");
  },
});

export const startsWithoutReads = lemma({
  takes: "Config Disk",
  given: (c, disk) => canRecover(c, disk),
  shows: (c, disk) => {
    const { role } = recover(c, disk).state;
    return role.kind === "follower" && role.reads.length === 0;
  },
  proof: (c, disk) => byRecover(any("Model"), c, disk),
});

/** Until a read is asked, its moment moves on with the model. */
function withMoments({ requests }: Cluster, ghost: Ghost): Ghost {
  const moment = (origin: ServerId, read: string): Model =>
    requests.wasAsked(origin, read) ? ghost.moment(origin, read) : ghost.g;
  return { ...ghost, moment };
}

/** The ghost's record of reads after a step of `id` to the state `n`. */
export function readsAfter(
  cluster: Cluster,
  ghost: Ghost,
  id: ServerId,
  e: Event,
  n: State,
): Ghost {
  const early = (origin: ServerId, read: string): Relation =>
    watchedAfter(watchedIn(cluster, ghost, origin, read), id, e, n)[4];
  return { ...withMoments(cluster, ghost), early };
}

/** Uses `stepKeepsReads` for the step of `id`, unless that step breaks an assumption. */
export function keepReads(change: Change, e: Event, { origin, text, j }: Probe): void {
  const { cluster, ghost, next, id } = change;
  const { hadLeases, wasAsked } = cluster.requests;
  const { config, state } = cluster.turn(id, cluster.lastTurn(id));
  if (!keepsRulesOfReads(cluster) || (e.kind === "read" && wasAsked(id, e.read))) return;
  if (hadLeases && !isTimely(cluster.clocks, id, state, e)) return;
  const watched = watchedIn(cluster, withMoments(cluster, ghost), origin, text);
  stands(ghost.g, id, 0);
  knowLease(change, e, watched[0]);
  stepKeepsReads(ghost.g, next.g, config, state, e, j, ...watched);
}

/** Takes the first stale answer in the last turn of `id`, and refutes it by watching its read. */
export function concludeReads(cluster: Cluster, before: Hypothesis, id: ServerId): void {
  const k = cluster.lastTurn(id);
  const { effects } = cluster.turn(id, k);
  const isStale = (it: number): boolean => !isFreshAnswer(cluster, id, at(effects, it));
  const j = value(() => first(0, effects.length, isStale));
  if (!within(j, effects)) return;
  const it = at(effects, j);
  const text = it.kind === "read-ready" ? it.read : "";
  before(probeOf({ part: "reads", id, k, j, origin: id, text }));
}
