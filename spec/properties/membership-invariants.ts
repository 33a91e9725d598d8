/**
 * Invariants of membership changes, stated independently of the kernel's code. Thesis §4.1 (in
 * force when appended), §4.2.1 (catching up), §4.2.2 (removing the leader), §4.3 (joint consensus).
 */
import {
  baseIndex,
  type Configuration,
  lastIndex,
  lastTerm,
  type Peer,
  type ServerId,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { isAnswerToLeader } from "./host.ts";
import { entriesOf, membersText, sameConfiguration } from "./logs.ts";
import { type Always, invariant, whileUp } from "./property.ts";
import { beginsToBlock, hearsLeader, isIgnored, isRefused, received, sends } from "./steps.ts";
import { SERVER } from "./violation-message.ts";

function latest({ configurations }: State): { index: number; configuration: Configuration } {
  return configurations.at(-1) ?? { index: 0, configuration: NOBODY };
}

const NOBODY: Configuration = { voters: [], outgoingVoters: [], learners: [] };

function isMajority(half: readonly ServerId[], members: readonly ServerId[]): boolean {
  return half.filter((id) => members.includes(id)).length * 2 > half.length;
}

/** Whether `members` are a majority of the voters, and also of any outgoing voters. */
function isMajorityOfEach(configuration: Configuration, members: readonly ServerId[]): boolean {
  const { voters, outgoingVoters } = configuration;
  return (
    isMajority(voters, members) &&
    (outgoingVoters.length === 0 || isMajority(outgoingVoters, members))
  );
}

function sameNames(a: readonly ServerId[], b: readonly ServerId[]): boolean {
  return [...a].sort().join() === [...b].sort().join();
}

/** Whether `next` may follow `before` in a log. */
function mayFollow(before: Configuration, next: Configuration): boolean {
  // A server that waits to join has no configuration, so any configuration may come first.
  if (before.voters.length === 0) return true;
  if (next.outgoingVoters.length === 0) return sameNames(before.voters, next.voters);
  return before.outgoingVoters.length === 0 && sameNames(before.voters, next.outgoingVoters);
}

/** Whether the latest configuration is committed, and `id` is no voter of it. */
function isRemoved(state: State, id: ServerId): boolean {
  const { index, configuration } = latest(state);
  const { voters, outgoingVoters } = configuration;
  return index <= state.commitIndex && !voters.includes(id) && !outgoingVoters.includes(id);
}

/** Whether the leader knows what is committed: it has committed an entry of its term. */
function hasCommittedInTerm({ log, commitIndex, currentTerm }: State): boolean {
  return termAt(log, commitIndex) === currentTerm;
}

/** Whether a peer has answered recently, and was not lost since. */
function hasAnswered({ silentFor, isUnreachable }: Peer): boolean {
  return silentFor < 2 && !isUnreachable;
}

/**
 * Whether a learner has all committed entries, or is in the mode `replicate` and has stored an
 * entry beyond the end of its round of catching up.
 */
function keepsPace({ matchIndex, mode, roundEnd }: Peer, commitIndex: number): boolean {
  const hasFinished = roundEnd !== undefined && matchIndex > roundEnd;
  return matchIndex >= commitIndex || (hasFinished && mode === "replicate");
}

export const membershipInvariants: readonly Always[] = [
  whileUp(
    "Voters Change By Joint Consensus",
    "Voters change in two steps: to the joint configuration of both, then to the new alone " +
      "(thesis §4.3).",
    (fail, { state: { configurations } }) =>
      configurations.every(({ index, configuration }, i) => {
        const before = configurations[i - 1]?.configuration;
        return (
          before === undefined ||
          mayFollow(before, configuration) ||
          fail`${SERVER} has the members ${membersText(configuration)} at index ${index} right
            after ${membersText(before)}`
        );
      }),
  ),
  whileUp(
    "The Log Decides Who Is A Member",
    "The configurations in force are those of the log's entries, and no others (thesis §4.1).",
    (fail, { state: { configurations, log } }) => {
      const written = entriesOf(log).flatMap(({ payload }) =>
        payload.kind === "configuration" ? [payload.configuration] : [],
      );
      const [, ...kept] = configurations;
      return kept.every(({ index, configuration }, i) => {
        const inLog = written[i];
        return (
          (inLog !== undefined && sameConfiguration(inLog, configuration)) ||
          fail`${SERVER} uses the members ${membersText(configuration)} of index ${index}, but its
            log says ${inLog === undefined ? "nothing" : membersText(inLog)}`
        );
      });
    },
  ),
  whileUp(
    "A Joint Configuration Is Left Once Committed",
    "A leader leaves a joint configuration as soon as that is committed, and not before " +
      "(thesis §4.3).",
    (fail, { state }) => {
      const { role, configurations, commitIndex, log, currentTerm } = state;
      if (role.kind !== "leader") return true;
      const { index, configuration } = latest(state);
      if (configuration.outgoingVoters.length > 0) {
        return (
          index > commitIndex ||
          !hasCommittedInTerm(state) ||
          fail`${SERVER} has committed the joint configuration at index ${index}, and stays in it`
        );
      }
      const before = configurations.at(-2);
      if (before === undefined || before.configuration.outgoingVoters.length === 0) return true;
      // An earlier leader may have known that the joint configuration was committed.
      return (
        termAt(log, index) !== currentTerm ||
        before.index <= commitIndex ||
        fail`${SERVER} leaves the joint configuration at index ${before.index}, but has committed
          only up to ${commitIndex}`
      );
    },
  ),
  whileUp(
    "A Removed Leader Hands Over",
    "Once a configuration without it is committed, a leader hands over to one of its voters " +
      "(thesis §3.10, §4.2.2).",
    (fail, { id, state }) => {
      const { index, configuration } = latest(state);
      return (
        state.role.kind !== "leader" ||
        !hasCommittedInTerm(state) ||
        !isRemoved(state, id) ||
        configuration.voters.includes(state.role.transferTo ?? "") ||
        fail`${SERVER} leads on although the members at index ${index}, which are committed, are
          ${membersText(configuration)}`
      );
    },
  ),
  invariant(
    "step",
    "A Leader Leads Until Its Removal Is Committed",
    "A leader steps down for a later term, a lost quorum, or its own removal once that is " +
      "committed. Nothing else ends its term (thesis §4.2.2).",
    (fail, { before, after, event, config }) => {
      if (before.role.kind !== "leader" || after.role.kind === "leader") return true;
      if (after.currentTerm > before.currentTerm || event.kind === "election-timeout") return true;
      const { index, configuration } = latest(after);
      return (
        (index <= after.commitIndex && !configuration.voters.includes(config.id)) ||
        fail`${SERVER} stops leading term ${after.currentTerm} with no reason to`
      );
    },
  ),
  invariant(
    "step",
    "A Majority Of Each Half Elects",
    "A candidate wins with a majority of the voters. In a joint configuration it needs one " +
      "of the old voters and one of the new (thesis §3.4, §4.3).",
    (fail, step) => {
      const { before, after, event, config } = step;
      if (before.role.kind === "leader" || after.role.kind !== "leader") return true;
      const voters = before.role.kind === "candidate" ? [...before.role.votesGranted] : [];
      // A candidate's own vote counts once it is durable.
      if (event.kind === "persisted") voters.push(config.id);
      const message = received(step);
      if (message?.kind === "request-vote-response" && message.voteGranted) {
        voters.push(message.from);
      }
      const { configuration } = latest(before);
      return (
        isMajorityOfEach(configuration, voters) ||
        fail`${SERVER} wins term ${after.currentTerm} with the votes of ${voters}; the voters are
          ${membersText(configuration)}`
      );
    },
  ),
  whileUp(
    "Enough Votes Win",
    "Nobody goes on asking for votes that has a majority of each half (thesis §3.4, §4.3, §9.6).",
    (fail, { state }) => {
      const { role } = state;
      if (role.kind !== "candidate" && role.kind !== "pre-candidate") return true;
      return (
        !isMajorityOfEach(latest(state).configuration, role.votesGranted) ||
        fail`${SERVER} is still ${role.kind} with the votes of ${role.votesGranted}`
      );
    },
  ),
  invariant(
    "step",
    "A Majority Of Each Half Keeps A Leader",
    "A leader steps down if it has not heard a majority of each set of voters for an election " +
      "timeout, and only then (thesis §6.2, §4.3).",
    (fail, { before, after, event, config, host: { heard } }) => {
      if (event.kind !== "election-timeout" || before.role.kind !== "leader") return true;
      if (!config.checkQuorum || isRemoved(before, config.id)) return true;
      const { configuration } = latest(before);
      const isHeard = isMajorityOfEach(configuration, [config.id, ...heard]);
      return (
        isHeard === (after.role.kind === "leader") ||
        fail`${SERVER} heard ${heard} since its last check and
          ${isHeard ? "steps down" : "leads on"}; the voters are ${membersText(configuration)}`
      );
    },
  ),
  invariant(
    "step",
    "A Removed Leader Leaves In Time",
    "A leader that was removed leads for at most another election timeout (thesis §4.2.2).",
    (fail, { before, after, event, config }) => {
      const isLeaving = before.role.kind === "leader" && isRemoved(before, config.id);
      return (
        event.kind !== "election-timeout" ||
        after.role.kind !== "leader" ||
        !isLeaving ||
        fail`${SERVER} was removed, and leads on after an election timeout`
      );
    },
  ),
  invariant(
    "step",
    "A Leader Counts Silence",
    "A leader counts its election timeouts since each peer answered it in this term, up to two " +
      "(thesis §6.2).",
    (fail, step) => {
      const { before, after, event } = step;
      if (before.role.kind !== "leader" || after.role.kind !== "leader") return true;
      const known = new Map(before.role.peers.map(({ id, silentFor }) => [id, silentFor]));
      const message = received(step);
      const isAnswer =
        message !== null && isAnswerToLeader(message) && message.term === before.currentTerm;
      const wrong = after.role.peers.find(({ id, silentFor }) => {
        if (isAnswer && message.from === id) return silentFor !== 0;
        const was = known.get(id) ?? 2;
        return silentFor !== (event.kind === "election-timeout" ? Math.min(was + 1, 2) : was);
      });
      return (
        wrong === undefined ||
        fail`${SERVER} counts ${wrong.silentFor} election timeouts since ${wrong.id} answered, but
          there were ${known.get(wrong.id) ?? 2} before this step`
      );
    },
  ),
  invariant(
    "step",
    "A Change Needs Servers That Answer",
    "A leader starts a change only if a majority of each set of voters, and each new voter, have " +
      "answered lately, unless an operator insists: nothing can undo a change (§4.1).",
    (fail, { before, after, event, config }) => {
      if (event.kind !== "propose-configuration" || event.force) return true;
      if (before.role.kind !== "leader" || lastIndex(after.log) === lastIndex(before.log))
        return true;
      const heard = before.role.peers.filter(hasAnswered).map(({ id }) => id);
      const alive = [config.id, ...heard];
      const { voters } = latest(before).configuration;
      const next = { voters: event.voters, outgoingVoters: voters, learners: [] };
      const silentVoters = event.voters.filter((id) => !voters.includes(id) && !alive.includes(id));
      return (
        (isMajorityOfEach(next, alive) && silentVoters.length === 0) ||
        fail`${SERVER} starts a change to the voters ${event.voters}, but only ${alive} have
          answered lately`
      );
    },
  ),
  invariant(
    "step",
    "A Change Is Refused For A Reason",
    "A leader takes a change of the members if it knows what is committed, no change or transfer " +
      "is open, and the members differ. Only silence and missing entries may speak against it, " +
      "and an operator may insist (§4.1, §4.2.1).",
    (fail, { before, after, event }) => {
      const { role, commitIndex } = before;
      if (event.kind !== "propose-configuration" || role.kind !== "leader") return true;
      const { index, configuration } = latest(before);
      const { voters, learners } = configuration;
      const isSame = sameNames(event.voters, voters) && sameNames(event.learners, learners);
      const isReady = hasCommittedInTerm(before) && index <= commitIndex && !role.transferTo;
      const isGood = (id: ServerId): boolean =>
        voters.includes(id) ||
        role.peers.some((it) => it.id === id && hasAnswered(it) && keepsPace(it, commitIndex));
      const isHeard = role.peers.every(hasAnswered);
      if (event.voters.length === 0) return true;
      const mayRefuse =
        isSame || !isReady || !(event.force || (isHeard && event.voters.every(isGood)));
      return (
        mayRefuse ||
        lastIndex(after.log) > lastIndex(before.log) ||
        fail`${SERVER} refuses to change the voters to ${event.voters} without a reason`
      );
    },
  ),
  invariant(
    "step",
    "A Removed Server Is Told",
    "A refused vote says since when the candidate is no member, if a committed configuration " +
      "leaves it out. Nothing that is not committed counts (thesis §4.2.3).",
    (fail, step) =>
      sends(step).every(({ message }) => {
        const isAnswer =
          message.kind === "pre-vote-response" || message.kind === "request-vote-response";
        if (!isAnswer || message.voteGranted) return true;
        const { configurations, commitIndex } = step.after;
        const committed = configurations.findLast(({ index }) => index <= commitIndex);
        const { index = 0, configuration = NOBODY } = committed ?? {};
        const { voters, outgoingVoters, learners } = configuration;
        const isMember = [...voters, ...outgoingVoters, ...learners].includes(message.to);
        const since = isMember || index === 0 ? undefined : index;
        return (
          message.removedAt === since ||
          fail`${SERVER} tells ${message.to} that it was removed at
            ${message.removedAt ?? "no index"}; the members committed at ${index} are
            ${membersText(configuration)}`
        );
      }),
  ),
  invariant(
    "step",
    "Every Candidate Is Answered",
    "A server answers whoever asks it for a vote. It may leave out a member that disturbs the " +
      "leader, because that leader will be heard (thesis §3.4, §4.2.3).",
    (fail, step) => {
      const request = received(step);
      if (request?.kind !== "request-vote-request" && request?.kind !== "pre-vote-request")
        return true;
      const { configurations, commitIndex } = step.before;
      const { index = 0, configuration = NOBODY } =
        configurations.findLast((it) => it.index <= commitIndex) ?? {};
      const { voters, outgoingVoters, learners } = configuration;
      const isMember =
        index === 0 || [...voters, ...outgoingVoters, ...learners].includes(request.from);
      const mayIgnore = isRefused(step) || (isMember && isIgnored(step, "leader-contact"));
      return (
        mayIgnore ||
        sends(step).some(({ message }) => message.to === request.from) ||
        fail`${SERVER} does not answer ${request.from}, which asks for its vote in term
          ${request.term}`
      );
    },
  ),
  invariant(
    "step",
    "A Non-Voter Campaigns Only For A Blocked Candidate",
    "A server that is no voter begins to campaign only when a candidate asks it whose log " +
      "diverges from its own, and ends in an earlier term, but not before the term of its last " +
      "committed entry. It stops when it leads or hears a leader.",
    (fail, step) => {
      const { before, after } = step;
      if (after.blocksCandidate !== true) return true;
      if (after.role.kind === "leader" || hearsLeader(step)) {
        return fail`${SERVER} knows a leader, but still blocks a candidate`;
      }
      if (!beginsToBlock(step)) return true;
      const request = received(step);
      if (request?.kind !== "request-vote-request" && request?.kind !== "pre-vote-request") {
        return fail`${SERVER} blocks a candidate, but nobody asks for its vote`;
      }
      const { log, commitIndex } = before;
      const { from, lastLogIndex: index, lastLogTerm: term } = request;
      const isPrefix =
        index < baseIndex(log) || (index <= lastIndex(log) && termAt(log, index) === term);
      return (
        (!isPrefix && termAt(log, commitIndex) <= term && term < lastTerm(log)) ||
        fail`${SERVER} will campaign in the place of ${from}, whose log ends with index ${index} of
          term ${term}`
      );
    },
  ),
  invariant(
    "step",
    "A Removed Server Learns It",
    "A server that is told of its removal tells its host, unless it knows a later configuration.",
    (fail, step) => {
      const message = received(step);
      const isAnswer =
        message?.kind === "pre-vote-response" || message?.kind === "request-vote-response";
      const since = isAnswer ? (message.removedAt ?? 0) : 0;
      const isNews = since > 0 && since >= latest(step.before).index;
      return (
        step.effects.some(({ kind }) => kind === "removed") === isNews ||
        fail`${SERVER} is told that it was removed at ${since}, knows the members of
          ${latest(step.before).index}, and ${isNews ? "does not tell" : "tells"} its host`
      );
    },
  ),
  invariant(
    "step",
    "Only Caught-Up Learners Are Promoted",
    "A learner becomes a voter only once it holds all that is committed, or more than its round " +
      "brings, unless an operator insists (thesis §4.2.1).",
    (fail, { before, after, event }) => {
      if (event.kind !== "propose-configuration" || event.force) return true;
      if (before.role.kind !== "leader") return true;
      const { voters } = latest(after).configuration;
      const { learners } = latest(before).configuration;
      const { peers } = before.role;
      return learners.every((id) => {
        const peer = peers.find((it) => it.id === id);
        const matchIndex = peer?.matchIndex ?? 0;
        return (
          !voters.includes(id) ||
          (peer !== undefined && keepsPace(peer, before.commitIndex)) ||
          fail`${SERVER} makes ${id} a voter, but ${id} has only ${matchIndex} of
            ${before.commitIndex} committed entries`
        );
      });
    },
  ),
];
