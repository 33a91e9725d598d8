/** Counts the states in which each bound cuts a step off. The loop counts those of the network. */
import { PairTable } from "../../tables/pair-table.ts";
import { AUXILIARY, COUNT, HEAD, NONE, UNKNOWN } from "./layout.ts";
import type { CutOffRules, Task } from "./task.ts";

/** Sets of bounds are bit masks here, memoised by the ids that they depend on. */
export class CutOffCounter {
  private readonly task: Task;
  private readonly rules: CutOffRules;
  private readonly statesByMask: Float64Array;
  private readonly ofProcess = new PairTable();
  private readonly ofAuxiliary = new Map<number, number>();

  constructor(task: Task, rules: CutOffRules) {
    this.task = task;
    this.rules = rules;
    this.statesByMask = new Float64Array(2 ** rules.bounds.length);
  }

  /** Counts the states whose records are consecutive in `records`. */
  add(records: Int32Array): void {
    const { receivers, ranks } = this.task.transitions.network;
    for (let at = 0; at < records.length; ) {
      const packets = at + HEAD + this.task.initial.length;
      const end = packets + (records[at + COUNT] as number);
      let mask = 0;
      for (let i = at + HEAD; i < packets; i++) mask |= this.limiting(records[i] as number, NONE);
      for (let i = packets; i < end; i++) {
        const packet = records[i] as number;
        const receiver = receivers.data[packet] as number;
        if (receiver === NONE || ranks.data[packet] !== 0) continue;
        mask |= this.limiting(records[at + HEAD + receiver] as number, packet);
      }
      mask &= this.binding(records[at + AUXILIARY] as number);
      this.statesByMask[mask] = (this.statesByMask[mask] as number) + 1;
      at = end;
    }
  }

  /** The states for each bound, in the order of the rules. */
  counts(): readonly number[] {
    return this.rules.bounds.map((_, bit) =>
      this.statesByMask.reduce((sum, states, mask) => sum + states * ((mask >> bit) & 1), 0),
    );
  }

  /** Continues from what `counts` returned in an earlier run. */
  restore(counts: readonly number[]): void {
    this.statesByMask.fill(0);
    for (const [bit, states] of counts.entries()) this.statesByMask[1 << bit] = states;
  }

  /** The bounds that limit the delivery of `packet`, or for `NONE` the inputs of the process. */
  private limiting(id: number, packet: number): number {
    const known = this.ofProcess.get(id, packet + 1, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const { processes, network } = this.task.transitions;
    const { process } = processes.valueOf(id);
    const mask = this.maskOf(
      packet === NONE
        ? this.rules.limitingInputs(process)
        : this.rules.limitingDelivery(process, network.components.valueOf(packet).message),
    );
    this.ofProcess.add(id, packet + 1, mask);
    return mask;
  }

  private binding(id: number): number {
    const known = this.ofAuxiliary.get(id);
    if (known !== undefined) return known;
    const auxiliary = this.task.transitions.auxiliary.components.valueOf(id);
    const mask = this.maskOf(this.rules.binding(auxiliary));
    this.ofAuxiliary.set(id, mask);
    return mask;
  }

  private maskOf(names: readonly string[]): number {
    const { bounds } = this.rules;
    return bounds.reduce((mask, name, bit) => mask | (Number(names.includes(name)) << bit), 0);
  }
}
