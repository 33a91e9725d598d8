/**
 * Snapshots replace the beginning of the log. A follower that needs deleted entries gets the
 * snapshot instead. The host writes, sends and loads the bytes; the kernel decides when.
 * Thesis §5.1 and Figure 5.3 (InstallSnapshot).
 * TLA+: SnapshotTaken, SendInstallSnapshot, HandleInstallSnapshotRequest.
 */
import { assert } from "./assert.ts";
import { commitUpTo } from "./commit.ts";
import { configurationAt, configurationsFrom, configurationsOfSnapshot } from "./configuration.ts";
import type { Event, SnapshotTransfer } from "./events.ts";
import { hearLeader } from "./leader-contact.ts";
import { baseIndex, compactTo, hasEntry, logAfter, termAt } from "./log.ts";
import type { InstallSnapshotRequest } from "./messages.ts";
import { peerOf, setPeer } from "./peers.ts";
import type { Peer, State } from "./state.ts";
import { envelope, ignore, send, type Transition, update } from "./transition.ts";
import type { LogIndex, Snapshot } from "./types.ts";

/** The snapshot that replaces the log up to `index`. */
function snapshotAt({ log, configurations }: State, index: LogIndex): Snapshot {
  const { configuration } = configurationAt(configurations, index);
  return { lastIndex: index, lastTerm: termAt(log, index), configuration };
}

/** The host has stored a snapshot up to `lastIndex`, so the log drops those entries (§5.1). */
export function onSnapshotTaken(
  t: Transition,
  { lastIndex: index }: Extract<Event, { kind: "snapshot-taken" }>,
): void {
  const { log, commitIndex, configurations } = t.state;
  if (!Number.isSafeInteger(index) || index > commitIndex) {
    return ignore(t, "impossible-snapshot", `entry ${index} is not committed`);
  }
  if (index <= baseIndex(log)) return ignore(t, "stale-snapshot", `the log begins after ${index}`);
  const snapshot = snapshotAt(t.state, index);
  if (snapshot.configuration.voters.length === 0) {
    // A server that joined late knows no configuration before the first one in its log.
    return ignore(t, "impossible-snapshot", `the configuration at ${index} is not known`);
  }
  t.newBase = snapshot;
  update(t, {
    log: compactTo(log, index),
    configurations: configurationsFrom(configurations, index),
  });
}

/** Asks the host to send `peer` the latest snapshot. Until that ends, the peer gets no entries. */
export function sendSnapshot(t: Transition, peer: Peer): void {
  assert(peer.nextIndex <= baseIndex(t.state.log), "only a peer that lags gets a snapshot");
  const snapshot = snapshotAt(t.state, baseIndex(t.state.log));
  const message = { kind: "install-snapshot-request", ...envelope(t, peer.id), snapshot } as const;
  t.effects.push({ kind: "send-snapshot", message });
  const nextIndex = snapshot.lastIndex + 1;
  setPeer(t, { ...peer, mode: "snapshot", nextIndex, inFlight: [] });
}

/** The fields by which `snapshot-sent` and `snapshot-failed` name the transfer of this message. */
export function transferOf({ to, term, snapshot }: InstallSnapshotRequest): SnapshotTransfer {
  return { peer: to, term, lastIndex: snapshot.lastIndex };
}

/** The snapshot was delivered. The next heartbeat response continues with the entries after it. */
export function onSnapshotSent(t: Transition, report: SnapshotTransfer): void {
  const peer = awaitingPeer(t, report);
  if (peer !== undefined) setPeer(t, { ...peer, mode: "probe" });
}

/** The transfer failed. The peer may be dead, so only its next answer starts another. */
export function onSnapshotFailed(t: Transition, report: SnapshotTransfer): void {
  const peer = awaitingPeer(t, report);
  if (peer === undefined) return;
  setPeer(t, { ...peer, mode: "probe", nextIndex: peer.matchIndex + 1, isUnreachable: true });
}

/** The peer that waits for this very transfer. Late reports of earlier ones are ignored. */
function awaitingPeer(t: Transition, { peer: id, term, lastIndex }: SnapshotTransfer) {
  const peer = peerOf(t, id);
  const isAwaited = term === t.state.currentTerm && lastIndex + 1 === peer?.nextIndex;
  if (peer?.mode === "snapshot" && isAwaited) return peer;
  ignore(t, "no-snapshot-transfer", id);
  return undefined;
}

/**
 * Replaces the log by the leader's snapshot. If the log already has the snapshot's last entry, it
 * stays as it is: "entries following the snapshot are still valid and must be retained" (§5.1). A
 * snapshot that ends before the commit index brings nothing new.
 */
export function handleInstallSnapshotRequest(t: Transition, message: InstallSnapshotRequest): void {
  const { from, snapshot } = message;
  const { lastIndex: index, lastTerm } = snapshot;
  const { log, commitIndex } = t.state;
  const isKnown = hasEntry(log, index, lastTerm);
  if (index >= baseIndex(log) && index <= commitIndex && !isKnown) {
    return ignore(t, "conflicts-with-committed", `entry ${index} is committed`);
  }
  if (!hearLeader(t, from)) return;
  if (index > commitIndex && !isKnown) {
    t.newBase = snapshot;
    update(t, {
      log: logAfter(index, lastTerm),
      configurations: configurationsOfSnapshot(snapshot),
      commitIndex: index,
    });
    t.effects.push({ kind: "install-snapshot", snapshot });
  } else {
    commitUpTo(t, index);
  }
  const matchIndex = Math.max(index, t.state.commitIndex);
  send(t, { kind: "append-entries-accepted", ...envelope(t, from), matchIndex });
}
