/**
 * Tactics that bring a snapshot to a follower whose log is not simply too short (thesis §5.1). A
 * leader finds out exactly where two logs agree, so it sends a snapshot of what the follower has
 * only if acknowledgements are lost or late.
 */
import {
  configurationOf,
  type LogIndex,
  lastIndex,
  type ServerId,
} from "../../../../kernel/index.ts";
import { serverNames } from "../../model/bounds.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize } from "./stabilize.ts";
import {
  allBut,
  burst,
  elect,
  isReplicating,
  LONG,
  leaders,
  partition,
  stateOf,
  sync,
  type Tactic,
} from "./tactics.ts";

/** Where a snapshot ends in a log that has its last entry. */
export const knownPlaces = [
  "at the end",
  "before a command",
  "before a change",
  "at the commit index",
  "below the commit index",
  "below the base",
] as const;

function endOf(run: Simulation, id: ServerId): LogIndex {
  const state = stateOf(run, id);
  return state === null ? 0 : lastIndex(state.log);
}

/** Votes too: on a link that keeps its order, they would hold up the entries. */
function settle(run: Simulation, group: readonly ServerId[]): void {
  stabilize(run, group, () => true, LONG * group.length);
}

/** Brings all servers up to date. False if `leader` leads no longer. */
function catchUp(run: Simulation, leader: ServerId): boolean {
  if (run.world.network.partition !== null) act(run, { kind: "heal" });
  act(run, { kind: "heartbeat", server: leader });
  settle(run, serverNames(run.world.bounds));
  return leaders(run).includes(leader);
}

/** Makes every server a voter, or else `other` a learner. So all stay members for later tactics. */
function beginChange(run: Simulation, leader: ServerId, other: ServerId): void {
  const state = stateOf(run, leader);
  if (state === null) return;
  const names = serverNames(run.world.bounds);
  const allVote = configurationOf(state).voters.length === names.length;
  const members = allVote ? `${allBut(run, other).join()}+${other}` : names.join();
  act(run, { kind: "configure", server: leader, target: `${members}!` });
}

/** The answers of `other` are lost, and the leader compacts up to `index` before it tries again. */
function reconnect(run: Simulation, leader: ServerId, other: ServerId, index: LogIndex): void {
  partition([other])(run);
  stabilize(run, [other], () => false, LONG);
  act(run, { kind: "disconnect", server: leader, peer: other });
  const committed = stateOf(run, leader)?.commitIndex ?? 0;
  if (index <= committed) act(run, { kind: "snapshot", server: leader, lastIndex: index });
  act(run, { kind: "heal" });
}

/** `other` gets a snapshot of entries that it has. If `isRepeated`, a copy may come at any time. */
export function snapshotOfKnown(
  leader: ServerId,
  other: ServerId,
  place: (typeof knownPlaces)[number],
  isRepeated: boolean,
): Tactic {
  return (run) => {
    const rest = allBut(run, other);
    const propose = (): void => burst(leader, 1)(run);
    const commitAndPropose = (): void => {
      settle(run, rest);
      propose();
    };
    if (!catchUp(run, leader)) return;
    propose();
    const index = endOf(run, leader);
    if (place === "before a change") beginChange(run, leader, other);
    else if (place === "at the commit index") commitAndPropose();
    else if (place !== "at the end") propose();
    if (place === "below the commit index" || place === "below the base") commitAndPropose();
    stabilize(run, [leader, other], ({ to }) => to === other, LONG);
    if (place === "below the base") act(run, { kind: "snapshot", server: other });
    settle(run, rest);
    reconnect(run, leader, other, index);
    if (isRepeated) sync(leader, other, LONG, true)(run);
    sync(leader, other, LONG, false)(run);
  };
}

/** The same from the next leader, so that an uncommitted entry of an earlier term follows. */
export function snapshotOfInherited(leader: ServerId, other: ServerId, heir: ServerId): Tactic {
  return (run) => {
    const rest = allBut(run, other);
    if (!catchUp(run, leader)) return;
    const index = endOf(run, other) + 1;
    partition([other])(run);
    // The second entry tells the heir that the first is committed.
    for (const _ of [1, 2]) {
      burst(leader, 1)(run);
      settle(run, rest);
    }
    act(run, { kind: "transfer", server: leader, peer: heir });
    stabilize(run, rest, (message) => !isReplicating(message), LONG);
    act(run, { kind: "heal" });
    act(run, { kind: "heartbeat", server: heir });
    for (let i = 0; i < LONG && endOf(run, other) < index; i++) {
      if (stabilize(run, [heir, other], isReplicating, 1) === 0) return;
    }
    reconnect(run, heir, other, index);
    sync(heir, other, LONG, false)(run);
  };
}

/**
 * An isolated leader appends a command and a change of members, or two commands. It then gets a
 * snapshot of `heir`, with a no-op and `commands` in their place.
 */
export function snapshotOverStale(leader: ServerId, heir: ServerId, commands: number): Tactic {
  return (run) => {
    const rest = allBut(run, leader);
    if (!catchUp(run, leader)) return;
    partition([leader])(run);
    burst(leader, 1)(run);
    const end = endOf(run, leader);
    beginChange(run, leader, heir);
    if (endOf(run, leader) === end) burst(leader, 1)(run);
    elect({ candidate: heir, voters: rest.filter((id) => id !== heir) }, true)(run);
    burst(heir, commands)(run);
    settle(run, rest);
    reconnect(run, heir, leader, endOf(run, heir));
    sync(heir, leader, LONG, false)(run);
  };
}
