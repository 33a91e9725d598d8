/** Gathers the facts for `nextSnapshotAction`, carries out its actions, and answers the callers. */

import type { Durable } from "../../kernel/index.ts";
import {
  baseIndex,
  configurationAt,
  type LogIndex,
  type ServerId,
  type Snapshot,
  type State,
  termAt,
} from "../../kernel/index.ts";
import { ENTRY_CHARS, type HeapRoom, type Held } from "../../state-machine/heap-room.ts";
import type { Diagnosis, ErrorCode } from "../base/codes.ts";
import type { Refused, RequestError } from "../base/errors.ts";
import { MachineFailed, refused, Stopped } from "../base/errors.ts";
import { type LogFunction, LogThrottle } from "../base/log.ts";
import type { Answer, Result } from "../base/task.ts";
import type { View } from "../base/view.ts";
import type { SnapshotFiles } from "../interfaces/store.ts";
import { charsOf, heapBytesOf, LogSums } from "./log-sums.ts";
import {
  type FailedSnapshot,
  nextSnapshotAction,
  type PendingSnapshot,
  type SnapshotFacts,
  type SnapshotPolicy,
} from "./snapshot-policy.ts";

export type SnapshotInput =
  /** `peer` needs an image, and the snapshot of entry `after` has none. */
  | { readonly kind: "image-needed"; readonly peer: ServerId; readonly after: LogIndex }
  /** The snapshot that `saveSnapshot` was given is durable. */
  | { readonly kind: "snapshot-saved"; readonly snapshot: Snapshot; readonly bytes: number }
  /**
   * The snapshot was not stored, because the machine gave none, or because it is so large that no
   * server could read it.
   */
  | {
      readonly kind: "snapshot-impossible";
      readonly failure: Refused | MachineFailed;
      readonly code?: ErrorCode | undefined;
    }
  /** The machine cannot restore a peer's snapshot. */
  | { readonly kind: "snapshot-refused"; readonly snapshot: Snapshot; readonly why: Diagnosis }
  /** A peer's snapshot that the driver expects has not arrived whole. */
  | { readonly kind: "snapshot-dropped"; readonly snapshot: Snapshot };

export interface SnapshotsHost {
  readonly core: Pick<View, "state" | "now">;
  readonly snapshotFiles: SnapshotFiles;
  readonly log: LogFunction;
  /** Compacts the kernel's log up to a snapshot that is stored. */
  readonly compact: (lastIndex: LogIndex) => void;
  /** Whether `peer` was heard lately. */
  readonly hears: (peer: ServerId) => boolean;
  readonly count: (name: string) => void;
  readonly policy: SnapshotPolicy;
  /** The bytes of heap that the log may take, given the size of the last image. */
  readonly roomForLog: (imageBytes: number) => number;
  /** Absent if the size of the state is not limited here. */
  readonly room?: HeapRoom | undefined;
  /** Whether commands have made the state too large for trial snapshots. */
  readonly hasOutgrownTrials?: () => boolean;
  readonly canSkipImage: boolean;
  /** Whether `peer` may get an image of the machine now. If absent, every peer may. */
  readonly mayServe?: (peer: ServerId) => boolean;
  /** Whether the machine's present state may become a snapshot. If absent, each state may. */
  readonly isReady?: () => boolean;
  /** Begins to store the machine's present state. */
  readonly save: (snapshot: Snapshot, isForPeer: boolean) => void;
  /** Replaces the decision, so that tests can run seeded bugs. */
  readonly decide?: typeof nextSnapshotAction;
}

/** A caller of `takeSnapshot`, who waits until the log on disk begins at `index` or later. */
interface Caller {
  readonly index: LogIndex;
  readonly answer: Answer<Snapshot>;
}

/** `ImageHealth` raises the alarms with these codes. */
const OF_IMAGES: readonly (ErrorCode | undefined)[] = ["low-space", "damaged-data"];

