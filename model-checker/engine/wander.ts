/**
 * Random runs before the search. What must be true somewhere is mostly seen within a second, and
 * then processes need not be told apart for it.
 */
import { firstRecord } from "./first.ts";
import { Successors, type Task } from "./successors.ts";

/** Steps after which a run begins anew. */
const LENGTH = 200;

/** Takes `steps` random steps, the same ones each time; the judge notes what it sees. */
export function wander(task: Task, steps: number): void {
  const { behaviour, initial } = task;
  const { judge } = behaviour;
  const plan = { ...task, group: task.group.slice(0, 1), isReduced: false };
  const successors = new Successors(plan, { ofStep: (set) => judge.note(set) }, "steps");
  const first = firstRecord(task);
  let record = first;
  let random = 1;
  for (let step = 0; step < steps && judge.unreached().length > 0; step++) {
    successors.clear();
    successors.expand(record, 0, 0);
    if (successors.size === 0 || step % LENGTH === 0) {
      record = first;
      continue;
    }
    random = (Math.imul(random, 1664525) + 1013904223) >>> 0;
    const k = Math.floor((random / 2 ** 32) * successors.size);
    const next = new Int32Array(successors.roomFor(k));
    record = next.subarray(0, successors.build(k, next, 0));
    judge.onState(record.subarray(1, 1 + initial.length), record[0] as number);
  }
}
