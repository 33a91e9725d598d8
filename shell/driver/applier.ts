/**
 * The part of a driver behind the commit: it gives entries and snapshots to the replica, answers
 * those who wait for them, and takes snapshots.
 */

import type { AppliedEntry } from "../../host/index.ts";
import type { Entry, LogIndex, Snapshot } from "../../kernel/index.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import { StorageError } from "../interfaces/services.ts";
import { beginningOf, type Outcome, type Restored } from "../replica/apply-entry.ts";
import { Monitor } from "../replica/monitor.ts";
import type { Leadership } from "../replica/outcome-rule.ts";
import { Replica } from "../replica/replica.ts";
import { resumeStored, settingsOf, type Tried } from "../replica/replica-state.ts";
import { preambleOf } from "../replica/snapshot-contents.ts";
import { StateReaders } from "../replica/state-readers.ts";
import { ApplyLoop } from "./apply-loop.ts";
import type { Boot, DriverOptions, Host, MachineInput, Pacing } from "./host.ts";
import type { Participant } from "./participant.ts";
import { Rebuild, type RebuildHost } from "./rebuild.ts";
import { Snapshots, type SnapshotsHost } from "./snapshots.ts";
import type { Stepper } from "./stepper.ts";

export interface ApplierHost<S, R> extends SnapshotsHost, RebuildHost, Pick<Host, "saveSnapshot"> {
  readonly stepper: Pick<Stepper<S, R>, "applied" | "installed" | "serveReads">;
  readonly participant: Participant<S, R>;
  readonly pacing: Pacing | undefined;
  readonly now: () => number;
  readonly canJudge: () => boolean;
  readonly onApplied: (state: S) => void;
}

export class Applier<S, R> {
  readonly replica: Replica<S, R>;
  readonly monitor: Monitor<S, R>;
  readonly snapshots: Snapshots;
  readonly #options: DriverOptions<S, R>;
  readonly #host: ApplierHost<S, R>;
  readonly #loop: ApplyLoop<S, R>;
  readonly #rebuild: Rebuild<S, R>;
  readonly #readers = new StateReaders();
  /** The last snapshot that the kernel has accepted, while a machine on disk installs one. */
  #installing: Snapshot | null = null;
  /** The released entries whose proposals are not answered yet. */
  #unanswered: AppliedEntry<Outcome<R> | undefined>[] = [];
  /** Received snapshots that the kernel will install, in that order. */
  readonly #received: Restored<S>[] = [];
  /** The replica's index when `serve` last ran. */
  #served: LogIndex;
  #isLeading = false;

