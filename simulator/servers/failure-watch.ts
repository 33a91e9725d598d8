/** Checks that failing commands share commits, or one client's burst would hold up everybody. */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { KernelWatch } from "./kernel-watch.ts";
import type { Attempt, Release } from "./outer-machine.ts";
import type { Stage } from "./stage.ts";

/** A record or the end of a slice may come between two failures, but not so often in a row. */
const MOST_IN_A_ROW = 8;

export class FailureWatch {
  readonly #stage: Stage;
  readonly #id: ServerId;
  readonly #kernel: KernelWatch;
  /** What was committed when the last command ran; 0 unless that has failed on a leader. */
  #committed: LogIndex = 0;
  #inARow = 0;

  constructor(stage: Stage, id: ServerId, kernel: KernelWatch) {
    this.#stage = stage;
    this.#id = id;
    this.#kernel = kernel;
  }

  attempt({ index, call }: Attempt, { program, faults }: Release): void {
    const { mayApply, state } = this.#kernel;
    // A machine on disk must pause at each throw, and a slow command takes a slice of its own.
    const canShare = program.form !== "stored" && faults.applyMs === 0;
    const isWatched = canShare && call.kind === "throw" && state?.role.kind === "leader";
    const hasWaited = index <= this.#committed && this.#committed < mayApply;
    this.#inARow = isWatched && hasWaited ? this.#inARow + 1 : 0;
    this.#committed = isWatched ? mayApply : 0;
    if (this.#inARow <= MOST_IN_A_ROW) return;
    const what = `${this.#id} waits for a commit at each of ${this.#inARow} failures in a row`;
    this.#stage.find("Progress", what);
  }
}
