/** Turns the machine's present state into a snapshot, while later commands go on. */

import type { Snapshot } from "../../kernel/index.ts";
import { snapshotParts } from "../../state-machine/index.ts";
import { partsInForm } from "../../state-machine/snapshot-form.ts";
import type { SnapshotTrials } from "../../state-machine/snapshot-trials.ts";
import type { StateMachine } from "../../state-machine/state-machine.ts";
import { noSnapshotText } from "../base/snapshot-source.ts";
import type { Count, View } from "../base/view.ts";
import type { Admission } from "../interfaces/admission.ts";
import type { MachineDisk } from "../machine/machine-disk.ts";
import type { Monitor } from "../machine/monitor.ts";
import type { Replica } from "../machine/replica.ts";
import { preambleFor } from "./snapshot-contents.ts";
import { StateReaders } from "./state-readers.ts";

export interface MakerHost<S, R> {
  readonly core: View;
  readonly machine: StateMachine<S, R>;
  readonly replica: Pick<Replica<S, R>, "at" | "reached" | "settings">;
  readonly monitor: Pick<Monitor<S, R>, "announcePause">;
  readonly admission: Pick<Admission, "hasOlderMember">;
  readonly disk?: Pick<MachineDisk<S>, "save">;
  readonly trials?: SnapshotTrials<S>;
  readonly bytesInHeap?: ((state: S) => number) | undefined;
  /** `parts` are the snapshot's text at this moment, after `preamble`. They are made lazily. */
  readonly saveSnapshot: (
    snapshot: Snapshot,
    parts: Iterable<string>,
    preamble: Uint8Array,
  ) => void;
  /** A snapshot was made as a trial. `failure` is null if it was good. */
  readonly onTried: (failure: string | null) => void;
  readonly count: Count;
}

export class SnapshotMaker<S, R> {
  /** The snapshots and backups that still read a state. */
  readonly readers = new StateReaders();
  readonly #host: MakerHost<S, R>;
  /**
   * A large `initial` says nothing of what commands add. This server has no snapshot of it, so
   * `HeapRoom` would put its whole size down to the first commands.
   */
  #beganSmall = false;

  constructor(host: MakerHost<S, R>) {
    this.#host = host;
  }

  /** The server starts with a snapshot of this size, or 0. */
  begin(bytes: number): void {
    this.restored(bytes);
    this.tryOut();
    this.#beganSmall = this.#host.trials?.check.isSmall ?? false;
  }

  /** Whether commands have made the state too large for trial snapshots. */
  readonly hasOutgrownTrials = (): boolean => this.#beganSmall && !this.#host.trials?.check.isSmall;

  /** Begins to store the machine's present state. */
  save(snapshot: Snapshot, isForPeer: boolean): void {
    const { core, machine, replica, monitor, disk, saveSnapshot, count } = this.#host;
    const { state } = replica.at;
    const isInBackground = disk || (machine.isImmutable && machine.snapshotParts);
    monitor.announcePause(core.state, !isInBackground, core.now);
    // A generator, so that even the first part is made lazily.
    const parts = function* (): Generator<string> {
      yield* snapshotParts(machine, state);
    };
    if (disk) disk.save(snapshot, replica.reached, isForPeer);
    else {
      const preamble = preambleFor(machine, replica.at);
      saveSnapshot(snapshot, this.pin(parts()), preamble);
    }
    count("snapshots_taken");
  }

  /**
   * Keeps the lazy `parts` of a snapshot as they are now, even if later commands change the state.
   * Reading them throws if the check of snapshots finds that they would lose data.
   */
  pin(parts: Iterable<string>): Iterable<string> {
    const { trials, admission, replica } = this.#host;
    const own = trials?.check.parts(replica.at.state, parts) ?? parts;
    const checked = admission.hasOlderMember ? partsInForm("copies", () => own) : own;
    return replica.settings.kind === "immutable" ? this.pace(checked) : this.readers.pin(checked);
  }

  /**
   * The lazy `parts` of an immutable state, which they keep alive only for a few more commands.
   * Only a machine that counts its heap is given so little of it that this is worth the copies.
   */
  pace(parts: Iterable<string>): Iterable<string> {
    return this.#host.bytesInHeap ? this.readers.pin(parts) : parts;
  }

  /** Makes a snapshot as a trial, if one is due. */
  tryOut(): void {
    const { trials, admission, replica, core, onTried } = this.#host;
    const { index, state } = replica.at;
    const thrown = trials?.run(index, state, core.now, admission);
    if (thrown !== undefined) onTried(thrown && noSnapshotText(thrown.error));
  }

  /** The machine has got its state from a snapshot of this size. */
  restored(bytes: number): void {
    this.#host.trials?.check.restored(bytes);
  }
}
