/**
 * Random walks witness most `sometimes` properties before the search. The bisimulation quotient
 * need not preserve those.
 */

import { LOSS, TRIGGERED, WIDTH } from "./layout.ts";
import { Loop, type Step } from "./loop.ts";
import { firstRecord, type Task, violationIn } from "./task.ts";

/** Steps after which a walk restarts. */
const LENGTH = 200;

/** Takes `steps` random steps, the same ones each time; the evaluator records what they trigger. */
export function randomWalk(task: Task, steps: number): void {
  const { evaluator, moves } = task.transitions;
  const loop = new Loop(task);
  const first = firstRecord(task);
  let record = first;
  let random = 1;
  for (let step = 0; step < steps && evaluator.unreached().length > 0; step++) {
    const offered = loop.stepsOf(record);
    for (const { slot } of offered) {
      if (slot !== LOSS) evaluator.note(moves.cells[slot * WIDTH + TRIGGERED] as number);
    }
    if (offered.length === 0 || step % LENGTH === 0) {
      record = first;
      continue;
    }
    // Not the shared PRNG: the walk assigns ids, so checkpoints depend on this very sequence.
    random = (Math.imul(random, 1664525) + 1013904223) >>> 0;
    record = (offered[Math.floor((random / 2 ** 32) * offered.length)] as Step).next;
    violationIn(task, record);
  }
}
