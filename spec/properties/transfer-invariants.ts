/**
 * Leadership transfers (thesis §3.10), and requests that are refused. TLA+: the `...Prop` of
 * `tla/Raft.tla`.
 */
import { baseIndex, type LeaderRole, lastIndex, type State } from "../../kernel/index.ts";
import { type Always, invariant, type KernelStep } from "./property.ts";
import { changesRole, isIgnored, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

function leaderOf({ role }: State): LeaderRole | null {
  return role.kind === "leader" ? role : null;
}

/** Whether the target of the transfer of `state` has all of its log. */
function isTargetReady(state: State): boolean {
  const leader = leaderOf(state);
  const peer = leader?.peers.find(({ id }) => id === leader.transferTo);
  return peer?.matchIndex === lastIndex(state.log);
}

/** Whether a server does what it is asked for in this step; null: it is asked for nothing. */
function takes(step: KernelStep): boolean | null {
  const { event, before, after } = step;
  switch (event.kind) {
    case "propose":
    case "propose-batch":
    case "propose-configuration":
      return lastIndex(after.log) > lastIndex(before.log);
    case "transfer-leadership":
      return leaderOf(before)?.transferTo === null && leaderOf(after)?.transferTo === event.to;
    case "campaign":
      return changesRole(step);
    default:
      return null;
  }
}

export const transferInvariants: readonly Always[] = [
  invariant(
    "step",
    "A Full Log Is Told",
    "A leader tells the target of a transfer to campaign as soon as the target has the whole " +
      "log, and again with each answer to a heartbeat (thesis §3.10).",
    (fail, step) => {
      const { before, after } = step;
      const to = leaderOf(after)?.transferTo ?? null;
      if (to === null || !isTargetReady(after)) return true;
      const isStarted = leaderOf(before)?.transferTo !== to;
      const message = received(step);
      const isHeard =
        message?.kind === "heartbeat-response" &&
        message.from === to &&
        message.term === before.currentTerm;
      return (
        (!isStarted && !isHeard && isTargetReady(before)) ||
        sends(step).some(({ message }) => message.kind === "timeout-now-request") ||
        fail`${SERVER} hands over to ${to}, which has the whole log, but does not tell it`
      );
    },
  ),
  invariant(
    "step",
    "A Target Is Brought Up To Date",
    "A leader that begins to hand over has what the target lacks on its way (thesis §3.10).",
    (fail, { event, before, after }) => {
      const leader = leaderOf(after);
      if (event.kind !== "transfer-leadership" || leader?.transferTo !== event.to) return true;
      if (leaderOf(before)?.transferTo === event.to) return true;
      const target = leader.peers.find(({ id }) => id === event.to);
      const isServed = target?.mode === "snapshot" || target?.inFlight.length !== 0;
      // The host has sent a snapshot of the whole log. Only the target's answer is missing.
      const [base, end] = [baseIndex(after.log), lastIndex(after.log)];
      const hasSnapshot = base === end && target?.mode === "probe" && target.nextIndex > base;
      return (
        isServed ||
        hasSnapshot ||
        (target.isUnreachable === true && target.nextIndex <= base) ||
        isTargetReady(after) ||
        fail`${SERVER} hands over to ${event.to}, but does not send what it lacks`
      );
    },
  ),
  invariant(
    "step",
    "A Transfer Ends In Time",
    "A leader gives a transfer up after an election timeout, and says so (thesis §3.10).",
    (fail, { before, event, after, effects }) => {
      const to = leaderOf(before)?.transferTo ?? null;
      if (event.kind !== "election-timeout" || to === null) return true;
      const reportsFailure = effects.some(
        (effect) => effect.kind === "reject" && effect.request === "transfer-leadership",
      );
      return (
        (reportsFailure && (leaderOf(after)?.transferTo ?? null) === null) ||
        fail`${SERVER} does not give up handing over to ${to}, or does not say so`
      );
    },
  ),
  invariant(
    "step",
    "A Leader's Wish Is Obeyed",
    "A voter campaigns at once, without a pre-vote, when the leader of its term tells it to. Its " +
      "vote requests say that the leader asked, and no others do (thesis §3.10, §4.2.3).",
    (fail, step) => {
      const { before, after } = step;
      const message = received(step);
      const isTransferVote = ({ message }: ReturnType<typeof sends>[number]): boolean =>
        message.kind === "request-vote-request" && message.leadershipTransfer;
      if (message?.kind !== "timeout-now-request") {
        return (
          !sends(step).some(isTransferVote) ||
          fail`${SERVER} asks for votes in the name of a leader that did not ask it to`
        );
      }
      const { from, term } = message;
      if (isIgnored(step)) {
        return (
          after.currentTerm === Math.max(before.currentTerm, term) ||
          fail`${SERVER} refuses to campaign for ${from}, but changes to term ${after.currentTerm}`
        );
      }
      const requests = sends(step).filter(({ message }) => message.kind === "request-vote-request");
      return (
        (after.currentTerm === term + 1 &&
          after.role.kind === "candidate" &&
          requests.every(isTransferVote)) ||
        fail`${from}, leader of term ${term}, tells ${SERVER} to campaign, but ${SERVER} becomes
          ${after.role.kind} of term ${after.currentTerm}`
      );
    },
  ),
  invariant(
    "step",
    "No Campaign On Request Under A Leader",
    "A server that hears a leader refuses to campaign: it promised not to (thesis §4.2.3).",
    (fail, step) =>
      step.event.kind !== "campaign" ||
      !step.before.leaderContact ||
      !changesRole(step) ||
      fail`${SERVER} campaigns on request although it hears ${step.before.leaderId ?? "a leader"}`,
  ),
  invariant(
    "step",
    "Every Request Is Taken Or Rejected",
    "A server does what a client or an operator asks for, or tells them why it does not.",
    (fail, step) => {
      const { event, effects } = step;
      const isTaken = takes(step);
      if (isTaken === null) return true;
      const isRejected = effects.some((it) => it.kind === "reject" && it.request === event.kind);
      const what = isTaken ? "does what it rejects" : "ignores what it is asked for";
      return isTaken !== isRejected || fail`${SERVER} ${what} (${event.kind})`;
    },
  ),
];
