/**
 * What the rules saw of the states of a search that may be kept. A checkpoint has fingerprints in
 * place of states, and the code of a rule may change between two runs. So it is asked again.
 */
import { Int32List } from "../../tables/growable.ts";
import { Tuples } from "../../tables/tuples.ts";
import { CheckpointError } from "../search/checkpoint.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** One state for each different look: its surroundings, then its processes. */
export class EvaluatedStates {
  readonly rows = new Int32List();
  private readonly looks = new Tuples();
  private readonly behaviour: LocalTransitions;
  private readonly width: number;

  constructor(behaviour: LocalTransitions, processCount: number) {
    this.behaviour = behaviour;
    this.width = 1 + processCount;
  }

  add(processes: readonly number[], surroundings: number): void {
    const { looks, surroundings: all } = this.behaviour;
    const history = all.historyOf.data[surroundings] as number;
    const known = this.looks.size;
    const look = [history, ...processes.map((process) => looks.data[process] as number)];
    if (this.looks.intern(look) < known) return;
    for (const id of [surroundings, ...processes]) this.rows.push(id);
  }

  /**
   * Asks today's rules about the `rows` of an earlier run.
   * @throws CheckpointError if one is violated: the way to that state is not known any more.
   */
  judgeAgain(rows: Int32Array): void {
    for (let at = 0; at < rows.length; at += this.width) {
      const [surroundings = 0, ...processes] = rows.subarray(at, at + this.width);
      const property = this.behaviour.judge.onState(processes, surroundings);
      if (property !== null) {
        throw new CheckpointError(
          `the search that is kept had other rules: one of its states violates "${property}". ` +
            "Check without the checkpoint to see the steps",
        );
      }
      this.add(processes, surroundings);
    }
  }
}