export class Snapshots {
  /** Why the last snapshot or trial has failed; null if it has not. */
  #alarm: Diagnosis | null = null;
  /** The last snapshot of a leader that the machine could not restore. */
  #refused: Extract<SnapshotInput, { kind: "snapshot-refused" }> | null = null;
  readonly #throttle = new LogThrottle();
  readonly #host: SnapshotsHost;
  readonly #chars = new LogSums(charsOf);
  readonly #heapBytes = new LogSums(heapBytesOf);
  readonly #lastAtStart: LogIndex;
  readonly #arriving: LogIndex[] = [];
  #durableBase: Snapshot;
  #imageBytes: number;
  /** The stored snapshots. Null if they may have changed since they were listed. */
  #files: readonly LogIndex[] | null = null;
  #pending: (PendingSnapshot & { readonly imageBytes: number }) | null = null;
  #failed: FailedSnapshot | null = null;
  #isImageNeeded = false;
  /** The folder of the snapshots was missing when one was last due. */
  #isGone = false;
  /** The callers that came since the machine was last usable. */
  readonly #newCallers: Answer<Snapshot>[] = [];
  /** In the order of their indexes. */
  #callers: Caller[] = [];

  /** `snapshotBytes` is the size of the snapshot at which `durable` begins. */
  constructor(host: SnapshotsHost, durable: Durable, snapshotBytes = 0) {
    this.#host = host;
    this.#durableBase = durable.snapshot;
    this.#lastAtStart = durable.snapshot.lastIndex + durable.entries.length;
    this.#imageBytes = snapshotBytes;
  }

