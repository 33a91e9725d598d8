/** Counts the states in which each bound cuts a step off. The loop counts those of the network. */
import { PairTable } from "../../lib/tables/pair-table.ts";
import { AUXILIARY, COUNT, HEAD, NONE, UNKNOWN } from "./layout.ts";
import type { CutOffRules, Task } from "./task.ts";

/** Sets of bounds are bit masks here, memoised by the ids that they depend on. */
export class CutOffCounter {
  private readonly task: Task;
  private readonly rules: CutOffRules;
  private readonly statesByMask: Float64Array;
  private readonly ofInputs: number[] = [];
  private readonly ofDelivery = new PairTable();
  private readonly ofAuxiliary: number[] = [];

  constructor(task: Task, rules: CutOffRules) {
    this.task = task;
    this.rules = rules;
    this.statesByMask = new Float64Array(2 ** rules.bounds.length);
  }

  /** Counts the states whose records are consecutive in `records`. */
  add(records: Int32Array): void {
    const { receivers, ranks } = this.task.transitions.network;
    const { ofInputs, ofDelivery, ofAuxiliary } = this;
    const processCount = this.task.initial.length;
    for (let at = 0; at < records.length;) {
      const packets = at + HEAD + processCount;
      const end = packets + (records[at + COUNT] as number);
      let mask = 0;
      for (let i = at + HEAD; i < packets; i++) {
        const process = records[i] as number;
        mask |= ofInputs[process] ?? this.limitingInputs(process);
      }
      for (let i = packets; i < end; i++) {
        const packet = records[i] as number;
        const receiver = receivers.data[packet] as number;
        if (receiver === NONE || ranks.data[packet] !== 0) continue;
        const process = records[at + HEAD + receiver] as number;
        const known = ofDelivery.get(process, packet, UNKNOWN);
        mask |= known === UNKNOWN ? this.limitingDelivery(process, packet) : known;
      }
      const auxiliary = records[at + AUXILIARY] as number;
      mask &= ofAuxiliary[auxiliary] ?? this.binding(auxiliary);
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

  /** As with moves, one local state stands for its orbit if `onDemand` shares them. */
  private limitingInputs(id: number): number {
    const { onDemand, transitions } = this.task;
    const representative = onDemand?.orbits.of(id).representative ?? id;
    const { process } = transitions.processes.valueOf(representative);
    const mask = this.ofInputs[representative] ?? this.maskOf(this.rules.limitingInputs(process));
    this.ofInputs[representative] = this.ofInputs[id] = mask;
    return mask;
  }

  private limitingDelivery(id: number, packet: number): number {
    const known = this.ofDelivery.get(id, packet, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const {
      processes,
      network: { components },
    } = this.task.transitions;
    const { representative = id, inverse = 0 } = this.task.onDemand?.orbits.of(id) ?? {};
    const { process } = processes.valueOf(id);
    const mask =
      representative === id
        ? this.maskOf(this.rules.limitingDelivery(process, components.valueOf(packet).message))
        : this.limitingDelivery(representative, components.image(packet, inverse));
    this.ofDelivery.add(id, packet, mask);
    return mask;
  }

  private binding(id: number): number {
    const auxiliary = this.task.transitions.auxiliary.components.valueOf(id);
    this.ofAuxiliary[id] = this.maskOf(this.rules.binding(auxiliary));
    return this.ofAuxiliary[id];
  }

  private maskOf(names: readonly string[]): number {
    const { bounds } = this.rules;
    return bounds.reduce((mask, name, bit) => mask | (Number(names.includes(name)) << bit), 0);
  }
}
