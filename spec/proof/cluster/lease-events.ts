/** How each event changes the ghost of leases, and why it keeps their invariant. */

import {
  type Event,
  type KernelConfig,
  recover,
  type ServerId,
  step,
} from "../../../kernel/index.ts";
import { hasGivenUp } from "../../contract/leases.ts";
import { hasLease } from "../../contract/reads.ts";
import type { Cluster } from "../../statement/cluster.ts";
import { byOneLeader, byServerKnows } from "../model/fact-lemmas.ts";
import { Disks, Lawful } from "../model/invariant.ts";
import { any, fold, type Model, unfold } from "../tactics.ts";
import { Abstains, AllAbstain, abstains, isFreed, leaseIsExclusive } from "./abstention.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { byTransitivity, stands } from "./growth.ts";
import {
  askedBy,
  keepsLease,
  nameOfRound,
  promises,
  stepCountsResponses,
  stepKeepsPromises,
  stepNamesRounds,
  Waits,
} from "./lease-steps.ts";
import { lastOf } from "./leases.ts";
import { after, Grows, Holds, Kept } from "./predicates.ts";
import { startedBy, startRenewsPromise, stepStartsTimers } from "./timers.ts";

/** An event at the server `id`, which takes the ghost to `next`. */
export interface Change {
  readonly cluster: Cluster;
  readonly before: Hypothesis;
  readonly ghost: Ghost;
  readonly next: Ghost;
  readonly id: ServerId;
}

export function leasesAfterStep(cluster: Cluster, ghost: Ghost, id: ServerId, e: Event): Ghost {
  const { config: c, state: s } = lastOf(cluster, id);
  const n = after(c, s, e);
  const answer: Ghost["answer"] = (leader, p) => {
    const old = ghost.answer(leader, p);
    if (leader === id) return startedBy(c, s, e).lease ? -1 : old;
    const { config, state } = lastOf(cluster, leader);
    const isFirst = p === id && old < 0 && promises(c, s, e, state.currentTerm, askedBy(config));
    return isFirst ? cluster.lastTurn(id) + 1 : old;
  };
  const invitation: Ghost["invitation"] = (t) => {
    const [old, term] = [ghost.invitation(t), n.currentTerm];
    return hasGivenUp(c, n) && t <= term && !isFreed(old.term, term) ? { term, by: id } : old;
  };
  const grant: Ghost["grant"] = (leader) =>
    leader === id && !keepsLease(c, s, e) ? { state: s, event: e } : ghost.grant(leader);
  return { ...ghost, answer, invitation, grant };
}

/** Each promise that `id` made in a pending turn up to `k` now counts from the turn `to`. */
export function movePromises(
  cluster: Cluster,
  ghost: Ghost,
  id: ServerId,
  k: number,
  to: number,
): Ghost {
  const answer: Ghost["answer"] = (leader, p) => {
    const old = ghost.answer(leader, p);
    return p === id && cluster.lastDurable(id) < old && old <= k ? to : old;
  };
  return { ...ghost, answer };
}

/** What the model says of the inviter and of the votes of `p` stays true. */
function carryLeases({ ghost, next }: Change, p: ServerId, t: number): void {
  const { term, by } = ghost.invitation(t);
  unfold(Grows, ghost.g, next.g, by, "", term, 0, 0);
  abstains(ghost.g, next.g, p, t, term, next.invitation(t).term);
}

/** Learns that `p` has stored its promise, if the step counts it for the leader of `t`. */
function knowBacker(change: Change, e: Event, p: ServerId, t: number): void {
  const { cluster, before, ghost, id } = change;
  const { config: c, state: s } = lastOf(cluster, id);
  const message = e.kind === "message" ? e.message : any("Message");
  const { state, event } = ghost.grant(id);
  before(probeOf({ part: "leases", id: p, k: -1, t, origin: id, text: nameOfRound(s), message }));
  stepCountsResponses(ghost.g, c, s, e, state, event, p);
  byServerKnows(ghost.g, id, t);
  carryLeases(change, p, t);
}

export function stepKeepsLeases(change: Change, e: Event, probe: Probe): void {
  const { cluster, before, ghost, id } = change;
  const { config: c, state: s } = lastOf(cluster, id);
  const now = cluster.clocks.now(id);
  before({ ...probe, part: "leases", id, k: cluster.lastTurn(id), j: -1, time: now });
  stepStartsTimers(ghost.g, c, s, e, step(c, s, e).effects.length, probe.time - now);
  stepNamesRounds(ghost.g, c, s, e, probe.j, probe.origin, probe.text);
  stepKeepsPromises(ghost.g, c, s, e, probe.j);
  knowBacker(change, e, probe.id, probe.t);
}

/** If the step ends with a lease, no later leader had committed in the earlier state `f`. */
export function knowLease(change: Change, e: Event, f: Model): void {
  const { cluster, ghost, next, id } = change;
  const { config: c, state: s } = lastOf(cluster, id);
  const [g, h, n, t] = [ghost.g, next.g, after(c, s, e), s.currentTerm];
  stepKeepsPromises(g, c, s, e, -1);
  if (!hasLease(n)) return;
  const [{ state, event }, { term: w, by }] = [next.grant(id), next.invitation(t)];
  fold(AllAbstain, h, c, state, event, t, w, (p, u, candidate) => {
    knowBacker(change, e, p, t);
    unfold(Kept, g, h, id, g.now(id), p, 0);
    byServerKnows(h, id, t);
    unfold(Lawful, h);
    unfold(Disks, h, id);
    if (Abstains(h, p, t, w)) unfold(Abstains, h, p, t, w, u, candidate);
  });
  byOneLeader(h, id, by, t);
  byTransitivity(f, g, h);
  leaseIsExclusive(f, h, c, state, event, n, w, by);
}

export function writeKeepsLeases(change: Change, probe: Probe): void {
  const { cluster, before, id } = change;
  before({ ...probe, part: "leases", k: cluster.lastDurable(id) + 1, j: -1 });
  carryLeases(change, probe.id, probe.t);
}

function knowDisk({ cluster, before, id }: Change, probe: Probe): void {
  const k = cluster.lastDurable(id);
  before({ ...probe, part: "leases", id, k, j: -1 });
  if (k >= 0) unfold(Holds, cluster.disk(id), cluster.turn(id, k).state);
}

export function sendKeepsLeases(change: Change, probe: Probe): void {
  const { before, ghost, id } = change;
  knowDisk(change, probe);
  before({ ...probe, part: "leases", k: ghost.answer(probe.origin, id), j: -1 });
  stands(ghost.g, id, 0);
  carryLeases(change, probe.id, probe.t);
}

export function startKeepsLeases(change: Change, c: KernelConfig, probe: Probe): void {
  const { cluster, id } = change;
  const disk = cluster.disk(id);
  const n = recover(c, disk).state;
  knowDisk(change, probe);
  unfold(Holds, disk, n);
  startRenewsPromise(c, disk, probe.time - cluster.clocks.now(id));
  if (Waits(n, id, probe.text)) unfold(Waits, n, id, probe.text);
  carryLeases(change, probe.id, probe.t);
}
