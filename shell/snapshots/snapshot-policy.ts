/**
 * When a server takes a snapshot, compacts its log and deletes a file (thesis §5.1): one pure
 * function of the log, the files and the peers.
 *
 * A restart forgets the work in progress, which can only make the next compaction come sooner. A
 * snapshot that an earlier run left unused is taken again and not adopted: that run may have
 * diverged, and have been restarted to compute its state anew.
 */
import type { LogIndex } from "../../kernel/index.ts";

/**
 * When a server takes snapshots by itself. The work grows with the state, so the server waits until
 * the log has grown in proportion (thesis §5.1.3).
 */
export interface SnapshotPolicy {
  /** How many entries must be applied after the last snapshot. */
  readonly every: number;
  /** How many times larger than the last snapshot their commands must be, in characters. */
  readonly expansion: number;
  /** How many entries stay in the log, for followers that lag a little. */
  readonly trailing: number;
  /**
   * Characters of commands in the log at which a snapshot is due, however few entries they are: the
   * log is in memory. A quarter of them may stay. If the last snapshot is larger, its size counts.
   */
  readonly maxLogChars: number;
}

/** A snapshot of this run to which the log is not compacted yet. */
export interface PendingSnapshot {
  readonly index: LogIndex;
  readonly isStored: boolean;
  readonly isForPeer: boolean;
}

export interface FailedSnapshot {
  readonly index: LogIndex;
  readonly isTooLarge: boolean;
}

export interface SnapshotFacts {
  /** The kernel's log begins after this entry. */
  readonly base: LogIndex;
  /** The same for the log on disk, which follows the kernel's. */
  readonly durableBase: LogIndex;
  /** The last entry that was on disk when the server started. */
  readonly lastAtStart: LogIndex;
  /** The machine's last entry; null while its state is not fit for a snapshot. */
  readonly applied: LogIndex | null;
  /** The characters of the applied commands in the log after `after`, up to `last`. */
  readonly chars: (after: LogIndex, last: LogIndex) => number;
  /** About the bytes of heap that those entries take. */
  readonly heapBytes: (after: LogIndex, last: LogIndex) => number;
  /** The bytes of heap that the whole log may take. */
  readonly room: number;
  /** The size of the latest snapshot with an image at which the log has begun; 0 if unknown. */
  readonly imageBytes: number;
  /** Only a snapshot for a peer has an image, so the others cost next to nothing. */
  readonly canSkipImage: boolean;
  /** The stored snapshots, if the storage lists them. */
  readonly files: readonly LogIndex[];
  /** The snapshots that peers are sending, and the kernel has not seen yet. */
  readonly arriving: readonly LogIndex[];
  readonly pending: PendingSnapshot | null;
  /** The latest attempt, if it has failed. */
  readonly failed: FailedSnapshot | null;
  /** Callers of `takeSnapshot` wait until the log begins here; 0 if there are none. */
  readonly requested: LogIndex;
  /** A follower needs an image, and the snapshot at `base` has none. */
  readonly isImageNeeded: boolean;
  /** For each live follower of this server, the entry after which it needs the log. */
  readonly followers: readonly LogIndex[];
}

export type SnapshotAction =
  | { readonly kind: "wait" }
  | { readonly kind: "take"; readonly index: LogIndex; readonly isForPeer: boolean }
  | { readonly kind: "compact"; readonly index: LogIndex }
  | { readonly kind: "delete"; readonly index: LogIndex };

const WAIT: SnapshotAction = { kind: "wait" };

/** What an entry counts for beside its command, so that tiny commands add up too. */
export const ENTRY_CHARS = 32;

/** An image may be far larger than the memory in which a follower's backlog is kept. */
const MAX_BACKLOG_CHARS = 1 << 29;

