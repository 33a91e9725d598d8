/** What keeps a leader in office: how it begins, what it leaves alone, and who stays with it. */

import {
  type Clauses,
  isProposal,
  last,
  latest,
  leads,
  messageOf,
  sameMembers,
  targetOf,
} from "../../contract/terms.ts";
import { isVoter } from "../../statement/quorum-words.ts";
import { durableIn, hearsLeader, isJoint, isRemoved } from "../terms.ts";
import type { Move } from "./deeds.ts";

/** The duties of the step in which a server becomes leader. */
export function winnerDuties({ s, n, nextPeer, did }: Move): Clauses {
  if (leads(s) || !leads(n)) return {};
  return {
    winnerServes: targetOf(n) === null,
    winnerGetsAFullTimeout: did.election,
    winnerCountsFromZero: durableIn(n) === 0 && (nextPeer === null || nextPeer.matchIndex === 0),
  };
}

/** The duties of a server that leads before and after the step. */
export function officeDuties({ config, s, event, n, did }: Move): Clauses {
  if (!leads(s) || !leads(n)) return {};
  const [before, after] = [latest(s).configuration, latest(n).configuration];
  const [target, next] = [targetOf(s), targetOf(n)];
  const commits = n.commitIndex > s.commitIndex;
  const isAsked = event.kind === "transfer-leadership" && target === null;
  const mustLeave = commits && isRemoved(config.id, n);
  return {
    appendsForACause: last(n) === last(s) || isProposal(event) || (isJoint(s) && commits),
    membersStay:
      latest(n).index > last(s) ||
      (sameMembers(before, after) && latest(n).index <= Math.max(latest(s).index, s.commitIndex)),
    transferHasAReason: next === null || next === target || isAsked || mustLeave,
    removedLeaderHandsOver:
      !mustLeave ||
      isJoint(s) ||
      (next !== null && (isVoter(before, next) || next === messageOf(event)?.from)),
    transferGetsAFullTimeout: next === null || next === target || did.election,
    transferGoesOn:
      target === null ||
      next === target ||
      event.kind === "election-timeout" ||
      !isVoter(before, target),
  };
}

/** When a server that does not lead may forget its leader, and when it must. */
export function loyalty(move: Move): Clauses {
  const { s, event, n } = move;
  if (leads(s)) return {};
  const isTimeout = event.kind === "election-timeout";
  const isInvited = messageOf(event)?.kind === "timeout-now-request" && hearsLeader(move);
  return {
    leaderIsKept:
      s.leaderId === null ||
      n.leaderId === s.leaderId ||
      n.currentTerm > s.currentTerm ||
      isTimeout ||
      event.kind === "campaign",
    contactIsKept:
      !s.leaderContact ||
      n.leaderContact ||
      isTimeout ||
      isInvited ||
      event.kind === "minimum-election-timeout",
    timeoutForgetsLeader: !isTimeout || n.leaderId === null,
  };
}
