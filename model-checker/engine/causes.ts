/**
 * Most steps of a random run have nothing to do with the rare situation that it has reached. They
 * use up budgets and messages that a deep bug still needs. So a later run keeps only the steps that
 * led to the situation, and finds the other processes as far behind as they can be.
 */
import type { Moves } from "./moves.ts";
import type { Path, Step } from "./saved-states.ts";

/**
 * The last step of `path` and its causes, the earliest first. A step is a cause of every later step
 * of its process, and of each step that takes a message which it has sent.
 */
export function causesOf(path: Path, moves: Moves): readonly Step[] {
  const actors = [path.last.candidate.actor];
  const taken: number[] = [];
  const causes: Step[] = [];
  for (let link: Path | null = path; link !== null; link = link.before) {
    const { candidate, slot } = link.last;
    // A loss counts as a step of the receiver, because it clears a FIFO link for later messages.
    const isNeeded =
      actors.includes(candidate.actor) ||
      (candidate.kind !== "lose" && moves.sendsAny(slot, taken));
    if (!isNeeded) continue;
    if (!actors.includes(candidate.actor)) actors.push(candidate.actor);
    taken.push(candidate.packet);
    causes.push(link.last);
  }
  return causes.reverse();
}
