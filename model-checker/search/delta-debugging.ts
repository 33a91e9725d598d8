/** Shrinks a failing run of any kind of action. */

/** Runs `actions`. Returns the enabled ones up to the failure, or null if they miss it. */
export type Rerun<Action> = (actions: readonly Action[]) => readonly Action[] | null;

/** Removes ever smaller chunks of actions, until none can go or `isOver` ends the attempts. */
export function minimised<Action>(
  actions: readonly Action[],
  rerun: Rerun<Action>,
  isOver: (best: readonly Action[]) => boolean = () => false,
): readonly Action[] {
  let best = actions;
  let size = best.length;
  while (size > 0) {
    const before = best.length;
    for (let from = 0; from < best.length;) {
      if (isOver(best)) return best;
      const shorter = rerun(best.toSpliced(from, size));
      if (shorter !== null && shorter.length < best.length) best = shorter;
      else from += size;
    }
    // Repeat size 1 until a fixed point: one removal may enable another.
    if (size > 1 || best.length === before) size = size >> 1;
  }
  return best;
}
