/**
 * The liveness phase of a random run: faults end, and the cluster must converge within a stated
 * number of rounds, first a bare majority and then all servers. Messages arrive, writes complete,
 * and timers fire in a fair, deterministic order: an election timer fires only in a round in which
 * the kernel did not reset it. Converged means: one leader whose configuration is final, every
 * entry committed everywhere, no leadership transfer, every read answered (thesis §3.9).
 */
import {
  configurationOf,
  isJoint,
  isMember,
  isVoter,
  type LeaderRole,
  lastIndex,
  latestConfiguration,
  mayCampaign,
  type ServerId,
  type State,
  termAt,
} from "../../../../kernel/index.ts";
import { entriesOf, type HostRecord, samePrefix } from "../../../../spec/index.ts";
import { type Bounds, readNamed, serverNames } from "../../model/bounds.ts";
import { leaseHolders } from "../../model/clocks.ts";
import { coreOf, participants, resistsDisruption } from "./live-quorum.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize } from "./stabilize.ts";
import { crashAndRestart } from "./tactics.ts";

/** The name under which a cluster that does not converge is reported. */
export const LIVENESS = "Liveness";

const reports = ["snapshot-sent", "snapshot-failed"] as const;

/** More deliveries than this without a timer count as a message storm. */
const MAX_DELIVERIES = 5000;

/** The rounds allowed to converge: two for each server to time out first, and some slack. */
export function roundsAllowed(bounds: Bounds): number {
  return 2 * serverNames(bounds).length + 8;
}

/**
 * Checks that the core converges; that it does so again after a membership change, as if the other
 * servers were gone permanently; and then that all servers converge.
 */
export function checkLiveness(run: Simulation, offset: number): void {
  run.faultsEnd = run.actions.length;
  const report = reports[offset % 2] ?? "snapshot-sent";
  // Progress needs CheckQuorum on all servers or on none: see ../../liveness/README.md.
  for (const process of run.world.processes) {
    if (process.kind === "up" && process.hasOtherSettings) crashAndRestart(process.id)(run);
  }
  const core = coreOf(run.world, offset);
  healWithin(run, core);
  if (!checkConvergence(run, core, report)) return;
  if (askForChange(run, core, offset) && !checkConvergence(run, core, report)) return;
  const everybody = participants(run.world);
  healWithin(run, everybody);
  checkConvergence(run, everybody, report);
}

/** Whether `group` converges. If not, records the violation. */
function checkConvergence(
  run: Simulation,
  group: readonly ServerId[],
  report: (typeof reports)[number],
): boolean {
  const missing = converge(run, group, report);
  if (missing !== null && run.violation === null) {
    const rounds = roundsAllowed(run.world.bounds);
    run.violation = LIVENESS;
    run.detail = `after ${rounds} rounds among ${group.join(" ")}: ${missing}`;
  }
  return run.violation === null;
}

/**
 * Asks the leader of `group` for another configuration, once it can know that all others are
 * silent. It may refuse, but if it accepts, the group must stay live. False if the bounds allow no
 * more changes.
 */
function askForChange(run: Simulation, group: readonly ServerId[], offset: number): boolean {
  const stage: Stage = { run, group, report: "snapshot-sent", requests: new Map() };
  for (const round of [0, 1]) playRound(stage, round);
  const [leader] = leadersIn(stage);
  if (leader === undefined) return false;
  const { voters } = configurationOf(leader.state);
  const nonMembers = serverNames(run.world.bounds).filter((id) => !voters.includes(id));
  const smaller = voters.map((gone) => voters.filter((id) => id !== gone));
  const targets = [voters, ...smaller].flatMap((kept) => [
    kept,
    ...nonMembers.map((id) => [...kept, id]),
    [...kept, ...nonMembers],
  ]);
  const target = targets[(offset + run.actions.length) % targets.length] ?? voters;
  return act(run, { kind: "configure", server: leader.id, target: target.join() });
}

/** Ends all faults within `group`, and isolates every other server. */
function healWithin(run: Simulation, group: readonly ServerId[]): void {
  const others = serverNames(run.world.bounds).filter((id) => !group.includes(id));
  const groups = [group, ...others.map((id) => [id])];
  act(run, others.length === 0 ? { kind: "heal" } : { kind: "partition", groups });
  for (const { id, kind } of run.world.processes) {
    if (kind === "down" && group.includes(id)) act(run, { kind: "restart", server: id });
  }
}

/** One convergence attempt. `requests` are by leader and term. */
interface Stage {
  readonly run: Simulation;
  group: readonly ServerId[];
  /** The outcome that hosts report for every snapshot transfer. */
  readonly report: (typeof reports)[number];
  readonly requests: Map<string, Requests>;
}

