/**
 * Tactics for the two things that our servers do and a plain host does not: a leader answers a
 * follower's read at once, and a heartbeat response overtakes a write.
 */
import type { Message, ServerId } from "../../../../kernel/index.ts";
import { readNamed } from "../../model/bounds.ts";
import { act, type Simulation } from "./simulate.ts";
import { stabilize } from "./stabilize.ts";
import {
  allBut,
  burst,
  crashAndRestart,
  elect,
  isReplicating,
  LONG,
  type Tactic,
} from "./tactics.ts";

/** Delivers the latest message of this kind on one link, and completes no write. */
function deliverLatest(run: Simulation, from: ServerId, to: ServerId, kind: Message["kind"]): void {
  const message = run.world.network.messages.findLast(
    (it) => it.from === from && it.to === to && it.kind === kind,
  );
  if (message !== undefined) act(run, { kind: "deliver", message });
}

/** What happens just before a follower forwards a read. */
export const readPreludes = ["nothing", "a commit without it", "a leader without both"] as const;

/** `follower` forwards a read, and the request and its answer overtake all other messages. */
export function forwardRead(
  leader: ServerId,
  follower: ServerId,
  prelude: (typeof readPreludes)[number],
): Tactic {
  return (run) => {
    // A follower refuses reads until it knows its leader.
    act(run, { kind: "heartbeat", server: leader });
    deliverLatest(run, leader, follower, "heartbeat-request");
    const others = allBut(run, follower);
    if (prelude === "a commit without it") {
      burst(leader, 1)(run);
      stabilize(run, others, isReplicating, LONG);
    }
    const [candidate, ...voters] = others.filter((id) => id !== leader);
    if (prelude === "a leader without both" && candidate !== undefined) {
      elect({ candidate, voters }, true)(run);
      burst(candidate, 1)(run);
      stabilize(run, [candidate, ...voters], isReplicating, LONG);
    }
    const read = readNamed(run.world.environment.budget.reads);
    act(run, { kind: "read", server: follower, read });
    deliverLatest(run, follower, leader, "read-index-request");
    deliverLatest(run, leader, follower, "read-index-response");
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