  get alarms(): readonly Diagnosis[] {
    const isBehind = this.#host.core.state.commitIndex < (this.#refused?.snapshot.lastIndex ?? 0);
    return [this.#alarm, isBehind ? this.#refused?.why : null].flatMap((it) => it ?? []);
  }

  /** The size of the snapshot at which the log begins; 0 if unknown. */
  get latestBytes(): number {
    return this.#imageBytes;
  }

  /** What the server holds when its machine is at `applied`. */
  held(applied: LogIndex): Held {
    const { log, commitIndex } = this.#host.core.state;
    const base = baseIndex(log);
    const pending = this.#pending;
    const isMeasured = pending !== null && pending.imageBytes > 0 && pending.index >= base;
    const from = isMeasured ? pending.index : base;
    const to = Math.min(applied, commitIndex);
    const snapshot = isMeasured ? pending.imageBytes : this.#imageBytes;
    const entries = Math.max(0, to - from);
    if (entries > 0) this.#chars.follow(log, to);
    const since = entries === 0 ? 0 : this.#chars.between(from, to) + ENTRY_CHARS * entries;
    const isFailing = entries > 0 && (this.#isGone || (this.#failed?.index ?? 0) > from);
    return { snapshot, index: from, since, entries, isFailing };
  }

  /** A snapshot was made as a trial or for a backup. `failure` is null if it was good. */
  tried(failure: string | null): void {
    const isNews = this.#alarm === null;
    this.#alarm = failure === null ? null : alarmOf(failure);
    if (
      this.#alarm !== null &&
      isNews &&
      this.#throttle.missed("trial", this.#host.core.now) !== null
    )
      this.#host.log("error", "snapshot", this.#alarm.message, { code: this.#alarm.code });
  }

  /** Does what is due. Call it in each batch in which the machine is fit for a snapshot. */
  consider(applied: LogIndex): void {
    if (applied > this.#host.core.state.commitIndex) return this.considerAhead();
    if (this.#newCallers.length > 0) this.#admitCallers(applied);
    this.#act(applied);
  }

  /**
   * Serves a follower that needs an image while no new snapshot can be taken. The log cannot be
   * compacted up to a machine on disk that has restarted ahead of its kernel, or waits for an
   * outcome record. But the next commit may need that follower. So the snapshot at which the log
   * begins gets an image of the machine's present state, which is ahead of that snapshot.
   */
  considerAhead(): void {
    if (!this.#isImageNeeded) return;
    if (this.#pending === null) this.#save(baseIndex(this.#host.core.state.log), true);
    else if (this.#pending.isStored) this.#compact(this.#pending.index);
  }

  /**
   * Asks for a snapshot. `answer` is called once the log on disk is compacted at least up to the
   * entry at which the machine is at the next `consider`.
   */
  request(answer: Answer<Snapshot>): void {
    this.#newCallers.push(answer);
  }

  take(input: SnapshotInput): void {
    switch (input.kind) {
      case "image-needed": {
        const isCurrent = input.after === baseIndex(this.#host.core.state.log);
        if (!isCurrent || !this.#host.hears(input.peer)) return;
        this.#isImageNeeded = true;
        return;
      }
      case "snapshot-saved":
        return this.#saved(input.snapshot, input.bytes);
      case "snapshot-impossible":
        return this.#impossible(input.failure, input.code);
      case "snapshot-refused":
        this.#refused = input;
        return;
      case "snapshot-dropped":
        return this.arrived(input.snapshot, 0);
    }
  }

  /** A peer's snapshot is about to be stored. Its file stays at least until `arrived`. */
  arriving({ lastIndex }: Snapshot): void {
    this.#arriving.push(lastIndex);
  }

  /** The kernel has seen a peer's snapshot, or never will. `bytes` is 0 if unknown. */
  arrived({ lastIndex }: Snapshot, bytes: number): void {
    const position = this.#arriving.indexOf(lastIndex);
    if (position >= 0) this.#arriving.splice(position, 1);
    if (bytes > 0 && lastIndex === baseIndex(this.#host.core.state.log)) this.#imageBytes = bytes;
    this.#files = null;
    this.#act(null);
  }

  /** The log on disk now begins at `base`. */
  written(base: Snapshot): void {
    this.#durableBase = base;
    this.#files = null;
    this.#answerUpTo(base.lastIndex, { value: base });
  }

  /** Fails those who wait for a snapshot. */
  stop(reason: Diagnosis): void {
    const failure = { error: new Stopped(reason) };
    this.#answerUpTo(Number.POSITIVE_INFINITY, failure);
    for (const answer of this.#newCallers.splice(0)) answer(failure);
  }

  #act(applied: LogIndex | null): void {
    const { policy, decide = nextSnapshotAction } = this.#host;
    for (;;) {
      const facts = this.#facts(applied);
      const action = decide(policy, facts);
      if (action.kind !== "wait") this.#isGone = this.#host.snapshotFiles.isGone();
      if (action.kind !== "wait" && this.#isGone) return this.#keepLog();
      switch (action.kind) {
        case "wait":
          return;
        case "take":
          if (this.#host.isReady?.() === false) return;
          return this.#save(action.index, action.isForPeer);
        case "compact":
          this.#compact(action.index);
          break;
        case "delete":
          this.#host.snapshotFiles.delete(action.index);
          this.#files = facts.files.filter((index) => index !== action.index);
      }
    }
  }

  /** A failed write would stop the server, whose memory may hold the last copy of the data. */
  #keepLog(): void {
    if (this.#callers.length === 0) return;
    const message = "the folder of its snapshots was deleted or moved: take a backup now";
    this.#answerUpTo(Number.POSITIVE_INFINITY, { error: new MachineFailed({ message }) });
  }

  #facts(applied: LogIndex | null): SnapshotFacts {
    const { log, role } = this.#host.core.state;
    const base = baseIndex(log);
    if (applied !== null) {
      this.#chars.follow(log, applied);
      this.#heapBytes.follow(log, applied);
    }
    // A snapshot from a leader has overtaken the pending one, which is no longer needed.
    if (this.#pending?.isStored && this.#pending.index < base) this.#pending = null;
    if (role.kind !== "leader") this.#isImageNeeded = false;
    this.#files ??= this.#host.snapshotFiles.list();
    return {
      base,
      durableBase: this.#durableBase.lastIndex,
      lastAtStart: this.#lastAtStart,
      applied,
      chars: this.#chars.between,
      heapBytes: this.#heapBytes.between,
      room: this.#host.roomForLog(this.#imageBytes),
      imageBytes: this.#imageBytes,
      canSkipImage: this.#host.canSkipImage,
      files: this.#files,
      arriving: this.#arriving,
      pending: this.#pending,
      failed: this.#failed,
      requested: this.#measureAt(applied) ?? this.#callers.at(-1)?.index ?? 0,
      isImageNeeded: this.#isImageNeeded,
      followers: this.#followers(role),
    };
  }

  /** `applied`, if the state must be measured. */
  #measureAt(applied: LogIndex | null): LogIndex | null {
    const { room, core } = this.#host;
    if (room === undefined || applied === null) return null;
    const hasOutgrownTrials = this.#host.hasOutgrownTrials?.() ?? false;
    return room.needsSnapshot(this.held(applied), core.now, hasOutgrownTrials) ? applied : null;
  }

  #followers(role: State["role"]): readonly LogIndex[] {
    if (role.kind !== "leader") return [];
    // A peer is silent while it restores a snapshot. If it dies, the transfer fails.
    const live = role.peers.filter(({ id, mode }) => mode === "snapshot" || this.#host.hears(id));
    const { mayServe = () => true } = this.#host;
    const served = live.filter(({ id, mode }) => mode === "replicate" || mayServe(id));
    return served.map((peer) => (peer.mode === "replicate" ? peer.matchIndex : peer.nextIndex - 1));
  }

  /** Null if the kernel knows no voters there, as before a joiner's first configuration. */
  #snapshotAt(index: LogIndex): Snapshot | null {
    const { log, configurations } = this.#host.core.state;
    const { configuration } = configurationAt(configurations, index);
    if (index === 0 || configuration.voters.length === 0) return null;
    return { lastIndex: index, lastTerm: termAt(log, index), configuration };
  }

  #admitCallers(index: LogIndex): void {
    const state = this.#host.core.state;
    // A received snapshot that is not durable yet may be ahead of a machine on disk.
    const isPossible = index >= baseIndex(state.log) && this.#snapshotAt(index) !== null;
    for (const answer of this.#newCallers.splice(0)) {
      if (!isPossible) answer(refused("not-ready", state));
      else if (index === this.#durableBase.lastIndex) answer({ value: this.#durableBase });
      else this.#callers.push({ index, answer });
    }
  }

  #answerUpTo(last: LogIndex, outcome: Result<Snapshot>, after = 0): void {
    const isAnswered = ({ index }: Caller): boolean => after < index && index <= last;
    const answered = this.#callers.filter(isAnswered);
    this.#callers = this.#callers.filter((caller) => !isAnswered(caller));
    for (const { answer } of answered) answer(outcome);
  }

  #save(index: LogIndex, isForPeer: boolean): void {
    const snapshot = this.#snapshotAt(index);
    if (snapshot === null) return;
    this.#pending = { index, isForPeer, isStored: false, imageBytes: 0 };
    this.#host.room?.attempted(this.#host.core.now);
    this.#host.save(snapshot, isForPeer);
  }

  #saved({ lastIndex, lastTerm }: Snapshot, bytes: number): void {
    const text = `stored a snapshot up to entry ${lastIndex}`;
    this.#host.log("info", "snapshot", text, { action: "stored", lastIndex, lastTerm, bytes });
    if (bytes > 0) this.#host.room?.measured(bytes, this.held(lastIndex));
    const isForPeer = this.#pending?.isForPeer ?? false;
    this.#pending = { index: lastIndex, isForPeer, isStored: true, imageBytes: bytes };
    this.#failed = null;
    this.#alarm = null;
    this.#files = null;
  }

  #impossible(failure: RequestError, code?: ErrorCode): void {
    const isTooLarge = failure._tag === "Refused";
    this.#host.count(isTooLarge ? "snapshots_too_large" : "snapshots_failed");
    this.#host.log("error", "snapshot", `cannot store a snapshot: ${failure.message}`, { code });
    if (this.#pending === null) return;
    const { index, isForPeer } = this.#pending;
    this.#pending = null;
    // If the image was for a peer, that peer will ask again. Compaction and the callers may need no
    // image, so they are not failed with it, and get their own attempt.
    this.#isImageNeeded = false;
    if (isForPeer) return;
    this.#failed = { index, isTooLarge };
    if (!OF_IMAGES.includes(code)) this.#alarm = alarmOf(failure.message);
    this.#answerUpTo(index, { error: failure }, baseIndex(this.#host.core.state.log));
  }

  #compact(index: LogIndex): void {
    // 0 means that the pending snapshot has no image, or was stored already.
    const imageBytes = this.#pending?.imageBytes ?? 0;
    if (imageBytes > 0) {
      this.#imageBytes = imageBytes;
      this.#isImageNeeded = false;
    }
    this.#pending = null;
    // An image may have replaced the snapshot at which the log begins.
    if (index > baseIndex(this.#host.core.state.log)) this.#host.compact(index);
  }
}

function alarmOf(failure: string): Diagnosis {
  return { code: "no-snapshot", message: `must keep its whole log: ${failure}` };
}
