/**
 * Tactics: sequences of actions that the adversary draws as one choice, such as an election,
 * replication between two servers, a membership change, a snapshot or a leadership transfer.
 */
import {
  configurationOf,
  isJoint,
  isQuorum,
  type Message,
  mayCampaign,
  otherVoters,
  type ServerId,
  type State,
} from "../../../../kernel/index.ts";
import { commandAt, readNamed, serverNames } from "../../model/bounds.ts";
import { leaseHolders } from "../../model/clocks.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize, stabilizeWithDuplicates } from "./stabilize.ts";

/** A tactic ready to be played. */
export type Tactic = (run: Simulation) => void;

/** A limit of actions that lets most exchanges finish. */
export const LONG = 60;

function isVoting({ kind }: Message): boolean {
  return kind.includes("vote");
}

/** TimeoutNow is left for `deliverTimeoutNow`: the later it arrives, the more it tests. */
export function isReplicating(message: Message): boolean {
  return !isVoting(message) && message.kind !== "timeout-now-request";
}

export function stateOf(run: Simulation, id: ServerId): State | null {
  const process = run.world.processes.find((it) => it.id === id);
  return process?.kind === "up" ? process.state : null;
}

export function allBut(run: Simulation, server: ServerId | undefined): readonly ServerId[] {
  return serverNames(run.world.bounds).filter((id) => id !== server);
}

function expireLeases(run: Simulation): void {
  const { processes } = run.world;
  for (const server of leaseHolders(processes)) act(run, { kind: "lease-timeout", server });
}

/** The servers that lead, each in its term. */
export function leaders(run: Simulation): readonly ServerId[] {
  return run.world.processes.flatMap((process) =>
    process.kind === "up" && process.state.role.kind === "leader" ? [process.id] : [],
  );
}

/** A candidate, and voters that make a quorum of its configuration together with it. */
export interface Campaign {
  readonly candidate: ServerId;
  readonly voters: readonly ServerId[];
}

/** Every running voter that does not lead, with each quorum of consecutive voters around it. */
export function campaigns(run: Simulation): readonly Campaign[] {
  return run.world.processes.flatMap((process): readonly Campaign[] => {
    if (process.kind === "down" || process.state.role.kind === "leader") return [];
    const { id: candidate, state } = process;
    if (!mayCampaign(state, candidate)) return [];
    const configuration = configurationOf(state);
    const peers = [...otherVoters(configuration, candidate)];
    if (peers.length === 0) return [{ candidate, voters: [] }];
    return peers.map((_, first) => {
      const ring = [...peers.slice(first), ...peers.slice(0, first)];
      const needed = ring.findIndex((_, i) =>
        isQuorum(configuration, [candidate, ...ring.slice(0, i + 1)]),
      );
      return { candidate, voters: ring.slice(0, needed + 1) };
    });
  });
}

/** Expires the minimum election timers of `group`, as far as the clock model allows. */
function forgetLeader(run: Simulation, group: readonly ServerId[]): void {
  for (const id of group) {
    if (stateOf(run, id)?.leaderContact) act(run, { kind: "minimum-timeout", server: id });
  }
}

/** The candidate times out, and only its quorum receives its requests. */
export function elect({ candidate, voters }: Campaign, expiresLeases: boolean): Tactic {
  return (run) => {
    const group = [candidate, ...voters];
    if (expiresLeases) expireLeases(run);
    forgetLeader(run, group);
    act(run, { kind: "timeout", server: candidate });
    stabilize(run, group, isVoting, LONG);
  };
}

/** A campaign that reaches only one voter, perhaps twice. */
export function partialElection({ candidate, voters }: Campaign, isDuplicated: boolean): Tactic {
  return (run) => {
    const pair = [candidate, ...voters.slice(-1)];
    act(run, { kind: "timeout", server: candidate });
    if (isDuplicated) stabilizeWithDuplicates(run, pair, isVoting, 12);
    stabilize(run, pair, isVoting, 12);
  };
}

/** Who may be the only server that a new leader reaches: a voter that elected it, or a learner. */
export function receiversOf(run: Simulation, { candidate, voters }: Campaign): readonly ServerId[] {
  const state = stateOf(run, candidate);
  return [voters[0] ?? candidate, ...(state === null ? [] : configurationOf(state).learners)];
}

