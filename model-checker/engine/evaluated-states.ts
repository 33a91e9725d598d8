/**
 * The evaluated states, for a checkpoint. Its visited set has only fingerprints, and the code of a
 * property may change between two runs. So a resumed search evaluates these states again.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import { Tuples } from "../../lib/tables/tuples.ts";
import { CheckpointError } from "../search/checkpoint.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** Evaluated states with distinct projections: of each its auxiliary state, then its processes. */
export class EvaluatedStates {
  readonly rows = new Int32List();
  private readonly projections = new Tuples();
  private readonly transitions: LocalTransitions;
  private readonly width: number;

  constructor(transitions: LocalTransitions, processCount: number) {
    this.transitions = transitions;
    this.width = 1 + processCount;
  }

  add(processes: readonly number[], auxiliary: number): void {
    const { projections, auxiliary: all } = this.transitions;
    const history = all.historyOf.data[auxiliary] as number;
    const known = this.projections.size;
    const projection = [
      history,
      ...processes.map((process) => projections.data[process] as number),
    ];
    if (this.projections.intern(projection) < known) return;
    for (const id of [auxiliary, ...processes]) this.rows.push(id);
  }

  /**
   * Evaluates the current properties on the `rows` of an earlier run.
   * @throws CheckpointError if one is violated: the path to that state is no longer known.
   */
  reevaluate(rows: Int32Array): void {
    for (let at = 0; at < rows.length; at += this.width) {
      const [auxiliary = 0, ...processes] = rows.subarray(at, at + this.width);
      const property = this.transitions.evaluator.onState(processes, auxiliary);
      if (property !== null) {
        throw new CheckpointError(
          `the checkpoint had other properties: one of its states violates "${property}". ` +
            "Check without the checkpoint to see the steps",
        );
      }
      this.add(processes, auxiliary);
    }
  }
}
