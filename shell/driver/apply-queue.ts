/**
 * The committed entries that a machine on disk has not been given yet. They wait while it installs
 * a snapshot, and go in slices, because a backlog would block the event loop.
 */
import type { Entry, Snapshot } from "../../kernel/index.ts";
import type { MachineDisk } from "./host.ts";

/** The milliseconds for which one batch applies entries. */
const SLICE_MS = 20;

export class ApplyQueue {
  readonly #disk: MachineDisk<unknown>;
  #entries: Entry[] = [];
  #taken = 0;
  #isInstalling = false;
  /** A later snapshot that the kernel has accepted meanwhile. */
  #next: Snapshot | null = null;

  constructor(disk: MachineDisk<unknown>) {
    this.#disk = disk;
  }

  get isInstalling(): boolean {
    return this.#isInstalling;
  }

  push(entry: Entry): void {
    this.#entries.push(entry);
  }

  install(snapshot: Snapshot): void {
    [this.#entries, this.#taken] = [[], 0];
    if (this.#isInstalling) this.#next = snapshot;
    else this.#disk.install(snapshot);
    this.#isInstalling = true;
  }

  /** An install has ended. Returns false if its result is void, because another one follows. */
  installEnded(): boolean {
    const next = this.#next;
    this.#next = null;
    this.#isInstalling = next !== null;
    if (next !== null) this.#disk.install(next);
    return next === null;
  }

  /** Gives `apply` the next slice of entries. */
  drain(apply: (entry: Entry) => void): void {
    if (this.#isInstalling || this.#entries.length === 0) return;
    const end = this.#disk.stopwatch() + SLICE_MS;
    while (this.#taken < this.#entries.length && this.#disk.stopwatch() < end) {
      apply(this.#entries[this.#taken++] as Entry);
    }
    if (this.#taken < this.#entries.length) this.#disk.wake();
    if (2 * this.#taken < this.#entries.length) return;
    [this.#entries, this.#taken] = [this.#entries.slice(this.#taken), 0];
  }
}