/** An election, then up to `limit` actions of replication to `receiver`. */
export function electAndReplicate(campaign: Campaign, receiver: ServerId, limit: number): Tactic {
  return (run) => {
    elect(campaign, true)(run);
    stabilize(run, [campaign.candidate, receiver], isReplicating, limit);
  };
}

/** Up to `limit` actions of replication between `leader` and one other server. */
export function sync(
  leader: ServerId,
  other: ServerId,
  limit: number,
  isDuplicated: boolean,
): Tactic {
  return (run) => {
    const pair = [leader, other];
    const hasTraffic = run.world.network.messages.some(
      (message) =>
        isReplicating(message) && pair.includes(message.from) && pair.includes(message.to),
    );
    if (!hasTraffic) act(run, { kind: "heartbeat", server: leader });
    (isDuplicated ? stabilizeWithDuplicates : stabilize)(run, pair, isReplicating, limit);
  };
}

/** Some proposals in a row. */
export function burst(server: ServerId, count: number): Tactic {
  return (run) => {
    for (let i = 0; i < count; i++) {
      const command = commandAt(run.world.bounds, run.world.environment.budget.proposals);
      act(run, { kind: "propose", server, command });
    }
  };
}

/** A crash and a restart, or only a restart if the server is down. */
export function crashAndRestart(
  server: ServerId,
  restart: "restart" | "restart-other" = "restart",
): Tactic {
  return (run) => {
    act(run, { kind: "crash", server });
    act(run, { kind: restart, server });
  };
}

/** Cuts the servers in two. */
export function partition(group: readonly ServerId[]): Tactic {
  return (run) => {
    const rest = serverNames(run.world.bounds).filter((id) => !group.includes(id));
    if (rest.length > 0) act(run, { kind: "partition", groups: [group, rest] });
  };
}

/** The faults that may hit a leader at the end of a tactic. */
export const leaderFaults = ["none", "crash", "isolate", "time-out"] as const;
type LeaderFault = (typeof leaderFaults)[number];

function injectFault(run: Simulation, leader: ServerId, fault: LeaderFault): void {
  if (fault === "crash") act(run, { kind: "crash", server: leader });
  if (fault === "isolate") partition([leader])(run);
  if (fault === "time-out") act(run, { kind: "timeout", server: leader });
}

/**
 * The leader replicates its log, begins the next membership change, and runs for `limit` actions.
 * Null: until it leaves the joint configuration, before any follower learns of that.
 */
export function change(leader: ServerId, limit: number | null, fault: LeaderFault): Tactic {
  return (run) => {
    const { bounds, environment } = run.world;
    const target = bounds.changes[environment.budget.changes];
    if (target === undefined) return;
    const names = serverNames(bounds);
    act(run, { kind: "heartbeat", server: leader });
    stabilize(run, names, isReplicating, LONG);
    act(run, { kind: "configure", server: leader, target });
    const isChanging = (): boolean => {
      const state = stateOf(run, leader);
      return state !== null && isJoint(configurationOf(state));
    };
    if (limit !== null) stabilize(run, names, isReplicating, limit);
    else while (isChanging() && stabilize(run, names, isReplicating, 1) > 0);
    injectFault(run, leader, fault);
  };
}

/** `absent`, which may be a leader, is cut off while `leader` makes a whole membership change. */
export function missChange(absent: ServerId, leader: ServerId): Tactic {
  return (run) => {
    const rest = allBut(run, absent);
    stabilize(run, serverNames(run.world.bounds), () => true, LONG);
    partition([absent])(run);
    if (!leaders(run).includes(leader)) elect({ candidate: leader, voters: rest }, true)(run);
    if (leaders(run).includes(leader)) change(leader, 2 * LONG, "none")(run);
    act(run, { kind: "heal" });
  };
}

/**
 * `other` misses some entries, or they are late, and the leader then holds them only as a
 * snapshot.
 */
export function leaveBehind(
  leader: ServerId,
  other: ServerId,
  limit: number,
  isLate: boolean,
): Tactic {
  return (run) => {
    const rest = allBut(run, other);
    if (!isLate) partition([other])(run);
    burst(leader, 2)(run);
    stabilize(run, rest, isReplicating, LONG);
    act(run, { kind: "snapshot", server: leader });
    act(run, isLate ? { kind: "disconnect", server: leader, peer: other } : { kind: "heal" });
    sync(leader, other, limit, false)(run);
  };
}

