/**
 * Tactics for the two things that our servers do and a plain host does not: a leader answers a
 * follower's read at once, and a heartbeat response overtakes a write.
 */
import type { Message, ServerId } from "../../../../kernel/index.ts";
import { readNamed, serverNames } from "../../model/bounds.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize } from "./stabilize.ts";
import {
  allBut,
  burst,
  change,
  crashAndRestart,
  elect,
  isReplicating,
  LONG,
  leaders,
  leaveBehind,
  type Tactic,
} from "./tactics.ts";

/**
 * Delivers the latest message of this kind on one link, and completes no write. If the link keeps
 * the order, the earlier messages must arrive first.
 */
function deliverLatest(run: Simulation, from: ServerId, to: ServerId, kind: Message["kind"]): void {
  const { bounds, network } = run.world;
  const onLink = network.messages.filter((it) => it.from === from && it.to === to);
  const upToLatest = onLink.slice(0, onLink.findLastIndex((it) => it.kind === kind) + 1);
  const arriving = bounds.network === "fifo" ? upToLatest : upToLatest.slice(-1);
  for (const message of arriving) act(run, { kind: "deliver", message });
}

/** `asker` forwards a read, and the request and its answer overtake all other messages. */
function readAt(run: Simulation, asker: ServerId, leader: ServerId): void {
  const read = readNamed(run.world.environment.budget.reads);
  act(run, { kind: "read", server: asker, read });
  deliverLatest(run, asker, leader, "read-index-request");
  deliverLatest(run, leader, asker, "read-index-response");
}

type Prelude = (run: Simulation, leader: ServerId, follower: ServerId) => void;

const commitWithoutFollower: Prelude = (run, leader, follower) => {
  burst(leader, 1)(run);
  stabilize(run, allBut(run, follower), isReplicating, LONG);
};

const electWithoutBoth: Prelude = (run, leader, follower) => {
  const [candidate, ...voters] = allBut(run, follower).filter((id) => id !== leader);
  if (candidate === undefined) return;
  // The candidate needs a log that is up to date, and the leader a commit in its term.
  stabilize(run, serverNames(run.world.bounds), isReplicating, 4 * LONG);
  elect({ candidate, voters }, true)(run);
  burst(candidate, 1)(run);
  stabilize(run, [candidate, ...voters], isReplicating, LONG);
};

const commitWhileSnapshotTravels: Prelude = (run, leader, follower) => {
  leaveBehind(leader, follower, 0, false)(run);
  const isNoSnapshot = (it: Message): boolean => it.kind !== "install-snapshot-request";
  stabilize(run, [leader, follower], (it) => isReplicating(it) && isNoSnapshot(it), LONG);
  commitWithoutFollower(run, leader, follower);
};

const beginChange: Prelude = (run, leader) => change(leader, 0, "none")(run);

/** What may happen just before a follower forwards a read. */
export const readPreludes: readonly Prelude[] = [
  () => {},
  commitWithoutFollower,
  electWithoutBoth,
  commitWhileSnapshotTravels,
  beginChange,
];

/** After `prelude`, `follower` forwards a read to `leader`. */
export function forwardRead(leader: ServerId, follower: ServerId, prelude: Prelude): Tactic {
  return (run) => {
    // A follower refuses reads until it knows its leader.
    act(run, { kind: "heartbeat", server: leader });
    deliverLatest(run, leader, follower, "heartbeat-request");
    prelude(run, leader, follower);
    readAt(run, follower, leader);
  };
}

/**
 * The leader restarts, and `heir` takes over. The old leader stores the heir's no-op and forwards a
 * read, while the heir's own write of the no-op is still in progress.
 */
export function readAtNewLeader(leader: ServerId, heir: ServerId): Tactic {
  return (run) => {
    const names = serverNames(run.world.bounds);
    const isVoting = ({ kind }: Message): boolean => kind.includes("vote");
    stabilize(run, names, isReplicating, LONG);
    crashAndRestart(leader)(run);
    for (const server of names) act(run, { kind: "minimum-timeout", server });
    act(run, { kind: "timeout", server: heir });
    for (let i = 0; i < LONG && !leaders(run).includes(heir); i++) {
      if (stabilize(run, names, isVoting, 1) === 0) return;
    }
    deliverLatest(run, heir, leader, "append-entries-request");
    stabilize(run, [leader], () => false, LONG);
    deliverLatest(run, leader, heir, "append-entries-accepted");
    readAt(run, leader, heir);
  };
}

/**
 * Only the leader stores a command. `follower` begins to write it, and meanwhile answers a
 * heartbeat. Then it may crash, and so lose the command.
 */
export function overtakeWrite(leader: ServerId, follower: ServerId, crashes: boolean): Tactic {
  return (run) => {
    stabilize(run, [leader, follower], isReplicating, LONG);
    burst(leader, 1)(run);
    stabilize(run, [leader], () => false, LONG);
    deliverLatest(run, leader, follower, "append-entries-request");
    act(run, { kind: "heartbeat", server: leader });
    deliverLatest(run, leader, follower, "heartbeat-request");
    deliverLatest(run, follower, leader, "heartbeat-response");
    if (crashes) crashAndRestart(follower)(run);
  };
}
