/** Makes the state of a machine in memory anew, from the stored snapshot and the log, in slices. */
import {
  baseIndex,
  configurationAt,
  entriesBetween,
  type Snapshot,
  type State,
  termAt,
} from "../../kernel/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import type { LogFunction } from "../interfaces/log.ts";
import { StorageError } from "../interfaces/services.ts";
import { beginningOf, type Restored } from "../replica/apply-entry.ts";
import { replaying } from "../replica/replay.ts";
import type { Replica } from "../replica/replica.ts";
import { restored } from "../replica/snapshot-contents.ts";

/** A replay is long if it has so many entries, or needs so many turns of the event loop. */
const LONG = { entries: 1000, slices: 4 };

export interface RebuildHost {
  readonly state: () => State;
  readonly readSnapshot: (snapshot: Snapshot) => void;
  readonly log: LogFunction;
}

export interface ReplayLimit {
  /** So many entries stay in the log in any case. */
  readonly trailing: number;
  readonly onLongReplay: () => void;
}

export class Rebuild<S, R> {
  readonly #replica: Replica<S, R>;
  readonly #machine: StateMachine<S, R>;
  readonly #host: RebuildHost;
  readonly #limit: ReplayLimit;
  #slices = 0;
  #reading: Snapshot | null = null;
  #steps: ReturnType<typeof replaying<S, R>> | null = null;

  constructor(
    replica: Replica<S, R>,
    machine: StateMachine<S, R>,
    host: RebuildHost,
    limit: ReplayLimit,
  ) {
    this.#limit = limit;
    this.#replica = replica;
    this.#machine = machine;
    this.#host = host;
  }

  get isReading(): boolean {
    return this.#reading !== null;
  }

  /** Works while there is time. Returns whether the replica has its state again. */
  work(hasTime: () => boolean): boolean {
    if (this.#steps === null && this.#reading === null) this.#begin();
    while (this.#steps !== null && hasTime()) {
      const next = this.#steps.next();
      if (!next.done) continue;
      this.#steps = null;
      this.#replica.rebuilt(next.value);
      return true;
    }
    if (this.#steps !== null && ++this.#slices === LONG.slices) this.#limit.onLongReplay();
    return false;
  }

  /** Throws `StorageError` if the snapshot at which the log begins cannot be read. */
  read(snapshot: Snapshot, data: Uint8Array | StorageError): void {
    if (snapshot !== this.#reading) return;
    this.#reading = null;
    if (snapshot.lastIndex !== baseIndex(this.#host.state().log)) return;
    if (data instanceof StorageError) throw data;
    this.#replayFrom(() => restored(this.#machine, snapshot, data));
  }

  /** A leader's snapshot has replaced the state. */
  cancel(): void {
    this.#reading = null;
    this.#steps = null;
  }

  #begin(): void {
    const { log, configurations } = this.#host.state();
    const lastIndex = baseIndex(log);
    // The kernel has accepted a snapshot, which still waits for the disk.
    if (lastIndex > this.#replica.at.index) return;
    if (lastIndex === 0) return this.#replayFrom(() => beginningOf(this.#machine));
    const { configuration } = configurationAt(configurations, lastIndex);
    this.#reading = { lastIndex, lastTerm: termAt(log, lastIndex), configuration };
    this.#host.readSnapshot(this.#reading);
  }

  #replayFrom(begin: () => Restored<S>): void {
    const { log } = this.#host.state();
    const { at, verdicts, reruns } = this.#replica.state;
    const why = `entry ${at.index + 1} may have changed it in place, unlike on other servers`;
    this.#host.log("warn", "rebuild", `rebuilds its state from its log: ${why}`);
    const plan = {
      machine: this.#machine,
      settings: this.#replica.settings,
      begin,
      skipsThrowing: false,
    };
    const entries = entriesBetween(log, baseIndex(log) + 1, verdicts.index);
    const { trailing, onLongReplay } = this.#limit;
    if (at.index - baseIndex(log) > Math.max(LONG.entries, trailing)) onLongReplay();
    this.#slices = 0;
    this.#steps = replaying(plan, entries, at.index, reruns);
  }
}
