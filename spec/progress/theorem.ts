/** The duties about timers, proposals and settings. */
import type { Effect, KernelConfig, Peer, ServerId, State } from "../../kernel/index.ts";
import { forwardedBy } from "../contract/reads.ts";
import {
  type Clauses,
  each,
  isQuorum,
  isReordered,
  last,
  latest,
  leads,
  messageOf,
  targetOf,
} from "../contract/terms.ts";
import { isSound } from "../contract/well-formed.ts";
import { at, some } from "../statement/logic.ts";
import { campaigns } from "../statement/progress/contenders.ts";
import { fit } from "../statement/progress/limits.ts";
import { isVoter } from "../statement/quorum-words.ts";
import { hasCommittedInTerm, hearsLeader, type Scene, tracksContact } from "./terms.ts";

/** One truth value for each timer of the kernel. */
export type Timers = Readonly<Record<"election" | "heartbeat" | "minimum" | "lease", boolean>>;

export function startedBy(effect: Effect): Timers {
  const timer = effect.kind === "reset-timer" ? effect.timer : "";
  return {
    election: timer === "election",
    heartbeat: timer === "heartbeat",
    minimum: timer === "minimum-election",
    lease: timer === "lease",
  };
}

/**
 * The timers that must be running in `s`, because progress waits for their timeouts. The contract
 * demands the timer of a lease.
 */
export function neededBy({ id }: KernelConfig, s: State): Omit<Timers, "lease"> {
  return {
    election: s.role.kind !== "follower" || s.leaderId !== null || campaigns(id, s),
    heartbeat: leads(s) || forwardedBy(s).length > 0,
    minimum: s.leaderContact,
  };
}

/** A timer that `n` needs is `started` now, or was needed before and has not fired. */
export function timersRun(scene: Scene, n: State, started: Timers): Clauses {
  const { config, s, event } = scene;
  const [before, now] = [neededBy(config, s), neededBy(config, n)];
  const m = messageOf(event);
  const follows = hearsLeader(scene) && !leads(n);
  const votes =
    m?.kind === "request-vote-request" && n.votedFor === m.from && n.currentTerm === m.term;
  const isTimeout = event.kind === "election-timeout";
  const isBeat = event.kind === "heartbeat-timeout";
  const isMinimum = event.kind === "minimum-election-timeout";
  return {
    electionTimerRuns: !now.election || started.election || (before.election && !isTimeout),
    heartbeatTimerRuns: !now.heartbeat || started.heartbeat || (before.heartbeat && !isBeat),
    minimumTimerRuns: !now.minimum || started.minimum || (before.minimum && !isMinimum),
    // A timer is restarted only for a cause: one that is restarted again and again never fires.
    electionIsNotPutOff:
      !started.election ||
      isTimeout ||
      (event.kind === "campaign" && !s.leaderContact && n.leaderId === null) ||
      follows ||
      (votes && !leads(n)) ||
      leads(n) !== leads(s) ||
      (targetOf(n) !== null && (targetOf(s) === null || n.commitIndex > s.commitIndex)) ||
      (!leads(n) && campaigns(config.id, n) && !campaigns(config.id, s)),
    heartbeatIsNotPutOff: !started.heartbeat || !before.heartbeat || isBeat,
    minimumIsNotPutOff: !started.minimum || (follows && tracksContact(config, n)),
  };
}

/** A server starts with the timers that it needs. */
export function timersStart(config: KernelConfig, n: State, effects: readonly Effect[]): Clauses {
  const { election, minimum } = neededBy(config, n);
  const starts = (isIt: (it: Timers) => boolean): boolean =>
    [effects[0], effects[1], effects[2]].some((it) => it !== undefined && isIt(startedBy(it)));
  return {
    electionTimerStarts: !election || starts((it) => it.election),
    minimumTimerStarts: !minimum || starts((it) => it.minimum),
    blocksNobodyYet: n.blocksCandidate !== true,
    waitsOnlyForItsPromise: each(
      effects,
      (it) =>
        it.kind !== "reset-timer" || it.atLeast === undefined || it.atLeast === n.leasePromise,
    ),
  };
}

/** A leader that does not hand over appends what is proposed, but at the limits named here. */
export function acceptance(scene: Scene, n: State): Clauses {
  const { config, s, event } = scene;
  const isRefused = leads(s) && targetOf(s) === null && last(n) === last(s);
  return {
    commandIsAccepted: event.kind !== "propose" || !isRefused || !fit(config, s, [event.command]),
    batchIsAccepted:
      event.kind !== "propose-batch" || !isRefused || !fit(config, s, event.commands),
    changeIsAccepted: !isRefused || !isTimelyChange(scene),
  };
}

/**
 * `kernelConfig` gives the limits and defences that its caller asked for, or these defaults.
 * Without this rule, it could return limits under which the kernel refuses every request.
 */
export function limits(options: Partial<KernelConfig> | undefined, config: KernelConfig): Clauses {
  return {
    limitsAreTheCallers:
      config.maxCommandChars === (options?.maxCommandChars ?? 1 << 20) &&
      config.maxUncommittedChars === (options?.maxUncommittedChars ?? 1 << 26) &&
      config.maxPendingReads === (options?.maxPendingReads ?? 16),
    defencesAreTheCallers:
      config.preVote === (options?.preVote ?? true) &&
      config.checkQuorum === (options?.checkQuorum ?? true),
  };
}

function isPeer({ role }: State, id: ServerId, holds: (peer: Peer) => boolean): boolean {
  const peers = role.kind === "leader" ? role.peers : [];
  return some(0, peers.length, (k) => at(peers, k).id === id && holds(at(peers, k)));
}

export function wereHeard(config: KernelConfig, s: State, up: readonly ServerId[]): boolean {
  const wasHeard = (it: Peer): boolean => it.silentFor < 2 && it.isUnreachable !== true;
  return each(up, (id) => id === config.id || isPeer(s, id, wasHeard));
}

/** Whether those of `voters` that are new have caught up (§4.2.1). */
export function keepPace(s: State, voters: readonly ServerId[]): boolean {
  const keepsPace = ({ matchIndex, mode, roundEnd = s.commitIndex }: Peer): boolean =>
    matchIndex >= s.commitIndex || (matchIndex > roundEnd && mode === "replicate");
  return each(voters, (id) => isVoter(latest(s).configuration, id) || isPeer(s, id, keepsPace));
}

/**
 * Whether the event proposes a membership change that a leader must accept if it is not handing
 * over. Unless the change is forced, the leader must have heard an old and a new quorum, and new
 * voters must keep pace.
 */
function isTimelyChange({ config, s, event, watch: { up } }: Scene): boolean {
  if (event.kind !== "propose-configuration") return false;
  const { voters, learners, force = false } = event;
  const { index, configuration: old } = latest(s);
  const isSupported =
    wereHeard(config, s, up) &&
    isQuorum({ voters, outgoingVoters: old.voters, learners }, (id) => up.includes(id)) &&
    each(voters, (id) => isVoter(old, id) || up.includes(id)) &&
    keepPace(s, voters);
  return (
    isSound({ voters, outgoingVoters: [], learners }) &&
    !(isReordered(voters, old.voters) && isReordered(learners, old.learners)) &&
    hasCommittedInTerm(s) &&
    index <= s.commitIndex &&
    (force || isSupported)
  );
}