/** A command, and the reads asked for with it. */
interface Requests {
  readonly command: string;
  readonly reads: readonly string[];
}

/** The condition that is still unmet after the last round, or null. */
function converge(
  run: Simulation,
  group: readonly ServerId[],
  report: Stage["report"],
): string | null {
  const stage: Stage = { run, group, report, requests: new Map() };
  let missing: string | null = "nothing was tried";
  for (let round = 0; round < roundsAllowed(run.world.bounds); round++) {
    isolateRemoved(stage);
    missing = playRound(stage, round) ?? missingIn(stage);
    if (missing === null || run.violation !== null) return null;
  }
  return missing;
}

/**
 * Isolates removed servers once a leader has committed the configuration, if no setting keeps them
 * from disrupting (thesis §4.2.3).
 */
function isolateRemoved(stage: Stage): void {
  if (resistsDisruption(stage.run.world.bounds)) return;
  const { leader, members } = membersIn(stage);
  if (leader === undefined || !isSettled(leader.state)) return;
  // A stale leader may have a configuration that was replaced since.
  if (upIn(stage).some(({ state }) => state.currentTerm > leader.state.currentTerm)) return;
  const group = members.map(({ id }) => id);
  if (group.length === stage.group.length) return;
  stage.group = group;
  healWithin(stage.run, group);
}

/** Whether a leader has committed in its term, and with it the configuration in force. */
function isSettled(state: State): boolean {
  const { index, configuration } = latestConfiguration(state);
  const hasCommitted = termAt(state.log, state.commitIndex) === state.currentTerm;
  return hasCommitted && index <= state.commitIndex && !isJoint(configuration);
}

/** One round: heartbeats, requests to a new leader, and the timers that nobody reset. */
function playRound(stage: Stage, round: number): string | null {
  const { run } = stage;
  run.timersReset.clear();
  reportSnapshots(stage);
  for (const { id, state } of upIn(stage)) {
    const isWaiting = state.role.kind === "follower" && state.role.reads.length > 0;
    if (state.role.kind === "leader" || isWaiting) act(run, { kind: "heartbeat", server: id });
  }
  let overflow = drain(stage);
  for (const leader of leadersIn(stage)) submitRequests(stage, leader);
  overflow ??= drain(stage);
  // The lease timer is the shortest: it fires before any follower's minimum election timer.
  for (const id of leaseHolders(run.world.processes)) {
    if (!run.timersReset.has(`lease ${id}`)) act(run, { kind: "lease-timeout", server: id });
  }
  for (const { id } of leadersIn(stage)) act(run, { kind: "timeout", server: id });
  for (const { id, state } of upIn(stage)) {
    const isExpired = state.leaderContact && !run.timersReset.has(`minimum-election ${id}`);
    if (isExpired) act(run, { kind: "minimum-timeout", server: id });
  }
  passElectionTimeouts(stage, round);
  return overflow ?? drain(stage);
}

/** Submits a command to a leader that has committed its log, and a read to it and each follower. */
function submitRequests(
  { run, group, requests }: Stage,
  { id: leader, state, role }: Leading,
): void {
  const leadership = `${leader} ${state.currentTerm}`;
  // A leader must commit inherited entries by its no-op alone, without a client's command.
  if (requests.has(leadership) || state.commitIndex < lastIndex(state.log)) return;
  if (role.transferTo !== null) return;
  const command = `fresh-${run.actions.length}`;
  act(run, { kind: "propose", server: leader, command });
  const followers = upIn({ run, group }).filter(
    (it) => it.state.leaderId === leader && isMember(configurationOf(state), it.id),
  );
  const reads = followers.flatMap(({ id: server }) => {
    const read = readNamed(run.world.environment.budget.reads);
    return act(run, { kind: "read", server, read }) ? [read] : [];
  });
  requests.set(leadership, { command, reads });
}

/** A host reports on the snapshots it sent: either report must do, whatever became of them. */
function reportSnapshots(stage: Stage): void {
  const { run, report: kind } = stage;
  for (const { id: server, host } of leadersIn(stage)) {
    for (const transfer of host.transfers) act(run, { kind, server, ...transfer });
  }
}

/**
 * Models randomised timeouts: one candidate times out first, and each server gets its turn. It gets
 * two rounds in a row, since it may learn the current term only from its first campaign.
 */
