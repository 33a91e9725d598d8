/** The real `Snapshots` of a leader under steady writes, with a model of its disk and a follower. */
import {
  appendEntries,
  baseIndex,
  compactTo,
  entriesBetween,
  initialDurable,
  kernelConfig,
  lastIndex,
  logAfter,
  recover,
  type Snapshot,
  type State,
} from "../../../kernel/index.ts";
import { MachineFailed } from "../../../shell/base/errors.ts";
import {
  ENTRY_CHARS,
  type nextSnapshotAction,
  type SnapshotPolicy,
} from "../../../shell/snapshots/snapshot-policy.ts";
import { Snapshots } from "../../../shell/snapshots/snapshot-scheduler.ts";

export type Fault = "crash" | "failed-save" | "stray-snapshot" | "broken-transfer" | "request";

/** One entry is written in each tick, so ticks and entries are one unit. */
export interface Setting {
  readonly policy: SnapshotPolicy;
  /** The bytes of heap for the log. */
  readonly room: number;
  readonly commandChars: number;
  /** The size of an image, in entries as they travel. */
  readonly imageEntries: number;
  readonly canSkipImage: boolean;
  readonly saveTicks: number;
  /** The entries that the follower's link carries in a tick; 0 if the follower is dead. */
  readonly link: number;
  /** The follower is down until this tick. */
  readonly returnsAt: number;
}

const configuration = { voters: ["n1"], outgoingVoters: [], learners: ["n2"] };
const blank = initialDurable(configuration);
const { state: started } = recover(kernelConfig("n1"), blank);
const snapshotAt = (lastIndex: number): Snapshot => ({ lastIndex, lastTerm: 1, configuration });

export class World {
  readonly #setting: Setting;
  readonly #decide: typeof nextSnapshotAction;
  readonly imageBytes: number;
  /** The size of each stored snapshot; 0 if it has no image. */
  readonly files = new Map<number, number>();
  /** Since the last compaction: the attempts that a crash has cut short, and those that failed. */
  lost = { interrupted: 0, failed: 0 };
  #durableLog = logAfter(0, 0);
  #log = this.#durableLog;
  #snapshots: Snapshots;
  #saving: { index: number; bytes: number; endsAt: number } | null = null;
  #willFail = false;
  #stray: number | null = null;
  #match = 0;
  #transfer: number | null = null;
  #carried = 0;

  constructor(setting: Setting, decide: typeof nextSnapshotAction) {
    this.#setting = setting;
    this.#decide = decide;
    this.imageBytes = setting.imageEntries * (setting.commandChars + ENTRY_CHARS);
    this.#snapshots = this.#start();
  }