/** A heartbeat reaches all followers, and their responses stay in flight. */
export function delayResponses(leader: ServerId): Tactic {
  return (run) => {
    act(run, { kind: "heartbeat", server: leader });
    stabilize(run, serverNames(run.world.bounds), ({ from }) => from === leader, LONG);
  };
}

/** Delivers a TimeoutNow, and lets all servers but its sender run for a while. */
export function deliverTimeoutNow(timeoutNow: Message, limit: number): Tactic {
  return (run) => {
    const rest = allBut(run, timeoutNow.from);
    act(run, { kind: "deliver", message: timeoutNow });
    stabilize(run, rest, isVoting, LONG);
    stabilize(run, rest, isReplicating, limit);
  };
}

/** Begins a leadership transfer to `peer`, and runs it for `limit` actions. */
export function transferLeadership(
  leader: ServerId,
  peer: ServerId,
  limit: number,
  fault: LeaderFault,
): Tactic {
  return (run) => {
    act(run, { kind: "transfer", server: leader, peer });
    stabilize(run, [leader, peer], () => true, limit);
    injectFault(run, leader, fault);
  };
}

/** Two reads with replication between: in the same batch, in the next, or under a lease. */
export function readTwice(server: ServerId, limit: number, without?: ServerId): Tactic {
  const readOnce = (run: Simulation): void => {
    const read = readNamed(run.world.environment.budget.reads);
    act(run, { kind: "read", server, read });
  };
  return (run) => {
    readOnce(run);
    stabilize(run, allBut(run, without), isReplicating, limit);
    readOnce(run);
  };
}

/** The ways in which a new leader is elected without the old one noticing. */
export const takeovers = ["election", "restart", "late TimeoutNow", "late answers"] as const;

/**
 * The leader confirms a read. The others elect `candidate` and commit without it. Then the stale
 * leader gets another read.
 */
export function deposeLeader(
  leader: ServerId,
  candidate: ServerId,
  takeover: (typeof takeovers)[number],
): Tactic {
  return (run) => {
    const rest = allBut(run, leader);
    readTwice(leader, LONG)(run);
    if (takeover === "late answers") delayResponses(leader)(run);
    if (takeover === "late TimeoutNow") {
      act(run, { kind: "transfer", server: leader, peer: candidate });
      act(run, { kind: "timeout", server: leader });
      readTwice(leader, LONG)(run);
    }
    if (takeover === "restart") {
      const restart = run.world.bounds.settings === "mixed" ? "restart-other" : "restart";
      for (const id of rest) crashAndRestart(id, restart)(run);
    }
    const timeoutNow = run.world.network.messages.find(
      ({ kind, to }) => kind === "timeout-now-request" && to === candidate,
    );
    if (timeoutNow === undefined)
      elect({ candidate, voters: rest }, takeover === "late answers")(run);
    else deliverTimeoutNow(timeoutNow, LONG)(run);
    burst(candidate, 1)(run);
    stabilize(run, rest, isReplicating, LONG);
    readTwice(leader, 8)(run);
  };
}

/**
 * Two servers that do not hear each other are elected in turn, and replicate nothing. Then each
 * leads again, until its commit index moves. This is the pattern of Figure 8 (thesis §3.6.2).
 */
export function alternateLeaders(first: ServerId, second: ServerId): Tactic {
  return (run) => {
    const voters = serverNames(run.world.bounds).filter((id) => id !== first && id !== second);
    const lead = (candidate: ServerId, limit: number): void => {
      const group = [candidate, ...voters];
      // A stale leader must first learn of the later term.
      if (leaders(run).includes(candidate)) {
        act(run, { kind: "heartbeat", server: candidate });
        stabilize(run, group, isReplicating, LONG);
      }
      for (const _ of [1, 2]) {
        if (!leaders(run).includes(candidate)) elect({ candidate, voters }, true)(run);
      }
      const committed = stateOf(run, candidate)?.commitIndex;
      for (let i = 0; i < limit && stateOf(run, candidate)?.commitIndex === committed; i++) {
        if (stabilize(run, group, isReplicating, 1) === 0) return;
      }
    };
    for (const limit of [0, LONG]) for (const id of [first, second]) lead(id, limit);
  };
}