function passElectionTimeouts(stage: Stage, round: number): void {
  const { run, group } = stage;
  const silent = upIn(stage).filter(
    ({ id, state }) => state.role.kind !== "leader" && !run.timersReset.has(`election ${id}`),
  );
  for (const { id, state } of silent) {
    if (!mayCampaign(state, id)) act(run, { kind: "timeout", server: id });
  }
  const rotated = group.map((_, i) => group[(i + (round >> 1)) % group.length] as ServerId);
  const isFirst = (server: ServerId): boolean =>
    silent.some(({ id, state }) => id === server && mayCampaign(state, id));
  const first = rotated.find(isFirst);
  if (first !== undefined) act(run, { kind: "timeout", server: first });
}

/** Delivers everything and completes every write; returns an error if that does not end. */
function drain({ run, group }: Stage): string | null {
  const count = stabilize(run, group, () => true, MAX_DELIVERIES);
  return count < MAX_DELIVERIES ? null : "messages never cease";
}

interface Running {
  readonly id: ServerId;
  readonly state: State;
  readonly host: HostRecord;
}

interface Leading extends Running {
  readonly role: LeaderRole;
}

function upIn({ run, group }: Pick<Stage, "run" | "group">): readonly Running[] {
  return run.world.processes.flatMap((process) =>
    process.kind === "up" && group.includes(process.id) ? [process] : [],
  );
}

function leadersIn(stage: Stage): readonly Leading[] {
  return upIn(stage).flatMap((it) =>
    it.state.role.kind === "leader" ? [{ ...it, role: it.state.role }] : [],
  );
}

/** The leader of the highest term, the stale leaders, and the members of its configuration. */
function membersIn(stage: Stage): {
  readonly leader: Leading | undefined;
  readonly others: readonly Leading[];
  readonly members: readonly Running[];
} {
  const [leader, ...others] = [...leadersIn(stage)].sort(
    (a, b) => b.state.currentTerm - a.state.currentTerm,
  );
  const members = upIn(stage).filter(
    ({ id }) => leader !== undefined && isMember(configurationOf(leader.state), id),
  );
  return { leader, others, members };
}

/** The first condition of convergence that is unmet, or null. */
function missingIn(stage: Stage): string | null {
  const { leader, others, members } = membersIn(stage);
  if (leader === undefined) return "no leader";
  // A stale leader that was removed may never learn of it.
  const second = others.find(({ id }) => members.some((member) => member.id === id));
  if (second !== undefined) return `two leaders, ${leader.id} and ${second.id}`;
  return (
    missingOfLeader(stage, leader) ??
    members.map((member) => missingOfMember(leader, member)).find((it) => it !== null) ??
    upIn(stage)
      .map(missingReads)
      .find((it) => it !== null) ??
    null
  );
}

function missingOfLeader({ run, requests }: Stage, { id, state, role }: Leading): string | null {
  const { log, currentTerm, commitIndex } = state;
  const configuration = configurationOf(state);
  if (commitIndex < lastIndex(log)) {
    return `the leader ${id} committed ${commitIndex} of ${lastIndex(log)} entries`;
  }
  if (isJoint(configuration)) return `the leader ${id} is in a joint configuration`;
  if (!isVoter(configuration, id)) return `the leader ${id} is no voter`;
  if (role.transferTo !== null) return `the leader ${id} hands over to ${role.transferTo}`;
  const asked = requests.get(`${id} ${currentTerm}`);
  if (asked === undefined) return `the leader ${id} was asked for nothing`;
  const holdsFresh = entriesOf(log).some(
    ({ payload }) => payload.kind === "command" && payload.command === asked.command,
  );
  if (!holdsFresh) return `the leader ${id} lost a proposal`;
  const unanswered = run.world.environment.history.reads.find(
    ({ read, outcome }) => asked.reads.includes(read) && outcome !== "answered",
  );
  return unanswered === undefined ? null : `read ${unanswered.read} is ${unanswered.outcome}`;
}

function missingOfMember(leader: Running, { id, state }: Running): string | null {
  const { log } = leader.state;
  if (state.leaderId !== leader.id) return `${id} does not follow ${leader.id}`;
  if (state.commitIndex < lastIndex(log)) {
    return `${id} committed ${state.commitIndex} of ${lastIndex(log)} entries`;
  }
  const isEqual = lastIndex(state.log) === lastIndex(log);
  if (!isEqual || !samePrefix(log, state.log, lastIndex(log))) return `${id} has another log`;
  return null;
}

/** Reads must not wait for ever, wherever they were asked for. */
function missingReads({ id, state: { role } }: Running): string | null {
  const count =
    role.kind === "follower"
      ? role.reads.length
      : role.kind === "leader"
        ? role.reads.waiting.length + (role.reads.round?.reads.length ?? 0)
        : 0;
  return count === 0 ? null : `${id} has not answered ${count} reads`;
}
