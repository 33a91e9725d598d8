/**
 * The AppendEntries in flight to each peer, counted from what a leader sends and receives,
 * independently of its own list. A message is in flight until an acknowledgement covers it, or
 * there is a sign of a loss. Thesis §10.2.2.
 */
import type { ServerId, State } from "../../kernel/index.ts";
import { charsOf } from "./logs.ts";
import type { HostRecord, InFlightAppend, KernelStep } from "./property.ts";
import { received } from "./steps.ts";

/** The AppendEntries that the leader itself lists as in flight, for all its peers. */
function listed({ role }: State): readonly InFlightAppend[] {
  const appends: InFlightAppend[] = [];
  for (const { id: peer, inFlight } of role.kind === "leader" ? role.peers : []) {
    for (const { lastIndex, chars } of inFlight) appends.push({ peer, lastIndex, chars });
  }
  return appends;
}

/** The messages in flight to `peer`, oldest first. */
export function inFlightTo(
  peer: ServerId,
  state: State,
  host: HostRecord,
): readonly InFlightAppend[] {
  return (host.inFlight ?? listed(state)).filter((it) => it.peer === peer);
}

/**
 * The field `inFlight` of the host's record after a step. Absent if it equals the leader's list.
 */
export function inFlightAfter(step: KernelStep): Pick<HostRecord, "inFlight"> {
  const { config, host, before, after } = step;
  if (after.role.kind !== "leader") return {};
  const own = listed(after);
  const answer = received(step);
  const earlier = host.inFlight ?? (before === after ? own : listed(before));
  const appends: InFlightAppend[] = [];
  for (const { id } of after.role.peers) {
    if (showsLoss(step, id)) {
      appends.push(...own.filter(({ peer }) => peer === id));
      continue;
    }
    const isAnswer =
      answer?.kind === "append-entries-accepted" &&
      answer.from === id &&
      answer.term === after.currentTerm;
    const open = earlier.filter(
      (it) => it.peer === id && (!isAnswer || it.lastIndex > answer.matchIndex),
    );
    // One message beyond the limit is enough to show a violation. Dropping the older ones keeps the
    // number of states finite, even for a kernel that ignores the limit.
    appends.push(...open.concat(sentTo(step, id)).slice(-config.maxInFlight - 1));
  }
  const isListed = appends.length === own.length && appends.every((it, i) => isSame(it, own[i]));
  return isListed ? {} : { inFlight: appends };
}

function isSame(one: InFlightAppend, other: InFlightAppend | undefined): boolean {
  return one.peer === other?.peer && one.lastIndex === other.lastIndex && one.chars === other.chars;
}

function sentTo({ effects }: KernelStep, peer: ServerId): readonly InFlightAppend[] {
  const appends: InFlightAppend[] = [];
  for (const effect of effects) {
    if (effect.kind !== "send" || effect.message.kind !== "append-entries-request") continue;
    const { to, entries } = effect.message;
    const last = entries.at(-1);
    if (to === peer && last) appends.push({ peer, lastIndex: last.index, chars: charsOf(entries) });
  }
  return appends;
}

/**
 * Whether the messages in flight to `peer` stop counting: after a rejection, the answer to a probe,
 * a broken connection, or when a snapshot is sent. Other properties say what the leader sends next.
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