  get now(): number {
    return lastIndex(this.#log);
  }

  get logEntries(): number {
    return this.now - baseIndex(this.#durableLog);
  }

  get lag(): number {
    return this.now - this.#match;
  }

  get #isHeard(): boolean {
    return this.#setting.link > 0 && this.now >= this.#setting.returnsAt;
  }

  tick(): void {
    this.#write();
    this.#save();
    this.#snapshots.consider(this.now);
    if (this.#isHeard) this.#replicate();
    for (const index of [baseIndex(this.#durableLog), baseIndex(this.#log), this.#stray]) {
      if (index && !this.files.has(index)) throw new Error("a snapshot in use is deleted");
    }
    if (this.#stray !== null) this.#snapshots.arrived(snapshotAt(this.#stray), this.imageBytes);
    this.#stray = null;
  }

  inject(fault: Fault): void {
    switch (fault) {
      case "crash":
        if (this.#saving || baseIndex(this.#log) > baseIndex(this.#durableLog))
          this.lost.interrupted++;
        this.#log = this.#durableLog;
        this.#saving = this.#transfer = null;
        this.#snapshots = this.#start();
        return;
      case "failed-save":
        this.#willFail = true;
        return;
      case "stray-snapshot":
        this.#stray = this.now + 1_000_000;
        this.#snapshots.arriving(snapshotAt(this.#stray));
        this.files.set(this.#stray, this.imageBytes);
        return;
      case "broken-transfer":
        this.#transfer = null;
        return;
      case "request": {
        const askedAt = this.now;
        this.#snapshots.request((outcome) => {
          const isDone = "value" in outcome;
          if (isDone && baseIndex(this.#durableLog) < askedAt)
            throw new Error("a restart would forget the snapshot");
        });
      }
    }
  }

  #start(): Snapshots {
    const { policy, canSkipImage, saveTicks } = this.#setting;
    const save = ({ lastIndex: index }: Snapshot, isForPeer: boolean): void => {
      if (this.#saving !== null) throw new Error("two saves overlap");
      const bytes = canSkipImage && !isForPeer ? 0 : this.imageBytes;
      this.#saving = { index, bytes, endsAt: this.now + saveTicks };
    };
    const files = {
      list: () => [...this.files.keys()],
      delete: (index: number) => void this.files.delete(index),
      isGone: () => false,
    };
    const state = () => this.#state();
    const host = {
      snapshotFiles: files,
      core: {
        now: 0,
        get state() {
          return state();
        },
      },
      compact: (index: number) => {
        this.#log = compactTo(this.#log, index);
      },
      roomForLog: () => this.#setting.room,
      hears: () => this.#isHeard,
      log() {},
      count() {},
    };
    const base = baseIndex(this.#log);
    const entries = entriesBetween(this.#log, base + 1, this.now);
    return new Snapshots(
      { policy, canSkipImage, save, decide: this.#decide, ...host },
      { ...blank, snapshot: snapshotAt(base), entries },
      this.files.get(base) ?? 0,
    );
  }

  #state(): State {
    const peer = {
      id: "n2",
      mode: this.#transfer === null ? "replicate" : "snapshot",
      matchIndex: this.#match,
      nextIndex: (this.#transfer ?? this.#match) + 1,
    };
    const role = { kind: "leader", peers: [peer] } as unknown as State["role"];
    return { ...started, log: this.#log, commitIndex: lastIndex(this.#log), role };
  }

  #write(): void {
    const base = baseIndex(this.#log);
    const isCompacted = base > baseIndex(this.#durableLog);
    const payload = { kind: "command", command: "x".repeat(this.#setting.commandChars) } as const;
    this.#log = appendEntries(this.#log, [{ index: this.now + 1, term: 1, payload }]);
    this.#durableLog = this.#log;
    if (!isCompacted) return;
    for (const index of this.files.keys()) if (index < base) this.files.delete(index);
    this.lost = { interrupted: 0, failed: 0 };
    this.#snapshots.written(snapshotAt(base));
  }

  #save(): void {
    if (this.#saving === null || this.now < this.#saving.endsAt) return;
    const { index, bytes } = this.#saving;
    this.#saving = null;
    if (this.#willFail) {
      this.#willFail = false;
      this.lost.failed++;
      const failure = new MachineFailed({ message: "not now" });
      this.#snapshots.take({ kind: "snapshot-impossible", failure });
      return;
    }
    this.files.set(index, bytes);
    this.#snapshots.take({ kind: "snapshot-saved", snapshot: snapshotAt(index), bytes });
  }

  #replicate(): void {
    const base = baseIndex(this.#log);
    this.#carried += this.#setting.link;
    if (this.#transfer !== null) {
      if (this.#carried < this.#setting.imageEntries) return;
      this.#carried -= this.#setting.imageEntries;
      this.#match = this.#transfer;
      this.#transfer = null;
    } else if (this.#match >= base) {
      this.#match = Math.min(this.now, this.#match + Math.floor(this.#carried));
      this.#carried %= 1;
    } else {
      this.#carried = 0;
      if (this.files.get(base) !== 0) this.#transfer = base;
      else this.#snapshots.take({ kind: "image-needed", peer: "n2", after: base });
    }
  }
}
