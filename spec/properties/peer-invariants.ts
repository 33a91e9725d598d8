/** Invariants of a leader's peer tracking: unreachable peers and catch-up rounds. Thesis §4.2.1. */
import { configurationOf, isVoter, lastIndex, type Peer, type State } from "../../kernel/index.ts";
import { awaitedTransfers, isAmong, isAnswerToLeader } from "./host.ts";
import { type Always, invariant, type KernelStep } from "./property.ts";
import { received } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

function peersOf({ role }: State): readonly Peer[] {
  return role.kind === "leader" ? role.peers : [];
}

/** Whether the host has reported `id` as lost, in this step or since its last answer. */
function isLost(step: KernelStep, id: string): boolean {
  const { before, event } = step;
  // While a snapshot is awaited, `peer-unreachable` does not count: the host reports the outcome of
  // that transfer separately.
  const isAwaited = awaitedTransfers(before).some(({ peer }) => peer === id);
  if (event.kind === "peer-unreachable" && event.peer === id && !isAwaited) return true;
  const isFailure = event.kind === "snapshot-failed" && event.peer === id;
  if (isFailure && isAmong(awaitedTransfers(before), event)) return true;
  const message = received(step);
  const isAnswer =
    message?.from === id && isAnswerToLeader(message) && message.term === before.currentTerm;
  return !isAnswer && peersOf(before).some((it) => it.id === id && it.isUnreachable);
}

export const peerInvariants: readonly Always[] = [
  invariant(
    "step",
    "A Lost Peer Stays Lost Until It Answers",
    "After a broken connection or a failed snapshot, a leader counts the peer as unreachable " +
      "until its next answer, and at no other time.",
    (fail, step) =>
      peersOf(step.after).every(
        ({ id, isUnreachable = false }) =>
          isUnreachable === isLost(step, id) ||
          fail`${SERVER} counts ${id} as ${isUnreachable ? "unreachable" : "reachable"}, against
            what it was told last`,
      ),
  ),
  invariant(
    "step",
    "A Lost Peer Gets No Snapshot",
    "A leader starts no snapshot transfer to a peer that is lost and has not answered (§5.1).",
    (fail, step) =>
      step.effects.every(
        (effect) =>
          effect.kind !== "send-snapshot" ||
          !isLost(step, effect.message.to) ||
          fail`${SERVER} sends ${effect.message.to} a snapshot, although it has lost that peer`,
      ),
  ),
  invariant(
    "step",
    "A Round Lasts An Election Timeout",
    "A learner's round brings the whole log as it was at the leader's last election timeout, or " +
      "when the leader began to track the learner (§4.2.1).",
    (fail, { before, after, event }) =>
      peersOf(after).every(({ id, roundEnd }) => {
        if (isVoter(configurationOf(after), id)) return true;
        const was = peersOf(before).find((it) => it.id === id);
        const isNew = event.kind === "election-timeout" || was === undefined;
        const end = (isNew ? undefined : was.roundEnd) ?? lastIndex(after.log);
        return (
          roundEnd === end ||
          fail`${SERVER} ends the round of ${id} at index ${roundEnd ?? "none"}, not ${end}`
        );
      }),
  ),
];
