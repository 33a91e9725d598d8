/** State invariants of a single server. TLA+: the `...Inv` of `tla/Raft.tla`. */
import {
  baseIndex,
  configurationOf,
  entriesBetween,
  isVoter,
  type LogIndex,
  lastIndex,
  otherMembers,
  type Peer,
  type ServerId,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { charsOf, entriesOf, entryName, sameEntry } from "./logs.ts";
import { type Always, whileUp } from "./property.ts";
import { type Fail, SERVER } from "./violation-message.ts";

/** Whether a leader's record of a peer is consistent. */
function isSound(peer: Peer, end: LogIndex, window: number, fail: Fail): boolean {
  const { id, matchIndex, nextIndex, inFlight, mode } = peer;
  const limit = { probe: 1, replicate: window, snapshot: 0 }[mode];
  const flights = inFlight.map((message) => message.lastIndex);
  return (
    ((matchIndex < nextIndex && nextIndex <= end + 1) ||
      fail`${SERVER} has nextIndex ${nextIndex} for ${id}, whose matchIndex is ${matchIndex},
        in a log that ends at ${end}`) &&
    (flights.length <= limit ||
      fail`${SERVER} has ${flights.length} AppendEntries in flight to ${id}; the limit is
        ${limit}`) &&
    (mode !== "replicate" ||
      nextIndex === (flights.at(-1) ?? matchIndex) + 1 ||
      fail`${SERVER} goes on at index ${nextIndex} with ${id}, but what it has in flight ends at
        ${flights.at(-1) ?? matchIndex}`) &&
    (flights.every((index, i) => index > (flights[i - 1] ?? matchIndex)) ||
      fail`${SERVER} has AppendEntries in flight to ${id} that end at ${flights.join(", ")},
        after matchIndex ${matchIndex}: they must rise`)
  );
}

/** Whether a majority of each half of the configuration has stored the leader's entry there. */
function isStoredByQuorum(state: State, id: ServerId, index: LogIndex): boolean {
  if (state.role.kind !== "leader") return false;
  const { durableIndex, peers } = state.role;
  const holders = peers.filter((peer) => peer.matchIndex >= index).map((peer) => peer.id);
  if (durableIndex >= index) holders.push(id);
  const { voters, outgoingVoters } = configurationOf(state);
  const holdsMost = (half: readonly ServerId[]): boolean =>
    half.filter((voter) => holders.includes(voter)).length * 2 > half.length;
  return holdsMost(voters) && (outgoingVoters.length === 0 || holdsMost(outgoingVoters));
}

export const stateInvariants: readonly Always[] = [
  whileUp(
    "Commit Within Log",
    "A server commits only entries that it has (thesis §3.5).",
    (fail, { state: { commitIndex, log } }) =>
      commitIndex <= lastIndex(log) ||
      fail`${SERVER} commits up to index ${commitIndex}, but its log ends at ${lastIndex(log)}`,
  ),
  whileUp(
    "Terms Grow Along Log",
    "Terms never decrease along a log, and none exceeds the current term (thesis §3.5).",
    (fail, { state: { log, currentTerm } }) => {
      const terms = [log.baseTerm, ...entriesOf(log).map(({ term }) => term), currentTerm];
      return terms.every((term, i) => {
        const before = terms[i - 1] ?? 0;
        if (term >= before) return true;
        const index = baseIndex(log) + i - 1;
        return i === terms.length - 1
          ? fail`${SERVER} is in term ${term}, but its last entry is of term ${before}`
          : fail`${SERVER} has an entry of term ${before} at index ${index}, and one of the earlier
              term ${term} after it`;
      });
    },
  ),
  whileUp(
    "Latest Configuration In Force",
    "A server uses the latest configuration in its log (thesis §4.1).",
    (fail, { state }) => {
      const inLog = entriesOf(state.log).filter(({ payload }) => payload.kind === "configuration");
      const [, ...kept] = state.configurations;
      const [known, written] = [kept, inLog].map((all) => all.map(({ index }) => index).join(", "));
      return (
        known === written ||
        fail`The log of ${SERVER} has configurations at ${written || "no index"}, but it uses those
          at ${known || "no index"}`
      );
    },
  ),
  whileUp(
    "Campaigns For Itself",
    "A candidate, and the leader it becomes, voted for itself in its term (thesis §3.4).",
    (fail, { id, state: { role, votedFor, currentTerm } }) =>
      (role.kind !== "candidate" && role.kind !== "leader") ||
      votedFor === id ||
      fail`${SERVER} is ${role.kind} of term ${currentTerm}, but its vote went to
        ${votedFor ?? "nobody"}`,
  ),
  whileUp(
    "Only Voters Campaign",
    "Only voters ask for votes, and only votes of voters count. A voter that is being removed " +
      "may ask until its removal is committed (thesis §4.2.1, §4.2.2), and any server while it " +
      "blocks a candidate.",
    (fail, { id, state }) => {
      const { role } = state;
      if (role.kind !== "candidate" && role.kind !== "pre-candidate") return true;
      const [latest, before] = state.configurations.toReversed();
      const isOpen = latest !== undefined && latest.index > state.commitIndex;
      const mayAsk = [latest, isOpen ? before : undefined].some(
        (it) => it !== undefined && isVoter(it.configuration, id),
      );
      if (!mayAsk && !state.blocksCandidate) return fail`${SERVER} campaigns, but is no voter`;
      const others = role.votesGranted.filter((name) => name !== id);
      const nonVoter = others.find((name) => !isVoter(configurationOf(state), name));
      return nonVoter === undefined || fail`${SERVER} counts the vote of ${nonVoter}, no voter`;
    },
  ),
  whileUp(
    "Every Answer Counts Once",
    "A server that counts votes or confirmations has the name of each sender once, sorted.",
    (fail, { state: { role } }) => {
      const round = role.kind === "leader" ? (role.reads.round?.acknowledgedBy ?? []) : [];
      const names = "votesGranted" in role ? role.votesGranted : round;
      return (
        names.every((name, i) => i === 0 || (names[i - 1] as ServerId) < name) ||
        fail`${SERVER} counts ${names}`
      );
    },
  ),
  whileUp(
    "Leader Knows Itself",
    "A leader names itself as the leader, and no other server names itself (thesis §3.4).",
    (fail, { id, state: { role, leaderId } }) =>
      (role.kind === "leader") === (leaderId === id) ||
      fail`${SERVER} is ${role.kind}, but takes ${leaderId ?? "nobody"} for the leader`,
  ),
  whileUp(
    "Peers Are Sound",
    "matchIndex < nextIndex <= last index + 1. What is in flight fits the window and rises.",
    (fail, { state: { role, log }, config }) =>
      role.kind !== "leader" ||
      role.peers.every((peer) => isSound(peer, lastIndex(log), config.maxInFlight, fail)),
  ),
  whileUp(
    "Uncommitted Commands Are Counted",
    "A leader knows how many characters of commands in its log are not committed (§10.2).",
    (fail, { state: { role, log, commitIndex } }) => {
      if (role.kind !== "leader") return true;
      const from = Math.max(commitIndex, baseIndex(log)) + 1;
      const chars = charsOf(entriesBetween(log, from, lastIndex(log)));
      return (
        role.uncommittedChars === chars ||
        fail`${SERVER} has ${chars} uncommitted characters and counts ${role.uncommittedChars}`
      );
    },
  ),
  whileUp(
    "A Lease Needs A Leader That Stays",
    "A leader has no lease while it hands over, nor after it told another server to campaign " +
      "(§4.2.3, §6.4.1).",
    (fail, { state: { role } }) =>
      role.kind !== "leader" ||
      (role.transferTo === null && !role.sentTimeoutNow) ||
      (!role.reads.lease && role.reads.round?.givesLease !== true) ||
      fail`${SERVER} has a lease, or is about to get one, although it asked
        ${role.transferTo ?? "another server"} to take over`,
  ),
  whileUp(
    "Reads Wait For A Reason",
    "Reads wait only for the running round, or for the first commit of the term (thesis §6.4).",
    (fail, { state: { role, log, commitIndex, currentTerm } }) => {
      if (role.kind !== "leader") return true;
      const [first] = role.reads.waiting;
      return (
        first === undefined ||
        role.reads.round !== null ||
        termAt(log, commitIndex) !== currentTerm ||
        fail`Read ${first.read} waits at ${SERVER}, although no round is running`
      );
    },
  ),
  whileUp(
    "A Leader Tracks Every Peer",
    "A leader tracks exactly the other members (thesis §4.1).",
    (fail, { id, state }) => {
      if (state.role.kind !== "leader") return true;
      const tracked = state.role.peers.map((peer) => peer.id);
      const peers = otherMembers(configurationOf(state), id);
      return (
        (tracked.length === peers.length && peers.every((peer) => tracked.includes(peer))) ||
        fail`${SERVER} leads ${peers}, but tracks ${tracked}`
      );
    },
  ),
  whileUp(
    "Commits What A Quorum Stored",
    "An entry of its term that a leader knows a quorum to have stored is committed (thesis §3.5).",
    (fail, { id, state }) => {
      if (state.role.kind !== "leader") return true;
      const { durableIndex, peers } = state.role;
      const known = [durableIndex, ...peers.map(({ matchIndex }) => matchIndex)];
      const stored = known.filter((index) => isStoredByQuorum(state, id, index));
      const last = Math.min(Math.max(0, ...stored), lastIndex(state.log));
      const from = Math.max(state.commitIndex, baseIndex(state.log)) + 1;
      const own = entriesBetween(state.log, from, last).find(
        ({ term }) => term === state.currentTerm,
      );
      return (
        own === undefined ||
        fail`${SERVER} knows that a quorum has stored index ${own.index} of its term, but has
          committed only up to ${state.commitIndex}`
      );
    },
  ),
  whileUp(
    "Counts What Is Durable",
    "A leader counts itself for no entry that it has not stored (thesis §10.2.1).",
    (fail, { state: { role, log }, durable }) => {
      if (role.kind !== "leader" || role.durableIndex === 0) return true;
      const { durableIndex: index } = role;
      const { snapshot, entries } = durable;
      const stored = entries[index - snapshot.lastIndex - 1];
      const [counted] = index <= baseIndex(log) ? [] : entriesBetween(log, index, index);
      const isStored =
        index <= baseIndex(log)
          ? snapshot.lastIndex + entries.length >= index
          : stored !== undefined && counted !== undefined && sameEntry(stored, counted);
      return (
        isStored ||
        fail`${SERVER} counts itself for index ${index}, but its disk has ${entryName(stored)}`
      );
    },
  ),
  whileUp(
    "Durable State Lags",
    "The disk is never ahead of the state: no later term, and no other vote in the same term.",
    (fail, { state: { currentTerm, votedFor }, durable }) =>
      durable.currentTerm < currentTerm ||
      (durable.currentTerm === currentTerm &&
        (durable.votedFor === null || durable.votedFor === votedFor)) ||
      fail`${SERVER} is in term ${currentTerm} with its vote for ${votedFor ?? "nobody"}, but its
        disk has term ${durable.currentTerm} and a vote for ${durable.votedFor ?? "nobody"}`,
  ),
];
