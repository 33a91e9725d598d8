/** A run with a cursor, undo and redo. The Raft page and the protocol page have one each. */
import { batch, computed, signal } from "@preact/signals";

/** A run, and the index of the frame that is shown. */
export interface Cursor<Run> {
  readonly run: Run;
  readonly at: number;
}

/** The run of a link. */
export interface Opened<Run> extends Cursor<Run> {
  /** Why the run differs from the one that was shared, or null. */
  readonly outdated: string | null;
}

const MAX_UNDO = 100;

/** A problem with the URL or the file that was opened. It goes when the run changes. */
export const notice = signal<string | null>(null);

export class History<Run extends { readonly frames: readonly unknown[] }> {
  readonly run;
  readonly at;
  readonly frame = computed(() => this.run.value.frames[this.at.value] as Run["frames"][number]);
  readonly last = computed(() => this.run.value.frames.length - 1);
  /** How often the user has branched off a run that went on. */
  readonly forks = signal(0);
  /** How often the run has changed. Work that began before a change must not replace the run. */
  readonly changes = signal(0);
  /** Any change of the run pauses playback, except for a step at its end. */
  readonly isPlaying = signal(false);
  #undo: Cursor<Run>[] = [];
  #redo: Cursor<Run>[] = [];

  constructor({ run, at }: Cursor<Run>) {
    this.run = signal(run);
    this.at = signal(at);
  }

  get cursor(): Cursor<Run> {
    return { run: this.run.value, at: this.at.value };
  }

  readonly go = (position: number): void => {
    this.at.value = Math.max(0, Math.min(this.last.value, position));
  };

  /** Shows `next` without an undo entry. */
  replace(next: Cursor<Run>): void {
    batch(() => {
      notice.value = null;
      this.isPlaying.value = false;
      this.changes.value += 1;
      this.run.value = next.run;
      this.go(next.at);
    });
  }

  /** Shows `next`, with nothing to undo. */
  begin(next: Cursor<Run>): void {
    [this.#undo, this.#redo] = [[], []];
    this.replace(next);
  }

  readonly show = (next: Cursor<Run>): void => {
    this.#undo = [...this.#undo.slice(-MAX_UNDO), this.cursor];
    this.#redo = [];
    this.replace(next);
  };

  undo(isRedo: boolean): void {
    const next = (isRedo ? this.#redo : this.#undo).pop();
    if (next === undefined) return;
    (isRedo ? this.#undo : this.#redo).push(this.cursor);
    this.replace(next);
  }

  /** Steps to `frame`, which replaces all later frames. `changes` apply to the new run. */
  branch(frame: Run["frames"][number], changes?: Partial<Run>): void {
    const { run, at } = this.cursor;
    const isFork = at < this.last.value;
    const goesOnPlaying = this.isPlaying.value && !isFork;
    const frames = [...run.frames.slice(0, at + 1), frame];
    batch(() => {
      if (isFork) this.forks.value += 1;
      this.show({ run: { ...run, ...changes, frames }, at: at + 1 });
      this.isPlaying.value = goesOnPlaying;
    });
  }
}
