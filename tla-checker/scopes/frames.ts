/**
 * Frames hold the values of bound names. Each routine has a frame with one slot per name, and a
 * static link to the enclosing frame.
 */

/** Not yet computed: what a slot of a frame holds before its first use. */
export const UNSET: unique symbol = Symbol("unset");

/** Local values; slot 0 holds the frame of the enclosing routine. */
export type Frame = unknown[];

/** The slots of one piece of code that runs on a frame of its own. */
export class Routine {
  readonly parent: Routine | null;
  readonly depth: number;
  private slots = 1;

  constructor(parent: Routine | null) {
    this.parent = parent;
    this.depth = parent === null ? 0 : parent.depth + 1;
  }

  allocate(): number {
    this.slots += 1;
    return this.slots - 1;
  }

  frame(parent: Frame | null): Frame {
    const frame = new Array<unknown>(this.slots).fill(UNSET);
    frame[0] = parent;
    return frame;
  }
}

/** A copy of a frame and those around it, for values that outlive the loop they were made in. */
export function snapshot(frame: Frame): Frame {
  const copy = frame.slice();
  if (copy[0] !== null) copy[0] = snapshot(copy[0] as Frame);
  return copy;
}
