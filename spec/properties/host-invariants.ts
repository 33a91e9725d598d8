/** Invariants that relate the kernel to its host's record. Thesis §3.4, §4.2.3, §6.2. */
import { configurationOf, otherVoters, type State, type Timer } from "../../kernel/index.ts";
import { sameData } from "../statement/same-data.ts";
import {
  asksForMembership,
  awaitedTransfers,
  isAmong,
  neededTimers,
  reportOf,
  startedTimers,
} from "./host.ts";
import { type Always, invariant, type KernelStep, whileUp } from "./property.ts";
import { beginsToBlock, changesRole, hearsLeader, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

export const hostInvariants: readonly Always[] = [
  whileUp(
    "Needed Timers Run",
    "Every timer that a server waits for was started, and did not run out since (§3.4, §6.2).",
    (fail, { state, config, host }) => {
      const missing = neededTimers(config, state).find((timer) => !host.timers.includes(timer));
      return (
        missing === undefined || fail`${SERVER} waits for its ${missing} timer, which does not run`
      );
    },
  ),
  whileUp(
    "The State Machine Has What Is Committed",
    "A host has given its state machine all that its server has committed, and nothing else. " +
      "After a restart it begins with the stored snapshot (§3.5, §5.1).",
    (fail, { state: { commitIndex }, host: { applied } }) =>
      applied === commitIndex ||
      fail`${SERVER} has committed up to index ${commitIndex}, but its state machine has
        ${applied < 0 ? "a snapshot without bytes" : `index ${applied}`}`,
  ),
  whileUp(
    "Awaited Snapshots Are Under Way",
    "A leader waits only for a snapshot that it asked its host to send, and on which the host " +
      "has not reported yet (§5.1).",
    (fail, { state, host }) => {
      const lost = awaitedTransfers(state).find((it) => !isAmong(host.transfers, it));
      return (
        lost === undefined ||
        fail`${SERVER} waits for its snapshot up to index ${lost.lastIndex} to reach ${lost.peer},
          but nobody is sending it`
      );
    },
  ),
  invariant(
    "step",
    "A Late Report Changes Nothing",
    "A leader ignores a report on a snapshot for which it does not wait (§5.1).",
    (fail, { event, before, after }) => {
      const report = reportOf(event);
      return (
        report === null ||
        sameData(before, after) ||
        isAmong(awaitedTransfers(before), report) ||
        fail`${SERVER} does not wait for its snapshot up to index ${report.lastIndex} to reach
          ${report.peer}, and reacts to the report on it`
      );
    },
  ),
  invariant(
    "step",
    "A Transfer Is Awaited To Its End",
    "A leader waits for a snapshot to arrive until its host reports on the transfer, or the peer " +
      "has all that it brings (§5.1).",
    (fail, { before, after, event }) => {
      if (after.role.kind !== "leader") return true;
      const ended = awaitedTransfers(before).find((it) => !isAmong(awaitedTransfers(after), it));
      const peer = after.role.peers.find(({ id }) => id === ended?.peer);
      return (
        ended === undefined ||
        peer === undefined ||
        reportOf(event)?.peer === ended.peer ||
        peer.matchIndex >= ended.lastIndex ||
        fail`${SERVER} stops waiting for its snapshot to reach ${ended.peer}, which is under way`
      );
    },
  ),
  invariant(
    "step",
    "A Report Says Where To Go On",
    "After a snapshot arrived, its leader goes on after it. After a failure, the leader goes on " +
      "after what the peer is known to have (§5.1).",
    (fail, { event, before, after: { role } }) => {
      const report = reportOf(event);
      if (report === null || !isAmong(awaitedTransfers(before), report)) return true;
      const peer = role.kind === "leader" && role.peers.find(({ id }) => id === report.peer);
      if (!peer) return fail`${SERVER} forgets ${report.peer}, which got a snapshot`;
      const known = event.kind === "snapshot-sent" ? report.lastIndex : peer.matchIndex;
      return (
        (peer.mode === "probe" && peer.nextIndex === known + 1) ||
        fail`${SERVER} must go on with ${peer.id} at index ${known + 1}, not ${peer.nextIndex}`
      );
    },
  ),
  invariant(
    "step",
    "Timers Start When They Must",
    "A server starts its election timer anew when it hears its leader, votes, campaigns, begins " +
      "to block a candidate, begins or ends to lead, hands over, or has checked its quorum, and " +
      "at no other time. The same goes for the other timers (§3.4, §4.2.3, §6.2).",
    (fail, step) => {
      const started = startedTimers(step.effects);
      const wrong = mustStart.find(([timer, isDue]) => started.includes(timer) !== isDue(step));
      if (wrong === undefined) return true;
      const [timer] = wrong;
      return started.includes(timer)
        ? fail`${SERVER} starts its ${timer} timer again without a reason`
        : fail`${SERVER} does not start its ${timer} timer again`;
    },
  ),
  invariant(
    "step",
    "Every Other Voter Is Asked",
    "A server that campaigns asks all other voters. So does a learner that hears no leader, to " +
      "learn whether it is still a member (§3.4, §9.6).",
    (fail, step) => {
      const { config, before, after } = step;
      const isElection = after.role.kind === "candidate" && after.currentTerm > before.currentTerm;
      if (!isElection && !campaigns(step)) return true;
      const asked = sends(step).flatMap(({ message }) =>
        message.kind === "request-vote-request" || message.kind === "pre-vote-request"
          ? [message.to]
          : [],
      );
      const others = otherVoters(configurationOf(after), config.id);
      const missed = others.find((id) => !asked.includes(id));
      return missed === undefined || fail`${SERVER} campaigns, but does not ask ${missed}`;
    },
  ),
];

/**
 * When a step must start a timer again. Leases are left out: a lease timer that started earlier
 * only ends the lease earlier.
 */
const mustStart: readonly (readonly [Timer, (step: KernelStep) => boolean])[] = [
  [
    "election",
    (step) => [hearsLeader, votes, beginsToBlock, campaigns, leads].some((it) => it(step)),
  ],
  [
    "minimum-election",
    (step) =>
      (step.config.preVote || step.config.checkQuorum || step.after.leasePromise !== undefined) &&
      hearsLeader(step),
  ],
  [
    "heartbeat",
    ({ event, before, after }) =>
      after.role.kind === "leader"
        ? before.role.kind !== "leader" || event.kind === "heartbeat-timeout"
        : hasReads(after) && (!hasReads(before) || event.kind === "heartbeat-timeout"),
  ],
];

/** Whether a follower waits for the answers to its reads. */
function hasReads({ role }: State): boolean {
  return role.kind === "follower" && role.reads.length > 0;
}

function votes(step: KernelStep): boolean {
  return sends(step).some(
    ({ message }) => message.kind === "request-vote-response" && message.voteGranted,
  );
}

/** Whether a campaign begins: by a timeout, on request, or because the leader asks for it. */
function campaigns(step: KernelStep): boolean {
  const { event, before, after } = step;
  const isCause =
    event.kind === "election-timeout" ||
    event.kind === "campaign" ||
    received(step)?.kind === "timeout-now-request";
  const isCandidate = after.role.kind === "pre-candidate" || after.role.kind === "candidate";
  const isAsking = event.kind === "election-timeout" && asksForMembership(step.config, before);
  return isAsking || (isCause && isCandidate && changesRole(step));
}

/**
 * Whether a leadership begins or ends, or a leader begins a transfer or has an election timeout.
 */
function leads({ event, before, after }: KernelStep): boolean {
  const [was, is] = [before.role, after.role];
  if (was.kind !== "leader" || is.kind !== "leader")
    return was.kind === "leader" || is.kind === "leader";
  const isHandingOver = is.transferTo !== null && is.transferTo !== was.transferTo;
  return isHandingOver || event.kind === "election-timeout";
}
