/**
 * Random runs before the search. What must be true somewhere is mostly seen within a second, and
 * then processes need not be told apart for it.
 */

import { LOSS, MATTERS, WIDTH } from "./layout.ts";
import { Loop, type Step } from "./loop.ts";
import { faultIn, firstRecord, type Task } from "./task.ts";

/** Steps after which a run begins anew. */
const LENGTH = 200;

/** Takes `steps` random steps, the same ones each time; the judge notes what it sees. */
export function randomWalk(task: Task, steps: number): void {
  const { judge, moves } = task.behaviour;
  const loop = new Loop(task);
  const first = firstRecord(task);
  let record = first;
  let random = 1;
  for (let step = 0; step < steps && judge.unreached().length > 0; step++) {
    const offered = loop.stepsOf(record);
    for (const { slot } of offered) {
      if (slot !== LOSS) judge.note(moves.cells[slot * WIDTH + MATTERS] as number);
    }
    if (offered.length === 0 || step % LENGTH === 0) {
      record = first;
      continue;
    }
    random = (Math.imul(random, 1664525) + 1013904223) >>> 0;
    record = (offered[Math.floor((random / 2 ** 32) * offered.length)] as Step).next;
    faultIn(task, record);
  }
}