  constructor(options: DriverOptions<S, R>, host: ApplierHost<S, R>, boot: Boot<S>) {
    const { restored, run } = boot;
    const { config, machine, timing, reporting, disk } = options;
    this.#options = options;
    this.#host = host;
    const mayLackLedger = Boolean(
      reporting?.keepsPlainSnapshots || reporting?.mayMeetEarlierReleases,
    );
    const settings = {
      ...settingsOf(machine, disk !== undefined),
      mayLackLedger,
      storesOnlySuccesses: disk?.storesOnlySuccesses,
    };
    this.replica = new Replica(machine, settings, restored ?? beginningOf(machine));
    if (disk?.storesOnlySuccesses)
      resumeStored(this.replica.state, config.id, boot.durable.entries);
    this.monitor = new Monitor(this.replica, {
      id: config.id,
      run,
      version: versionOf(machine),
      timing,
      log: host.log,
      send: reporting?.send ?? (() => {}),
      digesting: reporting?.digesting ?? null,
      canJudge: host.canJudge,
    });
    this.#rebuild = new Rebuild(this.replica, machine, host, {
      trailing: options.snapshots.trailing,
      // A client can cause one rebuild after another, so the next must not replay as much.
      onLongReplay: () => this.snapshots.request(() => {}),
    });
    this.#loop = new ApplyLoop(this.replica, {
      pacing: host.pacing,
      rebuild: this.#rebuild,
      freeState: (hasTime) => this.monitor.freeState(host.now()) && this.#readers.detach(hasTime),
      released: (tried) => this.#released(tried),
      resumed: () => this.#serveState(),
    });
    this.#served = this.replica.at.index;
    this.snapshots = new Snapshots(
      {
        policy: options.snapshots,
        canSkipImage: disk?.canSkipImage ?? false,
        mayServe: (peer) => disk?.images.mayServe(peer) ?? true,
        save: (snapshot, isForPeer) => this.#save(snapshot, isForPeer),
      },
      host,
      boot,
    );
  }

  get machineState(): S {
    return this.#at.state;
  }

  /** What the disk must do with a snapshot before another entry can be applied. */
  get diskWait(): "install" | "read" | null {
    if (this.#installing !== null) return "install";
    return this.#rebuild.isReading ? "read" : null;
  }

  /** Throws `StorageError` if the machine could not install a snapshot. */
  take(input: MachineInput<S>, now: number): void {
    switch (input.kind) {
      case "installed":
        return this.#installEnded(input.snapshot, input.result);
      case "snapshot-read":
        return this.#rebuild.read(input.snapshot, input.result);
      case "slice":
        return this.#loop.nextSlice();
      case "report":
        return this.monitor.reported(this.#host.state(), input.from, input.report, now);
      case "digested":
        this.#host.count("digests");
        return this.monitor.digested(input.digested, now);
      default:
        return this.snapshots.take(input);
    }
  }

  /** Takes the next committed entry. */
  apply(entry: Entry): void {
    const last = this.#installing?.lastIndex ?? this.replica.at.index;
    // After a restart or an image that is ahead, a machine on disk has some entries already.
    if (this.#options.disk && entry.index <= last) return;
    this.#loop.queue.push(entry, last);
    if (this.#installing === null) this.replica.committed(entry);
  }

  /** The kernel has accepted the snapshot that gave this state, and will ask to `install` it. */
  expect(restored: Restored<S>): void {
    this.#received.push(restored);
  }

  install(snapshot: Snapshot, leadership: Leadership): void {
    const { disk } = this.#options;
    if (this.#installing === null) this.#loop.run(leadership);
    this.#endBatch();
    this.#loop.queue.clear();
    if (disk) {
      if (this.#installing === null) disk.install(snapshot);
      this.#installing = snapshot;
      return;
    }
    const { lastIndex, lastTerm } = snapshot;
    const restored = this.#received.shift();
    if (restored?.index !== lastIndex || restored.term !== lastTerm) {
      throw new Error(`snapshot ${lastIndex} of term ${lastTerm} is not the one that arrived`);
    }
    this.#installed(snapshot, restored);
  }

  /** Applies what waits, serves reads, and takes a snapshot if one is due. */
  serve(leadership: Leadership): void {
    if (this.#installing !== null) return;
    this.#isLeading = leadership.isOwn;
    this.#loop.run(leadership);
    const hasRead = this.#serveState();
    // Readers use the state later in this turn, and a judge's next command may be taken back.
    if (hasRead && leadership.isOwn && this.replica.settings.kind !== "immutable")
      this.#loop.yieldTurn();
  }

  /** The replica may have halted at the last entry, so the participant hears of it first. */
  mayReveal(): boolean {
    const { participant } = this.#host;
    participant.note("diverged", this.monitor.divergence);
    return participant.may("reveal");
  }

  /** Keeps lazy `parts` of the state as they are now. */
  pin(parts: Iterable<string>): Iterable<string> {
    return this.replica.settings.kind === "immutable" ? parts : this.#readers.pin(parts);
  }

  /** Fails those who wait for a snapshot. */
  abandon(reason: string): void {
    this.#answer();
    this.snapshots.stop(reason);
  }

  /** The view of a machine on disk may be another object after each command. */
  get #at(): Restored<S> {
    const { at } = this.replica;
    const { disk } = this.#options;
    return disk ? { ...at, state: disk.view() } : at;
  }

  /** Gives the state to all who wait for it. Returns whether a read was among them. */
  #serveState(): boolean {
    this.#endBatch();
    if (this.replica.isPaused) {
      if (this.#options.disk && this.mayReveal()) this.snapshots.considerAhead();
      return false;
    }
    if (!this.mayReveal()) return false;
    const at = this.#at;
    const hasRead = this.#host.stepper.serveReads(this.replica.state, at.state);
    if (at.index !== this.#served) {
      this.#served = at.index;
      this.#host.onApplied(at.state);
    }
    this.snapshots.consider(at.index);
    return hasRead;
  }

  #released({ entry, step }: Tried<S, R>): void {
    const { outcome } = step;
    this.monitor.applied(step);
    if (outcome?.failure) this.#host.count("commands_failed");
    const { disk, subscriptions } = this.#options;
    // The view of a database costs a query, so without subscribers it is taken once in a batch.
    if (!disk || !subscriptions?.isEmpty) subscriptions?.applied(entry, outcome, this.#at);
    this.#host.count("entries_applied");
    this.#unanswered.push({ index: entry.index, term: entry.term, response: outcome });
  }

  #endBatch(): void {
    const { disk, subscriptions } = this.#options;
    if (disk && this.#unanswered.length > 0) subscriptions?.reached?.(this.#at);
    this.#answer();
  }

  /** The transport gets a notice before the answers that it covers. */
  #answer(): void {
    const released = this.#unanswered;
    if (released.length === 0) return;
    this.#unanswered = [];
    const isNews = this.#isLeading && released.some(({ response }) => response !== undefined);
    if (isNews) this.monitor.sendNotice(this.#host.state());
    this.#host.stepper.applied(released);
  }

  #installEnded(snapshot: Snapshot, result: Restored<S> | StorageError): void {
    const latest = this.#installing as Snapshot;
    if (latest.lastIndex !== snapshot.lastIndex) return this.#options.disk?.install(latest);
    if (result instanceof StorageError) throw result;
    this.#installing = null;
    this.#installed(snapshot, result);
    const { queue } = this.#loop;
    if (queue.at(result.index + 1) === undefined) queue.clear();
    for (let entry = queue.at(result.index + 1); entry; entry = queue.at(entry.index + 1)) {
      this.replica.committed(entry);
    }
  }

  #installed(snapshot: Snapshot, restored: Restored<S>): void {
    this.#rebuild.cancel();
    this.replica.install(restored);
    this.monitor.installed();
    this.#options.subscriptions?.installed(restored);
    this.#host.stepper.installed(snapshot, restored.index);
    this.#host.count("snapshots_installed");
    const { lastIndex, lastTerm } = snapshot;
    const text = `received a snapshot up to entry ${lastIndex}`;
    this.#host.log("info", "snapshot", text, { lastIndex, lastTerm });
  }

  #save(snapshot: Snapshot, isForPeer: boolean): void {
    const { machine, disk } = this.#options;
    const { state, ledger } = this.replica.at;
    // A generator, so that even the first part is made lazily.
    const parts = function* (): Generator<string> {
      yield* snapshotParts(machine, state);
    };
    if (disk) disk.save(snapshot, this.replica.reached, isForPeer);
    else this.#host.saveSnapshot(snapshot, this.pin(parts()), preambleOf(ledger));
    this.#host.count("snapshots_taken");
  }
}