/** `server` takes a snapshot or campaigns, and crashes before its write is durable. */
export function loseWrite(server: ServerId, kind: "snapshot" | "timeout"): Tactic {
  return (run) => {
    const names = serverNames(run.world.bounds);
    const isWriting = (): boolean =>
      run.world.processes.some(
        (it) => it.id === server && it.kind === "up" && it.stream.length > 0,
      );
    if (kind === "timeout") forgetLeader(run, names);
    act(run, { kind, server });
    for (let i = 0; i < LONG && !isWriting(); i++) {
      if (stabilize(run, names, isVoting, 1) === 0) return;
    }
    crashAndRestart(server)(run);
  };
}

/** `other` answers a pipeline of AppendEntries, and its last answer arrives first. */
export function overtakeAnswers(leader: ServerId, other: ServerId): Tactic {
  return (run) => {
    sync(leader, other, LONG, false)(run);
    burst(leader, 2)(run);
    stabilize(run, [leader, other], ({ from }) => from === leader, LONG);
    const message = run.world.network.messages.findLast(
      ({ from, to }) => from === other && to === leader,
    );
    if (message !== undefined) act(run, { kind: "deliver", message });
  };
}

/** `other` is left behind, and gets the leader's snapshot twice. */
export function installTwice(leader: ServerId, other: ServerId): Tactic {
  return (run) => {
    leaveBehind(leader, other, 0, false)(run);
    sync(leader, other, LONG, true)(run);
    sync(leader, other, LONG, false)(run);
  };
}

/** The ways in which a new leader repairs a log that has diverged from its own. */
export const repairs = ["entries", "snapshot"] as const;

/**
 * An isolated leader stores entries that it cannot commit. The others elect `candidate`, whose
 * shorter log then replaces them. The old leader may restart from what that left on its disk.
 */
export function divergeAndRepair(
  leader: ServerId,
  candidate: ServerId,
  repair: (typeof repairs)[number],
  restarts: boolean,
): Tactic {
  return (run) => {
    const rest = allBut(run, leader);
    partition([leader])(run);
    burst(leader, 3)(run);
    stabilize(run, [leader], () => false, LONG);
    elect({ candidate, voters: rest.filter((id) => id !== candidate) }, true)(run);
    stabilize(run, rest, isReplicating, LONG);
    if (repair === "snapshot") act(run, { kind: "snapshot", server: candidate });
    act(run, { kind: "heal" });
    act(run, { kind: "heartbeat", server: candidate });
    sync(candidate, leader, LONG, false)(run);
    if (restarts) crashAndRestart(leader)(run);
  };
}

/** The target of a leadership transfer lags. Meanwhile the leader gets reads and a proposal. */
export function requestDuringTransfer(leader: ServerId, peer: ServerId): Tactic {
  return (run) => {
    burst(leader, 1)(run);
    stabilize(run, allBut(run, peer), isReplicating, LONG);
    act(run, { kind: "transfer", server: leader, peer });
    readTwice(leader, LONG, peer)(run);
    burst(leader, 1)(run);
  };
}

/**
 * All followers time out, and `candidate` wins the pre-vote. The others hear the leader again, and
 * confirm a read. Only then do the late messages of the election arrive, with their higher term.
 */
export function interruptElection(leader: ServerId, candidate: ServerId): Tactic {
  const isPreVote = ({ kind }: Message): boolean => kind.startsWith("pre-vote");
  const isOfCandidate = ({ kind, from, to }: Message): boolean =>
    kind === "pre-vote-request"
      ? from === candidate
      : kind === "pre-vote-response" && to === candidate;
  return (run) => {
    const rest = allBut(run, leader);
    stabilize(run, [leader, ...rest], isReplicating, LONG);
    expireLeases(run);
    forgetLeader(run, rest);
    for (const server of rest) act(run, { kind: "timeout", server });
    stabilize(run, rest, isOfCandidate, LONG);
    readTwice(leader, LONG, candidate)(run);
    stabilize(run, rest, isPreVote, LONG);
    stabilize(run, rest, isVoting, LONG);
    stabilize(run, rest, isReplicating, LONG);
    readTwice(leader, 8)(run);
  };
}
