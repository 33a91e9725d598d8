/**
 * Rebuilds the state of a machine in memory from the stored snapshot and the log, to undo a change
 * in place or to mend a wrong seal. It works in slices, so that the event loop is not blocked.
 */

import {
  baseIndex,
  configurationAt,
  entriesBetween,
  type Snapshot,
  termAt,
} from "../../kernel/index.ts";
import type { Seals } from "../../state-machine/seals/seals.ts";
import type { StateMachine } from "../../state-machine/state-machine.ts";
import { StorageError } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import type { View } from "../base/view.ts";
import { beginningOf, type Restored } from "./apply-entry.ts";
import { replaying } from "./replay.ts";
import type { Replica } from "./replica.ts";

/** A replay is long if it has so many entries, or needs so many turns of the event loop. */
const LONG = { entries: 1000, slices: 4 };

export interface RebuildHost<S, R> {
  readonly core: Pick<View, "state">;
  readonly machine: StateMachine<S, R>;
  readonly log: LogFunction;
  /** How many entries stay in the log after a snapshot. */
  readonly trailing: number;
  /** Begins to read a stored snapshot. Its bytes come back to `read`. */
  readonly readSnapshot: (snapshot: Snapshot) => void;
  /** The state that these bytes of a snapshot hold. */
  readonly restored: (snapshot: Snapshot, data: Uint8Array) => Restored<S>;
  readonly onLongReplay: () => void;
}

export class Rebuild<S, R> {
  readonly #replica: Replica<S, R>;
  readonly #host: RebuildHost<S, R>;
  readonly #seals: Seals<S> | undefined;
  /** Present if a wrong seal has caused this rebuild. */
  #check: Seals<S>["rebuild"];
  #slices = 0;
  #reading: Snapshot | null = null;
  #steps: ReturnType<typeof replaying<S, R>> | null = null;

  constructor(host: RebuildHost<S, R>, replica: Replica<S, R>, seals: Seals<S> | undefined) {
    this.#host = host;
    this.#replica = replica;
    this.#seals = seals;
  }

  get isReading(): boolean {
    return this.#reading !== null;
  }

  /** If a rebuild is needed, works while there is time. Returns whether one has ended. */
  work(hasTime: () => boolean): boolean {
    const replica = this.#replica;
    if (this.#seals?.rebuild && !replica.isPaused) {
      this.#check = this.#seals.rebuild;
      replica.rejectState();
    }
    if (!replica.state.needsRebuild) return false;
    if (this.#steps === null && this.#reading === null) this.#begin();
    while (this.#steps !== null && hasTime()) {
      const next = this.#steps.next();
      if (!next.done) continue;
      this.#steps = null;
      const isUsed = this.#check === undefined || this.#seals?.rebuilt();
      this.#check = undefined;
      replica.rebuilt(isUsed ? next.value : replica.at);
      return true;
    }
    if (this.#steps !== null && ++this.#slices === LONG.slices) this.#host.onLongReplay();
    return false;
  }

  /** Throws `StorageError` if the snapshot at which the log begins cannot be read. */
  read(snapshot: Snapshot, data: Uint8Array | StorageError): void {
    if (snapshot !== this.#reading) return;
    this.#reading = null;
    if (snapshot.lastIndex !== baseIndex(this.#host.core.state.log)) return;
    if (data instanceof StorageError) throw data;
    this.#replayFrom(() => this.#host.restored(snapshot, data));
  }

  /** A leader's snapshot has replaced the state. */
  cancel(): void {
    this.#reading = null;
    this.#steps = null;
    this.#check = undefined;
  }

  #begin(): void {
    const { log, configurations } = this.#host.core.state;
    const lastIndex = baseIndex(log);
    if (lastIndex === 0) return this.#replayFrom(() => beginningOf(this.#host.machine));
    const { configuration } = configurationAt(configurations, lastIndex);
    this.#reading = { lastIndex, lastTerm: termAt(log, lastIndex), configuration };
    this.#host.readSnapshot(this.#reading);
  }

  #replayFrom(begin: () => Restored<S>): void {
    const { log } = this.#host.core.state;
    const { at, outcomes, reruns } = this.#replica.state;
    const cause = `entry ${at.index + 1}, or a \`restore\` that threw,`;
    const why = `${cause} may have changed it in place, unlike on other servers`;
    const advice = "If `apply` never changes its state, declare `isImmutable` to save this work";
    const check = this.#check;
    const reason = check ? `its seal of entry ${check.seal.at} is wrong` : `${why}. ${advice}`;
    this.#host.log("warn", "rebuild", `rebuilds its state from its log: ${reason}`);
    const { machine, trailing } = this.#host;
    const plan = { machine, settings: this.#replica.settings, begin, check };
    const entries = entriesBetween(log, baseIndex(log) + 1, outcomes.index);
    if (at.index - baseIndex(log) > Math.max(LONG.entries, trailing)) this.#host.onLongReplay();
    this.#slices = 0;
    this.#steps = replaying(plan, entries, at.index, reruns);
  }
}
