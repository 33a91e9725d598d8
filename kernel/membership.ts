/**
 * Membership changes, from any set of members to any other, by joint consensus. The leader appends
 * C_old,new, which needs a majority of the old and one of the new voters. Once that is committed,
 * it appends C_new. Thesis §4.1 (one change at a time), §4.2.1 (catching up new servers), §4.2.2
 * (removing the leader), §4.3 (joint consensus). TLA+: ProposeConfiguration, AdvanceCommitIndex.
 *
 * A change cannot be taken back, so one that never gets its majority would stop the cluster for
 * ever. The leader refuses it before it appends anything, unless the operator insists.
 */
import { assert } from "./assert.ts";
import { isCaughtUp } from "./catch-up.ts";
import { advanceCommitIndex, hasCommittedInTerm } from "./commit.ts";
import {
  configurationOf,
  isJoint,
  latestConfiguration,
  validateConfiguration,
} from "./configuration.ts";
import type { Event, RejectReason } from "./events.ts";
import { heardLately } from "./peers.ts";
import { isQuorum, isVoter, otherVoters } from "./quorum.ts";
import { appendAsLeader } from "./replication.ts";
import { leaderRole } from "./state.ts";
import { beginTransfer } from "./transfer.ts";
import { asLeader, reject, type Transition } from "./transition.ts";
import type { Configuration, ServerId } from "./types.ts";

type Proposal = Extract<Event, { kind: "propose-configuration" }>;

/** Begins a membership change, or rejects it. */
export function onProposeConfiguration(t: Transition, event: Proposal): void {
  const { voters, learners, force = false } = event;
  const target = { voters, outgoingVoters: [], learners };
  const isSound = validateConfiguration(target) === null && typeof force === "boolean";
  const reason = isSound ? refusal(t, target) : "malformed";
  if (reason !== null) return reject(t, "propose-configuration", reason);
  const inForce = configurationOf(t.state);
  const configuration = {
    voters: [...voters].sort(),
    // If only learners change, all quorums stay the same and no joint configuration is needed.
    outgoingVoters: isSameSet(voters, inForce.voters) ? [] : inForce.voters,
    learners: [...learners].sort(),
  };
  if (!force) {
    const silent = silentVoters(t, configuration, voters);
    if (silent.length > 0) return reject(t, "propose-configuration", "silent", { silent });
    if (!hasCaughtUp(t, voters)) return reject(t, "propose-configuration", "not-caught-up");
  }
  appendAsLeader(t, { kind: "configuration", configuration });
}

/** Why this server must not change the members to `target` now, or null. */
function refusal(t: Transition, target: Configuration): RejectReason | null {
  const { state } = t;
  const leader = leaderRole(state);
  if (leader === null) return "not-leader";
  if (leader.transferTo !== null) return "transferring";
  // Until then, an earlier leader's change may still be in force on other servers. Ongaro added
  // this rule in 2015 ("bug in single-server membership changes", on the list raft-dev).
  if (!hasCommittedInTerm(state)) return "not-ready";
  const { index, configuration: inForce } = latestConfiguration(state);
  if (index > state.commitIndex) return "change-in-progress";
  assert(!isJoint(inForce), "a joint configuration is left once it is committed");
  const { voters, learners } = target;
  const isSame = isSameSet(voters, inForce.voters) && isSameSet(learners, inForce.learners);
  return isSame ? "unchanged" : null;
}

/**
 * The servers whose silence forbids the change to `next`, or none. Each new voter must have
 * answered recently, so a server that is no member yet must first be a learner. Of the other
 * voters, a quorum must have answered.
 */
function silentVoters(
  t: Transition,
  next: Configuration,
  asProposed: readonly ServerId[],
): readonly ServerId[] {
  const heard = heardLately(t);
  const isSilent = (id: ServerId): boolean => !heard.includes(id);
  const added = next.voters.filter((id) => !isVoter(configurationOf(t.state), id));
  // `asProposed` holds the same voters as `next`, unsorted. The order makes no difference to a
  // quorum, but the prover cannot count in a sorted list.
  if (!isQuorum({ ...next, voters: asProposed }, heard))
    return [t.config.id, ...otherVoters(next, t.config.id)].filter(isSilent);
  return added.filter(isSilent);
}

/** Whether all new voters keep pace. Otherwise commits might have to wait for them (§4.2.1). */
function hasCaughtUp(t: Transition, voters: readonly ServerId[]): boolean {
  const added = voters.filter((id) => !isVoter(configurationOf(t.state), id));
  const { peers } = asLeader(t, "only a leader knows who has caught up");
  return added.every((id) => peers.some((peer) => peer.id === id && isCaughtUp(t.state, peer)));
}

function isSameSet(a: readonly ServerId[], b: readonly ServerId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

/**
 * Continues a membership change once the latest configuration is committed. After C_old,new the
 * leader appends C_new, even if an earlier leader began the change. "A leader that is removed from
 * the configuration steps down once the C_new entry is committed" (§4.2.2). So that the cluster is
 * not without a leader for an election timeout, it hands over first (§3.10), to `from`: the voter
 * whose acknowledgement committed C_new.
 */
export function continueMembershipChange(t: Transition, from: ServerId): void {
  const { state, config } = t;
  const { transferTo } = asLeader(t, "only a leader continues a change of members");
  const { index, configuration } = latestConfiguration(state);
  if (index > state.commitIndex) return;
  if (isJoint(configuration)) {
    appendAsLeader(t, {
      kind: "configuration",
      configuration: { ...configuration, outgoingVoters: [] },
    });
    // The old voters no longer count, so more entries may be committed.
    advanceCommitIndex(t);
  } else if (!isVoter(configuration, config.id)) {
    if (transferTo === null || !isVoter(configuration, transferTo)) beginTransfer(t, from);
  }
}
