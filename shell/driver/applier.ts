/**
 * The part of a driver behind the commit: it gives entries and snapshots to the replica, answers
 * those who wait for them, and takes snapshots.
 */
import type { Entry, LogIndex, Snapshot } from "../../kernel/index.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import { StorageError } from "../interfaces/services.ts";
import type { Restored } from "../replica/apply-entry.ts";
import { Monitor } from "../replica/monitor.ts";
import { Replica } from "../replica/replica.ts";
import { preambleOf } from "../replica/snapshot-contents.ts";
import { ApplyQueue } from "./apply-queue.ts";
import type { Boot, DriverOptions, Host, MachineInput } from "./host.ts";
import type { Requests } from "./requests.ts";
import { Snapshots, type SnapshotsHost } from "./snapshots.ts";

export interface ApplierHost<S, R> extends SnapshotsHost, Pick<Host, "saveSnapshot"> {
  readonly requests: Requests<S, R>;
  readonly onApplied: (state: S) => void;
}

export class Applier<S, R> {
  readonly replica: Replica<S, R>;
  readonly monitor: Monitor<S, R>;
  readonly snapshots: Snapshots;
  readonly #options: DriverOptions<S, R>;
  readonly #host: ApplierHost<S, R>;
  /** Null if the machine is in memory: it takes entries and snapshots at once. */
  readonly #queue: ApplyQueue | null;
  /** Received snapshots that the kernel will install, in that order. */
  readonly #received: Restored<S>[] = [];
  /** The replica's index when `serve` last ran. */
  #served: LogIndex;

  constructor(options: DriverOptions<S, R>, host: ApplierHost<S, R>, boot: Boot<S>) {
    const { restored, run } = boot;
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
    this.snapshots = new Snapshots(
      {
        policy: options.snapshots,
        canSkipImage: disk?.canSkipImage ?? false,
        save: (snapshot, isForPeer) => this.#save(snapshot, isForPeer),
      },
      host,
      boot,
    );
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
      case "report":
        return this.monitor.reported(input.from, input.report, now);
      case "digested":
        this.#host.count("digests");
        return this.monitor.digested(input.digested, now);
      default:
        return this.snapshots.take(input);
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
    if (at.index !== this.#served) {
      this.#served = at.index;
      this.#host.onApplied(at.state);
    }
    this.snapshots.consider(at.index);
  }

  /** Fails those who wait for a snapshot. */
  abandon(reason: string): void {
    this.snapshots.stop(reason);
  }

  /** The view of a machine on disk may be another object after each command. */
  get #at(): Restored<S> {
    const [{ at }, { disk }] = [this.replica, this.#options];
    return disk ? { ...at, state: disk.view() } : at;
  }

  get #isUsable(): boolean {
    return this.monitor.divergence === null && !this.#queue?.isInstalling;
  }

  #apply(entry: Entry): void {
    const step = this.replica.apply(entry);
    if (step === null) return;
    const { outcome } = step;
    this.monitor.applied(step);
    if (outcome?.failure) this.#host.count("commands_failed");
    this.#options.subscriptions?.applied(entry, outcome, this.#at);
    this.#host.count("entries_applied");
    this.#host.requests.applied(entry, outcome);
  }

  #installed(snapshot: Snapshot, restored: Restored<S>): void {
    this.replica.install(restored);
    this.monitor.installed();
    this.#options.subscriptions?.installed(restored);
    this.#host.requests.installed(restored.index, restored.term);
    this.#host.count("snapshots_installed");
    const { lastIndex, lastTerm } = snapshot;
    const text = `received a snapshot up to entry ${lastIndex}`;
    this.#host.log("info", "snapshot", text, { lastIndex, lastTerm });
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
}
