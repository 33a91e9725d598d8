/**
 * The part of a driver behind the commit: it gives entries and snapshots to the replica, answers
 * those who wait for them, and takes snapshots.
 */
import {
  baseIndex,
  type Entry,
  type LogIndex,
  type ServerId,
  type Snapshot,
  type State,
} from "../../kernel/index.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { StorageError } from "../interfaces/services.ts";
import type { Restored } from "../replica/apply-entry.ts";
import { Monitor } from "../replica/monitor.ts";
import { Replica } from "../replica/replica.ts";
import { preambleOf } from "../replica/snapshot-contents.ts";
import { ApplyQueue } from "./apply-queue.ts";
import type { Boot, DriverOptions, Host, MachineInput } from "./host.ts";
import type { Answer, Requests } from "./requests.ts";
import { Snapshots } from "./snapshots.ts";

export interface ApplierHost<S, R> extends Pick<Host, "saveSnapshot"> {
  readonly requests: Requests<S, R>;
  readonly log: LogFunction;
  readonly state: () => State;
  readonly compact: (lastIndex: LogIndex) => void;
  /** Whether `peer` was heard lately. */
  readonly hears: (peer: ServerId) => boolean;
  readonly count: (name: string) => void;
  readonly onApplied: (state: S) => void;
}

export class Applier<S, R> {
  readonly replica: Replica<S, R>;
  readonly monitor: Monitor<S, R>;
  readonly #options: DriverOptions<S, R>;
  readonly #host: ApplierHost<S, R>;
  readonly #snapshots: Snapshots;
  /** Null if the machine is in memory: it takes entries and snapshots at once. */
  readonly #queue: ApplyQueue | null;
  /** Received snapshots that the kernel will install, in that order. */
  readonly #received: Restored<S>[] = [];
  /** The replica's index when `serve` last ran. */
  #served: LogIndex;

