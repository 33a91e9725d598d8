/**
 * The AppendEntries in flight to each peer, counted from what a leader sends and receives,
 * independently of its own list. A message is in flight until an acknowledgement covers it, or
 * there is a sign of a loss. Thesis §10.2.2.
 */
import type { ServerId, State } from "../kernel/index.ts";
import { charsOf } from "./logs.ts";
import type { HostRecord, InFlightAppend, KernelStep } from "./property.ts";
import { received, sends } from "./steps.ts";

/** The leader's own list. */
function listed({ role }: State): readonly InFlightAppend[] {
  if (role.kind !== "leader") return [];
  return role.peers.flatMap(({ id, inFlight }) => inFlight.map((it) => ({ peer: id, ...it })));
}

/** The messages in flight to `peer`, oldest first. */
export function inFlightTo(
  peer: ServerId,
  state: State,
  host: HostRecord,
): readonly InFlightAppend[] {
  return (host.inFlight ?? listed(state)).filter((it) => it.peer === peer);
}

/** The host's record after a step. It is left out if the leader's list says the same. */
export function inFlightAfter(step: KernelStep): Pick<HostRecord, "inFlight"> {
  const { config, host, before, after } = step;
  if (after.role.kind !== "leader") return {};
  const own = listed(after);
  const answer = received(step);
  const appends = after.role.peers.flatMap(({ id }) => {
    if (showsLoss(step, id)) return own.filter(({ peer }) => peer === id);
    const isAnswer =
      answer?.kind === "append-entries-accepted" &&
      answer.from === id &&
      answer.term === after.currentTerm;
    const open = inFlightTo(id, before, host).filter(
      (it) => !isAnswer || it.lastIndex > answer.matchIndex,
    );
    // One too many is enough to tell, and keeps the states of a wrong kernel finite.
    return [...open, ...sentTo(step, id)].slice(-config.maxInFlight - 1);
  });
  return JSON.stringify(appends) === JSON.stringify(own) ? {} : { inFlight: appends };
}

function sentTo(step: KernelStep, peer: ServerId): readonly InFlightAppend[] {
  return sends(step).flatMap(({ message }) => {
    if (message.kind !== "append-entries-request" || message.to !== peer) return [];
    const last = message.entries.at(-1);
    return last ? [{ peer, lastIndex: last.index, chars: charsOf(message.entries) }] : [];
  });
}

/**
 * Whether the leader may begin again with `peer`: after a rejection, the answer to a probe, a
 * broken connection, or with a snapshot. Other properties say where it goes on then.
 */
function showsLoss(step: KernelStep, peer: ServerId): boolean {
  const { before, event, effects } = step;
  if (event.kind === "peer-unreachable") return event.peer === peer;
  if (effects.some((it) => it.kind === "send-snapshot" && it.message.to === peer)) return true;
  const answer = received(step);
  if (answer?.from !== peer || before.role.kind !== "leader") return false;
  const isProbed = before.role.peers.some(({ id, mode }) => id === peer && mode === "probe");
  return (
    answer.kind === "append-entries-rejected" ||
    (answer.kind === "append-entries-accepted" && isProbed)
  );
}
