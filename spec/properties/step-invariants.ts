/**
 * Action properties of every kernel step. TLA+: the `...Prop` of `tla/Raft.tla`. Election Safety
 * and the rest of the five are in `safety.ts`.
 */
import {
  type AppendEntriesRejected,
  baseIndex,
  configurationOf,
  type Entry,
  isJoint,
  isQuorum,
  type LogIndex,
  lastIndex,
  lastTerm,
  latestConfiguration,
  type Message,
  type Peer,
  type SendEffect,
  type ServerId,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { sameData } from "../statement/same-data.ts";
import { committedBy, firstDifference, sameEntry, samePrefix } from "./logs.ts";
import { type Always, invariant, type KernelStep } from "./property.ts";
import { beginsToBlock, changesRole, hearsLeader, isIgnored, received, sends } from "./steps.ts";
import { SERVER, voted } from "./violation-message.ts";

/** Whether `message` names the term its sender is in; see `kernel/term.ts`. */
function carriesTerm(message: Message): boolean {
  if (message.kind === "pre-vote-request") return false;
  return !(message.kind === "pre-vote-response" && message.voteGranted);
}

/** The messages that may carry a promise, or a term that must be stored first. */
const MAY_WAIT: readonly Message["kind"][] = [
  "request-vote-request",
  "request-vote-response",
  "append-entries-accepted",
  "append-entries-rejected",
  "heartbeat-response",
];

/** Whether a send promises something that a crash must not undo. */
function isPromise({ message }: SendEffect): boolean {
  const { kind } = message;
  return (
    kind === "request-vote-request" ||
    kind === "request-vote-response" ||
    kind === "append-entries-accepted"
  );
}

function grantsVote(step: KernelStep): boolean {
  return sends(step).some(
    ({ message }) =>
      (message.kind === "request-vote-response" || message.kind === "pre-vote-response") &&
      message.voteGranted,
  );
}

/** Whether the server led, or had heard a leader within the minimum election timeout. */
function hadLeader({ before }: KernelStep): boolean {
  return before.role.kind === "leader" || before.leaderContact;
}

/** Whether the server must refuse votes while it has a leader: by CheckQuorum, or by a promise. */
function isBoundToLeader({ config, before }: KernelStep): boolean {
  return config.checkQuorum || (before.leaderContact && before.leasePromise !== undefined);
}

function whyNoVote({ before }: KernelStep): string {
  return before.role.kind === "leader" ? "leads" : `hears ${before.leaderId ?? "a leader"}`;
}

export const stepInvariants: readonly Always[] = [
  invariant(
    "step",
    "Monotonic Term",
    "A server's current term never falls (thesis §3.3).",
    (fail, { before, after }) =>
      after.currentTerm >= before.currentTerm ||
      fail`${SERVER} goes back from term ${before.currentTerm} to ${after.currentTerm}`,
  ),
  invariant(
    "step",
    "Monotonic Commit",
    "A commit index never falls, and what is committed never changes (thesis §3.5).",
    (fail, { before, after }) => {
      if (after.commitIndex < before.commitIndex) {
        return fail`${SERVER} goes back from commit index ${before.commitIndex} to
          ${after.commitIndex}`;
      }
      const index = firstDifference(before.log, after.log, before.commitIndex);
      return index === null || fail`${SERVER} changes entry ${index}, which it has committed`;
    },
  ),
  invariant(
    "step",
    "Applies What It Commits",
    "A server gives its state machine what it commits, once and in order (thesis §3.5).",
    (fail, step) => {
      const applied = step.effects.flatMap((effect) =>
        effect.kind === "apply" ? effect.entries : [],
      );
      // Entries that a snapshot replaces are left out: the state machine gets the snapshot.
      const committed = committedBy(step);
      const isEmpty = step.effects.some((it) => it.kind === "apply" && it.entries.length === 0);
      return (
        (applied.length === committed.length &&
          !isEmpty &&
          committed.every((entry, i) => {
            const given = applied[i];
            return given?.index === entry.index && sameEntry(given, entry);
          })) ||
        fail`${SERVER} commits ${indexesOf(committed)} and applies ${indexesOf(applied)}`
      );
    },
  ),
  invariant(
    "step",
    "One Vote Per Term",
    "Each server will vote for at most one candidate in a given term (thesis §3.4).",
    (fail, { before, after }) => {
      const { currentTerm: term, votedFor } = before;
      return (
        after.currentTerm !== term ||
        votedFor === null ||
        after.votedFor === votedFor ||
        fail`${SERVER} changes its vote in term ${term}: it voted for
          ${votedFor}${voted(SERVER, term)}, and now for ${after.votedFor ?? "nobody"}`
      );
    },
  ),
  invariant(
    "step",
    "Higher Terms Are Adopted",
    "A server that learns of a higher term updates its own (thesis §3.3), unless it must not be " +
      "disrupted (§4.2.3).",
    (fail, step) => {
      const message = received(step);
      if (message === null || !carriesTerm(message)) return true;
      const refused =
        isIgnored(step, "leader-contact") ||
        isIgnored(step, "malformed") ||
        isIgnored(step, "not-addressed-here");
      return (
        refused ||
        step.after.currentTerm >= message.term ||
        fail`${SERVER} hears of term ${message.term} and stays in term ${step.after.currentTerm}`
      );
    },
  ),
  invariant(
    "step",
    "Changes Are Persisted First",
    "Term, vote and log are on their way to the disk before anything else is done. Nothing is " +
      "written twice (thesis §3.8).",
    (fail, { before, after, effects }) => {
      const isChanged =
        before.currentTerm !== after.currentTerm ||
        before.votedFor !== after.votedFor ||
        before.leasePromise !== after.leasePromise ||
        baseIndex(before.log) !== baseIndex(after.log) ||
        lastIndex(before.log) !== lastIndex(after.log) ||
        !samePrefix(before.log, after.log, lastIndex(before.log));
      const persists = effects.filter((effect) => effect.kind === "persist");
      const [first] = effects;
      if (!isChanged) return persists.length === 0 || fail`${SERVER} writes what it has written`;
      return (
        (persists.length === 1 &&
          first?.kind === "persist" &&
          first.currentTerm === after.currentTerm &&
          first.votedFor === after.votedFor &&
          first.leasePromise === after.leasePromise &&
          first.lastIndex === lastIndex(after.log)) ||
        fail`${SERVER} changes its term, vote or log, but does not write all of that first`
      );
    },
  ),
  invariant(
    "step",
    "Promises Wait For The Disk",
    "A vote or an acknowledgement is never sent before it is durable (thesis §3.8).",
    (fail, step) =>
      sends(step).every(
        (effect) =>
          !effect.early ||
          !isPromise(effect) ||
          fail`${SERVER} sends a promise to ${effect.message.to} before it is on the disk:
            ${effect.message.kind} of term ${effect.message.term}`,
      ),
  ),
  invariant(
    "step",
    "Only Promises Wait For The Disk",
    "What a leader sends to its peers, and what promises nothing, leaves at once (§10.2.1).",
    (fail, step) =>
      sends(step).every(
        ({ early, message: { kind, to } }) =>
          early ||
          MAY_WAIT.includes(kind) ||
          fail`${SERVER} sends ${to} a message only after it wrote to its disk: ${kind}`,
      ),
  ),
  invariant(
    "step",
    "Pre-Vote Promises Nothing",
    "Answering a pre-vote changes no term and no vote (thesis §9.6). It starts a timer only at a " +
      "server that begins to block the candidate.",
    (fail, step) => {
      const request = received(step);
      if (request?.kind !== "pre-vote-request") return true;
      const { before, after, effects } = step;
      const allowed = ["send", "ignored", ...(beginsToBlock(step) ? ["reset-timer"] : [])];
      return (
        (before.currentTerm === after.currentTerm &&
          before.votedFor === after.votedFor &&
          before.leaderContact === after.leaderContact &&
          before.role.kind === after.role.kind &&
          effects.every(({ kind }) => allowed.includes(kind))) ||
        fail`${SERVER} does more than answer the pre-vote of ${request.from}`
      );
    },
  ),
  invariant(
    "step",
    "No Pre-Vote Under A Leader",
    "A server that leads, or hears a leader, grants no pre-vote (thesis §9.6). Without " +
      "CheckQuorum and a promise, it makes an exception for a sender that is in a later term.",
    (fail, step) => {
      const request = received(step);
      return (
        request?.kind !== "pre-vote-request" ||
        !hadLeader(step) ||
        (request.term - 1 > step.before.currentTerm && !isBoundToLeader(step)) ||
        !grantsVote(step) ||
        fail`${SERVER} grants ${request.from} a pre-vote although it ${whyNoVote(step)}`
      );
    },
  ),
  invariant(
    "step",
    "No Vote Under A Leader",
    "With CheckQuorum, a server that leads, or hears a leader, grants no vote, unless that " +
      "leader asked for the campaign (thesis §4.2.3). Nor does one on which a lease may rest.",
    (fail, step) => {
      const request = received(step);
      return (
        !isBoundToLeader(step) ||
        request?.kind !== "request-vote-request" ||
        request.leadershipTransfer ||
        !hadLeader(step) ||
        !grantsVote(step) ||
        fail`${SERVER} votes for ${request.from} in term ${request.term} although it
          ${whyNoVote(step)}`
      );
    },
  ),
  invariant(
    "step",
    "Pre-Vote Grants Can Be Counted",
    "A granted pre-vote names the campaign's term, a refused one the responder's (thesis §9.6).",
    (fail, step) => {
      const request = received(step);
      if (request?.kind !== "pre-vote-request") return true;
      return sends(step).every(({ message }) => {
        if (message.kind !== "pre-vote-response") return true;
        const term = message.voteGranted ? request.term : step.after.currentTerm;
        const answer = message.voteGranted ? "grants" : "refuses";
        return (
          message.term === term ||
          fail`${SERVER} ${answer} the pre-vote of ${request.from} in term ${message.term}
            instead of ${term}`
        );
      });
    },
  ),
  invariant(
    "step",
    "Votes Follow The Election Restriction",
    "A server refuses a (pre-)vote if the candidate's log is less up-to-date than its own. It " +
      "refuses none because of a log that is up-to-date (thesis §3.6.1).",
    (fail, step) => {
      const request = received(step);
      if (request?.kind !== "request-vote-request" && request?.kind !== "pre-vote-request") {
        return true;
      }
      const { currentTerm, log } = step.before;
      const { from, lastLogIndex, lastLogTerm, term } = request;
      const isUpToDate = isAsUpToDate(step, lastLogTerm, lastLogIndex);
      const isGranted = grantsVote(step);
      const mustGrant = isUpToDate && term > currentTerm && !hadLeader(step) && !isIgnored(step);
      return (
        (isGranted ? isUpToDate : !mustGrant) ||
        fail`${SERVER} ${isGranted ? "grants" : "refuses"} ${from} its vote. The log of ${SERVER}
          ends with index ${lastIndex(log)} of term ${lastTerm(log)}, that of ${from} with index
          ${lastLogIndex} of term ${lastLogTerm}`
      );
    },
  ),
  invariant(
    "step",
    "A Campaign Starts Without A Leader",
    "A server that campaigns knows no leader and hears none (thesis §3.4, §9.6).",
    (fail, step) => {
      const { after } = step;
      const campaigns = after.role.kind === "pre-candidate" || after.role.kind === "candidate";
      return (
        !campaigns ||
        !changesRole(step) ||
        !(after.leaderContact || after.leaderId) ||
        fail`${SERVER} campaigns, but still follows ${after.leaderId ?? "a leader"}`
      );
    },
  ),
  invariant(
    "step",
    "A Campaign Starts With No Votes",
    "A pre-candidate starts with its own pre-vote, a candidate with none (thesis §3.4, §9.6).",
    (fail, { event, after: { role }, config }) => {
      if (event.kind !== "election-timeout" && event.kind !== "campaign") return true;
      if (role.kind !== "candidate" && role.kind !== "pre-candidate") return true;
      const expected = role.kind === "candidate" ? "" : config.id;
      return (
        role.votesGranted.join() === expected ||
        fail`${SERVER} starts as ${role.kind} with the votes of ${role.votesGranted}`
      );
    },
  ),
  invariant(
    "step",
    "Elections Start By Timeout Or Pre-Vote",
    "Only a campaign raises the term: after a timeout, after a quorum of pre-votes for that very " +
      "term (thesis §3.4, §9.6), or because the leader asked for it (§3.10).",
    (fail, step) => {
      const { before, after, event } = step;
      if (after.currentTerm === before.currentTerm || after.role.kind !== "candidate") return true;
      if (event.kind === "election-timeout" || event.kind === "campaign") return true;
      const message = received(step);
      if (message?.kind === "timeout-now-request") return true;
      return (
        (message?.kind === "pre-vote-response" &&
          message.voteGranted &&
          message.term === after.currentTerm &&
          before.role.kind === "pre-candidate" &&
          isQuorum(configurationOf(before), [...before.role.votesGranted, message.from])) ||
        fail`${SERVER} starts a campaign in term ${after.currentTerm} with no reason to`
      );
    },
  ),
  invariant(
    "step",
    "A Current Leader Is Followed",
    "A server that hears the leader of its term becomes its follower (thesis §3.4).",
    (fail, step) => {
      const message = received(step);
      if (message === null || !hearsLeader(step)) return true;
      const { role, leaderId } = step.after;
      return (
        (role.kind === "follower" && leaderId === message.from) ||
        fail`${SERVER} hears ${message.from}, leader of term ${message.term}, but is ${role.kind}
          and follows ${leaderId ?? "nobody"}`
      );
    },
  ),
  invariant(
    "step",
    "Only A Rejection Moves Back",
    "Within a term a peer's matchIndex never falls. Its nextIndex falls only when the peer " +
      "rejects what was tried, when an acknowledgement ends a probe, when a snapshot begins or " +
      "ends, or when the host reports a broken connection (thesis §3.5).",
    (fail, step) => {
      const { before, after } = step;
      if (before.role.kind !== "leader" || after.role.kind !== "leader") return true;
      const { peers } = before.role;
      return after.role.peers.every((now) => {
        const was = peers.find(({ id }) => id === now.id);
        if (was === undefined) return true;
        if (now.matchIndex < was.matchIndex) {
          return fail`${SERVER} lowers the matchIndex of ${now.id} from ${was.matchIndex} to
            ${now.matchIndex}`;
        }
        return (
          now.nextIndex >= was.nextIndex ||
          now.mode === "snapshot" ||
          mayMoveBack(step, was) ||
          fail`${SERVER} lowers the nextIndex of ${now.id} from ${was.nextIndex} to
            ${now.nextIndex} without a rejection`
        );
      });
    },
  ),
  invariant(
    "step",
    "A Stale Rejection Changes Nothing",
    "A rejection of what is acknowledged, or was not last tried, moves nothing (thesis §3.5).",
    (fail, step) => {
      const rejection = rejectionIn(step);
      if (rejection === null || rejection.isCurrent) return true;
      const { message, was, now } = rejection;
      return (
        (sends(step).length === 0 &&
          now !== undefined &&
          now.mode === was.mode &&
          now.nextIndex === was.nextIndex &&
          sameData(now.inFlight, was.inFlight)) ||
        fail`${SERVER} reacts to a stale rejection: ${message.from} lacked entry
          ${message.prevLogIndex}, but its matchIndex is ${was.matchIndex} and its nextIndex
          ${was.nextIndex}`
      );
    },
  ),
  invariant(
    "step",
    "A Stale Acknowledgement Changes Nothing",
    "An acknowledgement of what a leader knows to be stored moves nothing, unless it says that " +
      "the logs agree where a probe in flight begins (thesis §3.5).",
    (fail, step) => {
      const { before, after } = step;
      const message = received(step);
      if (message?.kind !== "append-entries-accepted" || before.role.kind !== "leader") return true;
      const was = before.role.peers.find(({ id }) => id === message.from);
      if (was === undefined || message.matchIndex > was.matchIndex) return true;
      if (message.term !== before.currentTerm) return true;
      const isProbed = was.mode === "probe" && was.inFlight.length > 0;
      if (isProbed && message.matchIndex === was.nextIndex - 1) return true;
      const peers = after.role.kind === "leader" ? after.role.peers : [];
      const now = peers.find(({ id }) => id === message.from);
      return (
        (now?.mode === was.mode && now.nextIndex === was.nextIndex && sends(step).length === 0) ||
        fail`${SERVER} reacts to a stale acknowledgement of index ${message.matchIndex} by
          ${message.from}, which has ${was.matchIndex}`
      );
    },
  ),
  invariant(
    "step",
    "A Rejection Leads To Where The Logs May Agree",
    "After a rejection a leader goes back to the last entry that the peer may have, as far as " +
      "the conflict tells, and no further. It sends what follows at once (thesis §3.5).",
    (fail, step) => {
      const rejection = rejectionIn(step);
      if (rejection === null || !rejection.isCurrent) return true;
      const { message, was, now } = rejection;
      const next = Math.max(was.matchIndex, lastPossibleMatch(step.after.log, message)) + 1;
      const isCompacted = next <= baseIndex(step.after.log);
      return (
        (isCompacted
          ? now?.mode === "snapshot"
          : now?.mode === "probe" && now.nextIndex === next && now.inFlight.length === 1) ||
        fail`${SERVER} continues with ${message.from} at index ${now?.nextIndex ?? 0} instead of
          ${next}`
      );
    },
  ),
  invariant(
    "step",
    "A Rejection Skips A Conflicting Term",
    "A rejection names the conflicting term and its first index, or the end of a short log " +
      "(thesis §3.5).",
    (fail, step) =>
      sends(step).every(({ message }) => {
        if (message.kind !== "append-entries-rejected") return true;
        const { prevLogIndex, conflictIndex, conflictTerm } = message;
        const { log } = step.after;
        const [start, end] = [baseIndex(log) + 1, lastIndex(log)];
        const term = prevLogIndex > end ? 0 : termAt(log, prevLogIndex);
        let first = Math.min(prevLogIndex, end + 1);
        while (first > start && termAt(log, first - 1) === term) first -= 1;
        return (
          (conflictIndex === first && conflictTerm === term) ||
          fail`${SERVER} rejects what follows index ${prevLogIndex} because of term
            ${conflictTerm} from index ${conflictIndex} on; it should name term ${term} and index
            ${first}`
        );
      }),
  ),
  invariant(
    "step",
    "No Proposal While Handing Over",
    "A leader that hands over appends no command and starts no change (thesis §3.10).",
    (fail, { before, event, after }) =>
      !event.kind.startsWith("propose") ||
      before.role.kind !== "leader" ||
      before.role.transferTo === null ||
      lastIndex(after.log) === lastIndex(before.log) ||
      fail`${SERVER} appends entry ${lastIndex(after.log)} while it hands over to
        ${before.role.transferTo}`,
  ),
  invariant(
    "step",
    "Only A Full Log Takes Over",
    "A leader tells another to campaign only when that one has its whole log (thesis §3.10).",
    (fail, step) =>
      sends(step).every(({ message }) => {
        if (message.kind !== "timeout-now-request") return true;
        const { role, log } = step.after;
        const { peers, transferTo } =
          role.kind === "leader" ? role : { peers: [], transferTo: null };
        const matchIndex = peers.find(({ id }) => id === message.to)?.matchIndex;
        return (
          (transferTo === message.to && matchIndex === lastIndex(log)) ||
          fail`${SERVER} tells ${message.to} to campaign, but ${message.to} has only
            ${matchIndex ?? 0} of ${lastIndex(log)} entries`
        );
      }),
  ),
  invariant(
    "step",
    "Changes Start In A Committed Term",
    "A change of members starts only after the leader has committed an entry of its term, and " +
      "while no other change is open (thesis §4.1; Ongaro, 2015).",
    (fail, { event, before, after }) => {
      const isAppended = lastIndex(after.log) !== lastIndex(before.log);
      if (event.kind !== "propose-configuration" || !isAppended) return true;
      const { index, configuration } = latestConfiguration(before);
      if (termAt(before.log, before.commitIndex) !== before.currentTerm) {
        return fail`${SERVER} starts a change of members before it has committed an entry of its
          term ${before.currentTerm}`;
      }
      return (
        (index <= before.commitIndex && !isJoint(configuration)) ||
        fail`${SERVER} starts a change of members while that at index ${index} is open`
      );
    },
  ),
  invariant(
    "step",
    "Reads Wait For A Commit In The Term",
    "A leader answers no read before it has committed an entry of its term (thesis §6.4).",
    (fail, step) => {
      const { after, before, effects } = step;
      if (before.role.kind !== "leader" || after.role.kind !== "leader") return true;
      const answers =
        effects.some(({ kind }) => kind === "read-ready") ||
        sends(step).some(({ message }) => message.kind === "read-index-response");
      return (
        !answers ||
        termAt(after.log, after.commitIndex) === after.currentTerm ||
        fail`${SERVER} answers a read before it has committed an entry of its term
          ${after.currentTerm}`
      );
    },
  ),
  invariant(
    "step",
    "Every Read Is Answered Or Rejected",
    "A read that a server was asked for is pending, ready or rejected after every step (§6.4).",
    (fail, { event, before, after, config, effects }) => {
      const asked = event.kind === "read" ? [event.read] : [];
      const open = [...pendingReads(before, config.id), ...asked];
      const done = effects.flatMap((effect) =>
        (effect.kind === "read-ready" || effect.kind === "reject") && effect.read !== null
          ? [effect.read]
          : [],
      );
      const still = [...pendingReads(after, config.id), ...done];
      const lost = open.find((read) => !still.includes(read));
      return lost === undefined || fail`${SERVER} forgets read ${lost}`;
    },
  ),
];

function indexesOf(entries: readonly Entry[]): string {
  return entries.length === 0 ? "nothing" : `index ${entries.map(({ index }) => index).join(", ")}`;
}

/**
 * The rejection that a leader receives in this step, with its record of the peer before (`was`) and
 * after (`now`). Null unless the rejection comes from a peer, in the leader's own term.
 */
function rejectionIn(step: KernelStep) {
  const { before, after } = step;
  const message = received(step);
  if (before.role.kind !== "leader" || message?.kind !== "append-entries-rejected") return null;
  const was = before.role.peers.find(({ id }) => id === message.from);
  if (was === undefined || message.term !== before.currentTerm) return null;
  const isTried = was.mode === "probe" && message.prevLogIndex === was.nextIndex - 1;
  const isCurrent = (was.mode === "replicate" || isTried) && message.prevLogIndex > was.matchIndex;
  const peers = after.role.kind === "leader" ? after.role.peers : [];
  return { message, was, now: peers.find(({ id }) => id === message.from), isCurrent };
}

/**
 * The last index at which the log of a leader may agree with that of a peer. From `conflictIndex`
 * on, all entries of the peer up to the rejected one are of `conflictTerm`.
 */
function lastPossibleMatch(
  log: State["log"],
  { prevLogIndex, conflictIndex, conflictTerm }: AppendEntriesRejected,
): LogIndex {
  // Only the log is searched: a snapshot may stand for any number of entries.
  for (let index = prevLogIndex - 1; index >= Math.max(conflictIndex, baseIndex(log)); index--) {
    if (termAt(log, index) === conflictTerm) return index;
  }
  return Math.min(prevLogIndex, conflictIndex) - 1;
}

/** Whether a step may send a peer what it was sent before. */
function mayMoveBack(step: KernelStep, { id, mode, matchIndex, nextIndex }: Peer): boolean {
  const { event } = step;
  if (event.kind === "peer-unreachable" || event.kind === "snapshot-failed") return true;
  const message = received(step);
  if (message?.from !== id) return false;
  if (message.kind === "append-entries-accepted") return mode !== "replicate";
  return (
    message.kind === "append-entries-rejected" &&
    message.prevLogIndex > matchIndex &&
    (mode === "replicate" || message.prevLogIndex === nextIndex - 1)
  );
}

/** The reads that hosts asked of this very server and that are not yet answered. */
function pendingReads({ role }: State, id: ServerId): readonly string[] {
  if (role.kind === "follower") return role.reads;
  if (role.kind !== "leader") return [];
  const all = [...(role.reads.round?.reads ?? []), ...role.reads.waiting];
  return all.filter(({ origin }) => origin === id).map(({ read }) => read);
}

/** The election restriction, restated so that the check does not depend on the kernel's code. */
function isAsUpToDate({ before }: KernelStep, term: number, index: number): boolean {
  // A log may end where its snapshot does, without an entry.
  const own = lastTerm(before.log);
  return term === own ? index >= lastIndex(before.log) : term > own;
}