/** What to do next. The cost does not depend on the length of the log. */
export function nextSnapshotAction(policy: SnapshotPolicy, facts: SnapshotFacts): SnapshotAction {
  const { base, applied, pending } = facts;
  const unused = facts.files.find((index) => !isInUse(facts, index));
  if (unused !== undefined) return { kind: "delete", index: unused };
  // A diverged replica needs its log to recover. A received snapshot may be ahead of the machine.
  if (applied === null || applied < base) return WAIT;
  const isRequested = facts.requested > base;
  // A full log is kept for no follower. One that still lags then gets the new snapshot.
  const isFull = facts.heapBytes(base, applied) >= facts.room;

  if (pending !== null) {
    if (!pending.isStored) return WAIT;
    const compact: SnapshotAction = { kind: "compact", index: pending.index };
    if (isRequested || facts.isImageNeeded || pending.isForPeer || isFull) return compact;
    // The snapshot was already due in an earlier run, so compact at once. If each run waited anew
    // for trailing entries, a server with short runs would never compact.
    if (isDueAt(policy, facts, Math.min(facts.lastAtStart, applied))) return compact;
    if (slowestFollower(policy, facts, applied) < pending.index) return WAIT;
    const hasTrailing =
      applied - pending.index >= policy.trailing ||
      facts.chars(pending.index, applied) >= policy.maxLogChars / 4;
    return hasTrailing ? compact : WAIT;
  }

  if (facts.isImageNeeded) return { kind: "take", index: applied, isForPeer: true };
  // A snapshot that waited long for a follower would be stale when the log begins at it.
  const isDue = isFull || isDueAt(policy, facts, slowestFollower(policy, facts, applied));
  if (isRequested || (isDue && mayRetry(policy, facts, applied))) {
    return { kind: "take", index: applied, isForPeer: false };
  }
  return WAIT;
}

function isInUse(facts: SnapshotFacts, index: LogIndex): boolean {
  if (facts.durableBase <= index && index <= facts.base) return true;
  return index === facts.pending?.index || facts.arriving.includes(index);
}

/** Whether the log up to `index` is worth a snapshot. */
function isDueAt(policy: SnapshotPolicy, facts: SnapshotFacts, index: LogIndex): boolean {
  if (index <= facts.base) return false;
  // The other half is for followers, and for the writes that come while the snapshot is stored.
  if (facts.heapBytes(facts.base, index) >= facts.room / 2) return true;
  const chars = facts.chars(facts.base, index);
  const cost = facts.canSkipImage ? 0 : facts.imageBytes;
  if (chars >= Math.max(policy.maxLogChars, cost)) return true;
  return index - facts.base >= policy.every + policy.trailing && chars >= policy.expansion * cost;
}

function mayRetry(policy: SnapshotPolicy, facts: SnapshotFacts, applied: LogIndex): boolean {
  const { failed, base } = facts;
  if (failed === null || failed.index <= base) return true;
  const chars = facts.chars(failed.index, applied);
  if (!failed.isTooLarge) {
    return applied - failed.index >= Math.max(1, policy.every) || chars >= policy.maxLogChars;
  }
  // Such an attempt writes half a gigabyte in vain, so the next waits until the log has doubled.
  return chars >= Math.max(policy.maxLogChars, facts.chars(base, failed.index));
}

/**
 * The entry after which the log is kept for followers; `applied` if none lags. A follower may lag
 * by a log of the usual length, and by twice the image: if the disk and the link are faster than
 * the writes, less than its size is written while it is stored, and again while it travels.
 */
function slowestFollower(
  policy: SnapshotPolicy,
  facts: SnapshotFacts,
  applied: LogIndex,
): LogIndex {
  const allowance = Math.min(2 * facts.imageBytes, MAX_BACKLOG_CHARS);
  const usual = applied - policy.every - policy.trailing;
  let slowest = applied;
  for (const follower of facts.followers) {
    // A follower that is behind the log's beginning will get the snapshot there, and needs the log
    // from that point on.
    const index = Math.max(follower, facts.base);
    if (index >= slowest) continue;
    const byEntries = index < usual ? facts.chars(index, usual) + (usual - index) * ENTRY_CHARS : 0;
    const byChars = facts.chars(index, applied) - policy.maxLogChars;
    if (Math.max(byEntries, byChars) <= allowance) slowest = index;
  }
  return slowest;
}
