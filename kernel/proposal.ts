/**
 * Commands of clients. "The leader appends the command to its log as a new entry" (thesis §3.5). It
 * accepts none during a leadership transfer (§3.10), or while too much is uncommitted.
 * TLA+: ClientRequest, ClientBatch.
 */
import { charsOfAll, entriesBetween, lastIndex } from "./log.ts";
import { appendAllAsLeader } from "./replication.ts";
import { leaderRole, type State } from "./state.ts";
import { reject, type Transition } from "./transition.ts";
import type { Payload } from "./types.ts";

type Proposal = "propose" | "propose-batch";

/** Appends the commands of clients to the leader's log, or rejects all of them. */
export function onPropose(t: Transition, request: Proposal, commands: readonly string[]): void {
  const { maxCommandChars, maxUncommittedChars } = t.config;
  const leader = leaderRole(t.state);
  if (!areCommands(commands)) return reject(t, request, "malformed");
  if (leader === null) return reject(t, request, "not-leader");
  if (leader.transferTo !== null) return reject(t, request, "transferring");
  let waiting = leader.uncommittedChars;
  const payloads: Payload[] = [];
  for (const command of commands) {
    if (command.length > maxCommandChars) return reject(t, request, "too-large");
    // A command always fits when nothing else is uncommitted. Otherwise a large one never would.
    const chars = waiting + command.length;
    if (waiting > 0 && chars > maxUncommittedChars) return reject(t, request, "overloaded");
    waiting += command.length;
    payloads.push({ kind: "command", command });
  }
  appendAllAsLeader(t, payloads);
}

function areCommands(value: unknown): boolean {
  if (!Array.isArray(value)) return false;
  // Unlike `every`, a loop also visits the holes of a sparse array.
  for (const command of value) if (typeof command !== "string") return false;
  return value.length > 0;
}

/** The characters of all uncommitted commands. O(uncommitted entries). */
export function uncommittedCharsOf({ log, commitIndex }: State): number {
  return charsOfAll(entriesBetween(log, commitIndex + 1, lastIndex(log)));
}