  constructor(options: DriverOptions<S, R>, host: ApplierHost<S, R>, { restored, run }: Boot<S>) {
    const { config, machine, timing, reporting, disk } = options;
    this.#options = options;
    this.#host = host;
    this.replica = new Replica(reporting?.machine ?? machine, restored, reporting);
    this.monitor = new Monitor(this.replica, {
      ...{ id: config.id, run, version: versionOf(machine), timing, log: host.log },
      send: reporting?.send ?? (() => {}),
      digesting: reporting?.digesting ?? null,
    });
    this.#queue = disk ? new ApplyQueue(disk) : null;
    this.#served = this.replica.at.index;
    this.#snapshots = new Snapshots(options.snapshots, {
      save: (snapshot, isForPeer) => this.#save(snapshot, isForPeer),
      compact: (lastIndex) => {
        // A diverged replica needs the entries to recover.
        if (this.monitor.divergence === null) host.compact(lastIndex);
      },
    });
  }

  get machineState(): S {
    return this.#at.state;
  }

  /** Throws `StorageError` if the machine could not install a snapshot. */
  take(input: MachineInput<S>, now: number): void {
    switch (input.kind) {
      case "installed":
        if (!this.#queue?.installEnded()) return;
        if (input.result instanceof StorageError) throw input.result;
        return this.#installed(input.snapshot, input.result);
      case "image-needed": {
        const state = this.#host.state();
        const isWanted = this.#host.hears(input.peer) && input.after === baseIndex(state.log);
        if (isWanted && this.#isUsable) this.#snapshots.forPeer(state, this.replica.at);
        return;
      }
      case "snapshot-saved":
        this.#logSnapshot("stored", input.snapshot, { bytes: input.bytes });
        // The log need not grow in proportion to an image that was made only for a peer.
        return this.#snapshots.saved(
          input.snapshot,
          this.#options.disk?.canSkipImage ? 0 : input.bytes,
        );
      case "snapshot-impossible":
        this.#host.count(
          input.failure._tag === "Refused" ? "snapshots_too_large" : "snapshots_failed",
        );
        this.#host.log("error", "snapshot", `cannot store a snapshot: ${input.failure.message}`);
        return this.#snapshots.impossible(input.failure);
      case "report":
        return this.monitor.reported(input.from, input.report, now);
      case "digested":
        this.#host.count("digests");
        return this.monitor.digested(input.digested, now);
    }
  }

  /** Takes the next committed entry. */
  apply(entry: Entry): void {
    if (this.#queue === null) this.#apply(entry);
    // After a restart, a machine on disk has some entries already.
    else if (entry.index > this.replica.at.index) this.#queue.push(entry);
  }

  /** The kernel has accepted the snapshot that gave this state, and will ask to `install` it. */
  expect(restored: Restored<S>): void {
    this.#received.push(restored);
  }

  install(snapshot: Snapshot): void {
    if (this.#queue !== null) return this.#queue.install(snapshot);
    const [{ lastIndex, lastTerm }, restored] = [snapshot, this.#received.shift()];
    if (restored?.index !== lastIndex || restored.term !== lastTerm) {
      throw new Error(`snapshot ${lastIndex} of term ${lastTerm} is not the one that arrived`);
    }
    this.#installed(snapshot, restored);
  }

  /** Applies what waits, serves reads, and takes a snapshot if one is due. */
  serve(): void {
    this.#queue?.drain((entry) => this.#apply(entry));
    if (!this.#isUsable) return;
    const at = this.#at;
    this.#host.requests.serveReads(at.index, at.state);
    if (at.index === this.#served) return;
    this.#served = at.index;
    this.#host.onApplied(at.state);
    if (!this.#sendsImage) this.#snapshots.consider(this.#host.state(), at);
  }

  takeSnapshot(answer: Answer<Snapshot>): void {
    this.#snapshots.asked(answer, this.#host.state(), this.replica.at);
  }

  /** Fails those who wait for a snapshot. */
  abandon(reason: string): void {
    this.#snapshots.stop(reason);
  }

  /** The view of a machine on disk may be another object after each command. */
  get #at(): Restored<S> {
    const [{ at }, { disk }] = [this.replica, this.#options];
    return disk ? { ...at, state: disk.view() } : at;
  }

  get #isUsable(): boolean {
    return this.monitor.divergence === null && !this.#queue?.isInstalling;
  }

  /** An image takes long. If the log were compacted meanwhile, the peer would need another. */
  get #sendsImage(): boolean {
    const { role } = this.#host.state();
    if (this.#queue === null || role.kind !== "leader") return false;
    return role.peers.some(({ id, mode }) => mode === "snapshot" && this.#host.hears(id));
  }

  #apply(entry: Entry): void {
    const step = this.replica.apply(entry);
    if (step === null) return;
    const { outcome } = step;
    this.monitor.applied(step);
    if (outcome?.failure) this.#host.count("commands_failed");
    this.#options.subscriptions?.applied(entry, outcome, this.#at);
    this.#snapshots.applied(entry);
    this.#host.count("entries_applied");
    this.#host.requests.applied(entry, outcome);
  }

  #installed(snapshot: Snapshot, restored: Restored<S>): void {
    this.replica.install(restored);
    this.monitor.installed();
    this.#options.subscriptions?.installed(restored);
    this.#host.requests.installed(restored.index, restored.term);
    this.#host.count("snapshots_installed");
    this.#logSnapshot("received", snapshot);
  }

  #save(snapshot: Snapshot, isForPeer: boolean): void {
    const [{ machine, disk }, { state, ledger }] = [this.#options, this.replica.at];
    // A generator, so that even the first part is made lazily.
    const parts = function* (): Generator<string> {
      yield* snapshotParts(machine, state);
    };
    if (disk) disk.save(snapshot, ledger, isForPeer || !disk.canSkipImage);
    else this.#host.saveSnapshot(snapshot, parts(), preambleOf(ledger));
    this.#host.count("snapshots_taken");
  }

  #logSnapshot(verb: string, { lastIndex, lastTerm }: Snapshot, facts: object = {}): void {
    const text = `${verb} a snapshot up to entry ${lastIndex}`;
    this.#host.log("info", "snapshot", text, { lastIndex, lastTerm, ...facts });
  }
}
